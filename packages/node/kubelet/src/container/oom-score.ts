import { resourceCount, validResources } from '@trireme/api-machinery';
import { containerRequests, isSidecar, storedQosClass } from '@trireme/rules/pods';
import type { Container, Pod } from '@trireme/schema/types/core/v1';

const mostProtected = -997;
const leastProtected = 1000;

/**
 * The oom_score_adj of a container. If the node runs out of memory, the kernel first kills processes with a high score. A
 * Burstable pod has a score between the other classes, which is lower the more memory it requests.
 * https://kubernetes.io/docs/concepts/scheduling-eviction/node-pressure-eviction/#node-out-of-memory-behavior
 */
export function oomScoreAdj(pod: Pod, container: Container, nodeMemoryBytes: number): number {
  // A system-cluster-critical pod is not protected, because it can run on another node.
  if (pod.spec.priorityClassName === 'system-node-critical') return mostProtected;
  const qos = storedQosClass(pod);
  if (qos === 'Guaranteed') return mostProtected;
  if (qos === 'BestEffort') return leastProtected;
  const score = (requestBytes: number): number => leastProtected - Math.floor((1000 * requestBytes) / nodeMemoryBytes);
  const rest = sharedRequestBytes(pod);
  const own = score(requestOf(container) + rest);
  const scores = [own];
  // A sidecar has at most the score of the containers that it serves.
  if (isSidecar(container)) scores.push(score(Math.min(...pod.spec.containers.map(requestOf)) + rest));
  return Math.min(leastProtected - 1, Math.max(leastProtected + mostProtected, Math.min(...scores)));
}

const requestOf = ({ resources }: Pick<Container, 'resources'>): number =>
  resourceCount(validResources(resources?.requests), 'memory');

/** Each container's equal share of the memory that the pod requests beyond the requests of its containers. */
function sharedRequestBytes({ spec }: Pod): number {
  const whole = requestOf(spec);
  if (whole === 0) return 0;
  const named = resourceCount(containerRequests(spec), 'memory');
  return Math.floor((whole - named) / (spec.containers.length + (spec.initContainers?.length ?? 0)));
}
