/**
 * A whole Kubernetes cluster inside one Node process, for tests of its clients, such as operators: the real store, apiserver, scheduler,
 * controllers and kubelets, with simulated containers. It is ready in less than a second, on a real or a virtual clock.
 *
 * @example
 * import { createCluster } from '@trireme/cluster/node';
 * import { pods } from '@trireme/cluster/resources';
 *
 * await using cluster = await createCluster({ members: 3, nodes: 2, runtime: 'simulated' });
 * await cluster.apply(`
 *   apiVersion: v1
 *   kind: Pod
 *   metadata: { name: web }
 *   spec: { containers: [{ name: web, image: example/web }] }
 * `);
 * const pod = await cluster.waitFor('a running pod', async () => {
 *   const found = await cluster.client.resource(pods).get({ namespace: 'default', name: 'web' });
 *   return found.status?.phase === 'Running' && found;
 * });
 * console.log(pod.spec.nodeName);
 */
export type { AdmissionControl, AuditEvent, TokenSigner } from '@trireme/apiserver';
export type { Blame } from '@trireme/blame';
export type { Cloud, CloudMachine, CloudRoute } from '@trireme/controllers';
export type { MemberAccess } from '@trireme/member';
export { execTable, exitAfter, type ImageBehaviour, logLines, type SimulatedRuntime } from '@trireme/simulated-runtime';
export { createVirtualTime, type PeerNetwork, type VirtualTime } from '@trireme/testkit';
export {
  type Change,
  type ClusterSnapshot,
  type Difference,
  differenceOf,
  type Outcome,
  type Resilience,
} from '@trireme/what-if';
export { takeSnapshot } from '@trireme/what-if/host';
export { type Explanation, type Finding, firstCauses, formatExplanation } from '@trireme/why';
export type { ClusterMember } from '../cluster-member.ts';
export type { ClusterNode } from '../cluster-node.ts';
export type { FetchHandler, ServedAddress } from '../code-servers.ts';
export type { Cluster } from '../compose-cluster.ts';
export { generateTypes } from '../generate-types.ts';
export type { ApiAnswer } from '../simulation/api-links.ts';
export type { ClusterState, ObjectChange, RunningContainer } from '../simulation/cluster-state.ts';
export { type FaultName, faultNames } from '../simulation/faults/inflict-faults.ts';
export type { OptionalCheck } from '../simulation/judge-seed.ts';
export { formatProgramOutcome } from '../simulation/program/format-program-outcome.ts';
export type { ProgramOptions, ProgramStep } from '../simulation/program/program-options.ts';
export { type ProgramFailure, type ProgramOutcome, simulateProgram } from '../simulation/program/simulate-program.ts';
export { type SimulateOptions, simulate } from '../simulation/simulate.ts';
export { type SeedOptions, type SeedReport, simulateSeed } from '../simulation/simulate-seed.ts';
export type { Check, Operator, OperatorPorts, Simulation } from '../simulation/simulation.ts';
export type { Condition, WaitFor, WaitOptions } from '../wait-for.ts';
export { blame } from './copy/blame.ts';
export { checkResilience } from './copy/check-resilience.ts';
export { whatIf } from './copy/what-if.ts';
export {
  type CreateClusterOptions,
  createCluster,
  type ServedCluster,
  type SimulatedCluster,
} from './create-cluster.ts';
export type { HttpsOptions } from './https-endpoint.ts';
export { readManifests } from './read-manifests.ts';
export { serviceAccountKubeconfig } from './service-account-kubeconfig.ts';
