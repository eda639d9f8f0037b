import type { Logger } from './log.ts';
import type { Random } from './random.ts';
import type { Time } from './time.ts';

/** The clock, the randomness and the log of a process, which most of its parts take. */
export interface World {
  readonly time: Time;
  readonly random: Random;
  readonly logger: Logger;
}
