/**
 * The decisions of a what-if, as pure functions over snapshots of a cluster: the objects and failures that a copy starts with
 * (`copy/`), when it is at rest, the difference that a change made (`difference/`), and what the copy cannot know. `whatIf` of
 * `@trireme/cluster/node` runs the copy.
 *
 * @example
 * import { differenceOf } from '@trireme/what-if';
 *
 * for (const { workload, effect } of differenceOf(before, after).pods) console.log(workload, effect); // shop/deployment/web moves
 */
export { isolate, isolateObject } from './copy/isolate.ts';
export { type ContainerFailure, type KnownFailures, knownFailures } from './copy/known-failures.ts';
export { nodeLike } from './copy/node-like.ts';
export { changeManager, prepareChange, withoutSchedule } from './copy/prepare-change.ts';
export { labelOf } from './difference/cluster-index.ts';
export { differenceOf } from './difference/difference.ts';
export { failingWorkloads, nodeLossOf, podsToMove } from './node-loss.ts';
export type {
  Change,
  ConnectionChange,
  Difference,
  EndpointChange,
  NodeChange,
  NodeLoss,
  NodeRoom,
  Obstacle,
  Outcome,
  PodChange,
  Replicas,
  Resilience,
  RouteChange,
  RouteTarget,
  WorkloadChange,
} from './outcome.ts';
export { isSilent } from './pod-state.ts';
export { creationRetryMs } from './rest.ts';
export { type ClusterSnapshot, mapObjects, objectsOf, resourceName, withObjects } from './snapshot.ts';
export { customResourceOf } from './snapshot-resources.ts';
export { unknownsOf } from './unknowns.ts';
