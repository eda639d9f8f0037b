/**
 * Shows the past of objects as people read it: diffs without noise, and the net difference between two moments. It also plans an
 * undelete. All of it is pure; `@trireme/history-client/host` reads from a cluster and performs the plan.
 *
 * @example
 * import { changedFields, diffObjects, formatField } from '@trireme/history-client';
 *
 * console.log(changedFields(before, after).map(formatField)); // ['spec.replicas: 2 → 3']
 * for (const { path, lines } of diffObjects(before, after)) console.log(path, lines); // spec [{ sign: '-', text: '  replicas: 2' }, ...]
 */
export { changedFields, formatField } from './changed-fields.ts';
export { compareMoments, type ObjectDifference } from './compare-moments.ts';
export { compareRevisions } from './compare-revisions.ts';
export { diffObjects, type Hunk } from './diff-objects.ts';
export type { UndeletePlan } from './undelete/plan.ts';
export { planUndelete } from './undelete/plan-undelete.ts';
