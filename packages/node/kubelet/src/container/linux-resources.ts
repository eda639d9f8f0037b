import { type Resources, resourceCount, validResources } from '@trireme/api-machinery';
import type { LinuxResources, PodSandboxConfig } from '@trireme/ports';
import { containerRequests, isSidecar, podLimits, podRequests, storedQosClass } from '@trireme/rules/pods';
import type { Container, Pod } from '@trireme/schema/types/core/v1';
import { cpuPeriodUs, quotaUsOf, sharesOf } from './cpu-time.ts';

const mostProtected = -997;
const leastProtected = 1000;

const requestOf = ({ resources }: Pick<Container, 'resources'>): number =>
  resourceCount(validResources(resources?.requests), 'memory');

/** Properties of the node that the resources of a container depend on. */
export interface NodeResources {
  readonly memoryBytes: number;
  readonly cgroupVersion: 1 | 2;
  readonly limitsSwap?: boolean | undefined;
}

/** Requests become CPU shares. Limits become CPU quotas and memory limits. */
export function linuxResources(pod: Pod, container: Container, node: NodeResources): LinuxResources {
  const requests = validResources(container.resources?.requests);
  const limits = validResources(container.resources?.limits);
  const shared = validResources(pod.spec.resources?.limits);
  // The limit of the pod applies to containers without a limit.
  const cpuLimit = resourceCount(limits, 'cpu') || resourceCount(shared, 'cpu');
  const memoryLimitBytes = resourceCount(limits, 'memory') || resourceCount(shared, 'memory');
  const cpuQuota = quotaUsOf(cpuLimit);
  const noSwap = node.limitsSwap && { 'memory.swap.max': '0' };
  return {
    // A limit without a request counts as the request.
    cpuShares: sharesOf(requests.has('cpu') ? resourceCount(requests, 'cpu') : cpuLimit),
    cpuPeriod: cpuPeriodUs,
    ...(cpuQuota === undefined ? {} : { cpuQuota }),
    ...(memoryLimitBytes > 0 ? { memoryLimitBytes } : {}),
    oomScoreAdj: oomScoreAdj(pod, container, node.memoryBytes),
    // Kills all processes of a container together. A program that loses only one process can hang without a restart.
    ...(node.cgroupVersion === 2 ? { unified: { 'memory.oom.group': '1', ...noSwap } } : {}),
  };
}

/** The size of the pod, for runtimes that give each pod a virtual machine. */
export function sandboxResources({ spec }: Pod): Pick<PodSandboxConfig, 'resources' | 'overhead'> {
  const { overhead, ...pod } = spec;
  const resources = sized(podRequests({ spec: pod }), podLimits({ spec: pod }));
  if (!overhead) return { resources };
  const own = podRequests({ spec: { containers: [], overhead } });
  return { resources, overhead: sized(own, own) };
}

function sized(requests: Resources, limits: Resources): LinuxResources {
  const cpuQuota = quotaUsOf(resourceCount(limits, 'cpu'));
  const memoryLimitBytes = resourceCount(limits, 'memory');
  return {
    cpuShares: sharesOf(resourceCount(requests.has('cpu') ? requests : limits, 'cpu')),
    cpuPeriod: cpuPeriodUs,
    ...(cpuQuota === undefined ? {} : { cpuQuota }),
    ...(memoryLimitBytes > 0 ? { memoryLimitBytes } : {}),
  };
}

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

/** Each container's equal share of the memory that the pod requests beyond the requests of its containers. */
function sharedRequestBytes({ spec }: Pod): number {
  const whole = requestOf(spec);
  if (whole === 0) return 0;
  const named = resourceCount(containerRequests(spec), 'memory');
  return Math.floor((whole - named) / (spec.containers.length + (spec.initContainers?.length ?? 0)));
}
