import { nodeMatchesPod, resourceCount, validResources } from '@trireme/api-machinery';
import { remember } from '@trireme/base';
import { isServedByClaim } from '@trireme/rules/devices';
import { hostPortKeys, hostPortsOf, isHostPortUsed, podRequests } from '@trireme/rules/pods';
import type { Node, Pod } from '@trireme/schema/types/core/v1';
import type { Reason } from '../sync/memory.ts';

/** Each admission adds up all pods of the node. */
const requestsOf = remember(podRequests);

/**
 * Returns upstream's reason and message if the node has another operating system than a pod asks for, has too few resources, does
 * not match its node affinity, or lacks a free host port. Other pods can have arrived since the scheduler checked.
 * `active`: the other pods that hold resources.
 */
export function admissionProblem(pod: Pod, active: readonly Pod[], node: Node): Reason | undefined {
  return systemProblem(pod, node) ?? fitProblem(pod, active, node);
}

function systemProblem({ metadata, spec }: Pod, { status }: Node): Reason | undefined {
  const system = status?.nodeInfo?.operatingSystem || 'linux';
  if ((metadata.labels?.['kubernetes.io/os'] ?? system) !== system) {
    const message = "Failed to admit pod as the `kubernetes.io/os` label doesn't match node label";
    return { reason: 'PodOSSelectorNodeLabelDoesNotMatch', message };
  }
  if ((spec.os?.name ?? system) === system) return undefined;
  return { reason: 'PodOSNotSupported', message: "Failed to admit pod as the OS field doesn't match node OS" };
}

function fitProblem(pod: Pod, active: readonly Pod[], node: Node): Reason | undefined {
  const allocatable = validResources({ pods: '110', ...node.status?.allocatable });
  const insufficient = (resource: string, requested: number, used: number, capacity: number): Reason => ({
    reason: `OutOf${resource}`,
    message: `Node didn't have enough resource: ${resource}, requested: ${requested}, used: ${used}, capacity: ${capacity}`,
  });
  const maxPods = resourceCount(allocatable, 'pods');
  if (active.length + 1 > maxPods) return insufficient('pods', 1, active.length, maxPods);
  const requests = podRequests(pod);
  const others = active.map(requestsOf);
  for (const resource of [...requests.keys()].sort()) {
    const requested = resourceCount(requests, resource);
    if (requested === 0 || isServedByClaim(pod, resource)) continue;
    const used = others.reduce((sum, other) => sum + resourceCount(other, resource), 0);
    const capacity = resourceCount(allocatable, resource);
    if (used + requested > capacity) return insufficient(resource, requested, used, capacity);
  }
  if (!nodeMatchesPod(pod, node)) {
    return {
      reason: 'NodeAffinity',
      message: "Predicate NodeAffinity failed: node(s) didn't match Pod's node affinity/selector",
    };
  }
  const usedPorts = new Set(active.flatMap(hostPortKeys));
  if (hostPortsOf(pod).some((port) => isHostPortUsed(port, usedPorts))) {
    return {
      reason: 'NodePorts',
      message: "Predicate NodePorts failed: node(s) didn't have free ports for the requested pod ports",
    };
  }
  return undefined;
}
