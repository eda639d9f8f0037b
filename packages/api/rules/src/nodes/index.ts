/**
 * Rules about nodes that the API, the controllers and the kubelet must agree on: readiness, fencing for failover, and nodes that a
 * cloud initializes. Pure functions.
 */

export { adoptionAnnotation, adoptionOf } from './adoption.ts';
export { type CloudNode, cloudNodeSpec, providedNodeIpAnnotation, uninitializedTaint } from './cloud-node.ts';
export { dashboardImage, dashboardImageRoot } from './dashboard-image.ts';
export {
  type Fencing,
  fencingAnnotation,
  fencingMarkOf,
  fencingOf,
  fencingTimes,
  nodeLeaseNamespace,
  withFencing,
} from './fencing.ts';
export { forbiddenLabelChanges } from './node-labels.ts';
export {
  awaitsNetworkPlugin,
  isNodeReady,
  isNodeSimulated,
  networkNotReady,
  networkPoliciesAnnotation,
  nodeKeyAnnotation,
  simulatedUsageNote,
} from './node-state.ts';
export { describeFullPodRanges, fullPodRangesAnnotation, fullPodRangesRemedy, podRangeProblem } from './pod-range.ts';
export { portsOfNodes } from './ports-of-nodes.ts';
export { registriesSecret } from './registries-secret.ts';
