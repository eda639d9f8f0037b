import { resourceCount, validResources } from '@trireme/api-machinery';
import { podRequests, storedQosClass } from '@trireme/rules/pods';
import type { Node, Pod } from '@trireme/schema/types/core/v1';
import { resizable } from '../sync/allocation.ts';
import type { Reason } from '../sync/memory.ts';
import { admissionProblem } from './node-admission.ts';

/** A pod whose spec asks for other resources than the node has allocated to it. */
export interface ResizeRequest {
  readonly wanted: Pod;
  readonly allocated: Pod;
  readonly sinceMs: number;
}

/** `problem`: the reason and message of the condition PodResizePending. Undefined if the resize is granted. */
export interface ResizeVerdict extends ResizeRequest {
  readonly problem: Reason | undefined;
}

/**
 * Grants the resizes that fit, in upstream's order: those that raise no request, then by priority, Guaranteed pods first, and
 * the oldest first. A resize that does not fit holds up no other. `others`: the remaining pods that hold resources.
 */
export function admitResizes(
  requests: readonly ResizeRequest[],
  others: readonly Pod[],
  node: Node,
): readonly ResizeVerdict[] {
  const holders = new Set([...others, ...requests.map(({ allocated }) => allocated)]);
  return requests.toSorted(byUrgency).map((request) => {
    const { wanted, allocated } = request;
    holders.delete(allocated);
    const problem = raisesRequests(request) ? resizeProblem(wanted, [...holders], node) : undefined;
    holders.add(problem ? allocated : wanted);
    return { ...request, problem };
  });
}

function byUrgency(a: ResizeRequest, b: ResizeRequest): number {
  const isGuaranteed = ({ wanted }: ResizeRequest): number => Number(storedQosClass(wanted) === 'Guaranteed');
  return (
    Number(raisesRequests(a)) - Number(raisesRequests(b)) ||
    (b.wanted.spec.priority ?? 0) - (a.wanted.spec.priority ?? 0) ||
    isGuaranteed(b) - isGuaranteed(a) ||
    a.sinceMs - b.sinceMs
  );
}

function raisesRequests({ wanted, allocated }: ResizeRequest): boolean {
  const [now, before] = [podRequests(wanted), podRequests(allocated)];
  return resizable.some((resource) => resourceCount(now, resource) > resourceCount(before, resource));
}

function resizeProblem(pod: Pod, active: readonly Pod[], node: Node): Reason | undefined {
  const allocatable = validResources(node.status?.allocatable);
  const requests = podRequests(pod);
  for (const resource of resizable) {
    const [requested, capacity] = [resourceCount(requests, resource), resourceCount(allocatable, resource)];
    if (requested <= capacity) continue;
    const amounts = `requested: ${requested}, capacity: ${capacity}`;
    return { reason: 'Infeasible', message: `Node didn't have enough capacity: ${resource}, ${amounts}` };
  }
  const shortage = admissionProblem(pod, active, node);
  return shortage?.reason.startsWith('OutOf') ? { reason: 'Deferred', message: shortage.message } : undefined;
}
