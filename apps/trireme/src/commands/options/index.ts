/**
 * Options that several commands have, and the parsers of option values. A parser throws commander's InvalidArgumentError with the
 * expected form; commander adds the flag and the value to the message.
 */

export {
  clusterPodRange,
  hostName,
  ipAddresses,
  listenAddress,
  memberAddress,
  nodePodRange,
  proxyUrl,
  serviceRange,
  virtualAddress,
} from './addresses.ts';
export {
  type ClusterOptions,
  type EffectOf,
  unlessDryRun,
  withCluster,
  withClusterFlags,
  withLocalCluster,
  withName,
  withParentOptions,
  withTarget,
  withUserCluster,
} from './cluster-options.ts';
export { withContainers } from './container-options.ts';
export { withControlLoops, withControlPlane } from './control-loop-options.ts';
export { enablePriorityAndFairness, maxMutatingRequestsInflight, maxRequestsInflight } from './flow-control-options.ts';
export { historyMaxAge, historyMaxSize } from './history-options.ts';
export { moment } from './moment.ts';
export { clusterName, domain, machineName } from './names.ts';
export { duration, integerIn, timeout } from './numbers.ts';
export { directory, file, newFile } from './paths.ts';
export { type PodChoiceOptions, withPodChoice } from './pod-choice-options.ts';
export { nonEmpty, repeatable, repeated } from './repeated.ts';
export {
  examples,
  historyRetention,
  joinTimeout,
  logLevel,
  runtimeConfig,
} from './shared-options.ts';
