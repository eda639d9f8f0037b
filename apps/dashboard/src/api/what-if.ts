import type { Outcome, Resilience } from '@trireme/what-if';
import { writeHost } from './request.ts';

export type DrainOutcome = Outcome;

/** The host drains the node in a copy of the cluster. */
export const tryDrain = (node: string): Promise<DrainOutcome> =>
  writeHost('./what-if/drain', { method: 'POST', body: { node } });

export const tryNodeLosses = (): Promise<Resilience> => writeHost('./what-if/resilience', { method: 'POST', body: {} });
