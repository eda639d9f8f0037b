/**
 * The answer of `trireme blame`. The decisions of this package are pure: when two explanations have the same complaint, which
 * writes are suspects, and what reverts one. `@trireme/blame/host` searches the history of a cluster with them.
 *
 * @example
 * import type { Blame } from '@trireme/blame';
 *
 * const culprit = ({ write }: Blame) => write && `${write.author?.user}: ${write.fields.join(', ')}`;
 */
export type { Blame, BlamedWrite } from './blame.ts';
export { reverted } from './reverted.ts';
