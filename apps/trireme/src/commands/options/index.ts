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
  proxyUrl,
  serviceRange,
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
export { moment } from './moment.ts';
export { claimName, clusterName, domain, machineName } from './names.ts';
export { duration, integerIn, timeout } from './numbers.ts';
export { directory, file, newFile } from './paths.ts';
export { type PodChoiceOptions, withPodChoice } from './pod-choice-options.ts';
export { nonEmpty, repeatable, repeated } from './repeated.ts';

/** Help text with examples. Each line is a command without its `./trireme`. */
export function examples(...lines: readonly string[]): string {
  return `\nExamples:\n${lines.map((line) => `  ./trireme ${line}`).join('\n')}`;
}
