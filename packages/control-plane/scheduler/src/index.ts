/**
 * Decides on which node a pod runs. Each rule is a plugin, and each decision gives its reasons.
 *
 * @example
 * import { createSnapshot, defaultPlugins, schedule, withNode, withPod } from '@trireme/scheduler';
 *
 * const empty = cluster.nodes.reduce(withNode, createSnapshot());
 * const snapshot = cluster.placedPods.reduce(withPod, empty);
 * const decision = schedule(pod, snapshot, defaultPlugins, 0.5);
 * if (decision.type === 'placed') console.log('on', decision.node, decision.scores);
 * else console.log(decision.message); // 0/2 nodes are available: 2 Insufficient cpu.
 */
export { createSetup, pluginPackagesOf, type SchedulerSetup } from './config/create-setup.ts';
export type { Action } from './framework/action.ts';
export type { ClusterChange, RetryHints } from './framework/cluster-change.ts';
export type { NodeInfo } from './framework/node-info.ts';
export { defineNodeSum, type NodeSum } from './framework/node-sum.ts';
export {
  definePlugin,
  type NodeRefusal,
  type Permission,
  type Plugin,
  type PostFilter,
  type PreBind,
  type PreFilter,
  type QueuedPod,
  type Refusal,
  type Reservation,
  type Trial,
} from './framework/plugin.ts';
export { definePluginFactory, type PluginFactory } from './framework/plugin-factory.ts';
export { createPodMemory, type PodMemory } from './framework/pod-memory.ts';
export { defaultSchedulerName } from './framework/profile.ts';
export type { ObjectReader, ReservedObject } from './framework/reserved-objects.ts';
export { decide } from './framework/schedule.ts';
export { maxScore, normalizeByMax } from './framework/scores.ts';
export {
  createSnapshot,
  matchingPods,
  type Snapshot,
  withNode,
  withNomination,
  withPod,
} from './framework/snapshot.ts';
export { defaultPlugins } from './plugins/registry.ts';
