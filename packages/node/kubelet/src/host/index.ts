/**
 * A kubelet: the agent that runs the pods that are bound to its node. It uses ports only, so it works with containerd on
 * Linux and with a simulated runtime under virtual time.
 *
 * Start reading at `pods/pod-sync.ts`: it observes one pod, plans with the pure functions of `@trireme/kubelet`, and performs
 * the actions. `kubelet-parts.ts` composes the parts. To extend the kubelet, add a volume plugin (`volumes`), an eviction rule
 * (`eviction`), a periodic task (`periodic`) or a pod action (`actions`).
 *
 * @example
 * import { createNodeAgent } from '@trireme/kubelet/host';
 *
 * const kubelet = createNodeAgent(
 *   { client, runtime, files, prober, time, random, logger },
 *   { nodeName: 'node1', facts, clusterDns: ['10.96.0.10'] },
 * );
 * await kubelet.start();
 * serveHttps(kubelet.handler);
 */

export { createNodeAgent, type NodeAgent } from './kubelet.ts';
export type { NodePorts } from './kubelet-options.ts';
export { type SuspendedNode, type SuspendOptions, type Suspension, suspendPods } from './node/suspend-pods.ts';
export type { SimulatedNodeHooks } from './simulated-node-hooks.ts';
export { preparePath } from './volumes/claim-path.ts';
export {
  createVolumeKeeper,
  type FetchAnswer,
  type VolumeKeeper,
  type VolumeSource,
} from './volumes/identity/volume-keeper.ts';
export { createVolumeRecords } from './volumes/identity/volume-records.ts';
