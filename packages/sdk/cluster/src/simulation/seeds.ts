import { CodedError } from '@trireme/base';

/** A number stands for the seeds from 1 to it. Throws 'bad-options'. */
export function listSeeds(seeds: number | readonly number[] = 20): readonly number[] {
  const given = [seeds].flat();
  if (given.length === 0 || !given.every((seed) => Number.isInteger(seed) && seed > 0))
    throw new CodedError(
      'bad-options',
      `simulate: seeds must be a positive integer or a list of them, not '${given}'.`,
    );
  return typeof seeds === 'number' ? Array.from({ length: seeds }, (_, i) => i + 1) : seeds;
}
