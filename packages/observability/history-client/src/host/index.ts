/**
 * Reads the past from a cluster, and brings deleted objects back, with the permissions of the transport. It runs in a browser too.
 *
 * @example
 * import { performUndelete, prepareUndelete } from '@trireme/history-client/host';
 * import { configmaps } from '@trireme/schema/resources';
 *
 * const plan = await prepareUndelete({ transport, time }, { ref: configmaps, namespace: 'shop', name: 'settings' });
 * for (const { label, problem } of await performUndelete({ transport, time }, plan)) console.log(label, problem ?? 'created');
 */
export { checkRepair } from './check-repair.ts';
export { performUndelete, type StepResult } from './perform-undelete.ts';
export { prepareReleaseUndelete, prepareUndelete, prepareUndeleteSince } from './prepare-undelete.ts';
export {
  type PastDeps,
  readAt,
  readChanges,
  readHistoryStatus,
  resourceOf,
  transportAt,
  withObjects,
} from './read-past.ts';
export { findUninstalls, type ReleaseEvent, readReleaseEvents } from './release-history.ts';
export { returnFields } from './return-fields.ts';
