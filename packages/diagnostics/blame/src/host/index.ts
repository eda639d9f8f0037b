/**
 * Searches the history of a cluster for the write that broke an object, and reverts a write, with the permissions of the transport.
 *
 * @example
 * import { findBlame, revertWrite } from '@trireme/blame/host';
 *
 * const { write } = await findBlame({ transport, time, tryWithout }, { kind: 'deploy', name: 'web', namespace: 'shop' });
 * if (write) await revertWrite({ transport, time }, write);
 */
export { findBlame } from './find-blame.ts';
export type { BlameOptions, BlameSubject, Trial } from './judge.ts';
export { revertInCopy, revertWrite } from './revert-write.ts';
