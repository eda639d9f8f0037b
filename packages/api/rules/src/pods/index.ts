/**
 * Rules about pods that the API, the controllers, the scheduler and the kubelet must agree on: effective requests and
 * limits, QoS class, readiness, phases, pull policies, and the objects that a pod refers to. Pure functions, which behave
 * as Kubernetes' own.
 *
 * @example
 * import { resourceCount } from '@trireme/api-machinery';
 * import { isPodReady, podRequests, qosClassOf } from '@trireme/rules/pods';
 *
 * resourceCount(podRequests(pod), 'cpu'); // 1500, in thousandths of a CPU
 * qosClassOf(pod); // 'Burstable'
 * isPodReady(pod); // true
 */
export { apiObjectReference } from './api-object-reference.ts';
export { containerStatusesOf, containersOf, isSidecar, mayRestartAll, ruleAction, sidecarsOf } from './containers.ts';
export { type DeclaredFeature, declaredFeatures, lacksFeatures } from './declared-features.ts';
export { disruptionAllowedCondition, withAllowedDisruptions } from './disruption-budget.ts';
export { hostPortKeys, hostPortsOf, isHostPortUsed } from './host-ports.ts';
export { defaultPullPolicy, pullPolicyOf } from './image-pull-policy.ts';
export type { PodListener, PodListenerList } from './listeners.ts';
export { claimNameOf, claimNamesOf, podReferences } from './pod-references.ts';
export {
  containerLimits,
  containerRequests,
  heldRequests,
  isPodLevelResource,
  mayBeResizing,
  podLimits,
  podRequests,
} from './pod-resources.ts';
export {
  isMirrorPod,
  isPodActive,
  isPodAvailable,
  isPodReady,
  isPodTerminal,
  mirrorPodAnnotation,
  readySinceMs,
} from './pod-state.ts';
export { type QosClass, qosClassOf, storedQosClass } from './qos-class.ts';
export { secretValues } from './secret-values.ts';
export { hostSharingOf } from './sysctl-namespace.ts';
