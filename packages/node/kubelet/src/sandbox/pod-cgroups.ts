import { resourceCount, validResources } from '@trireme/api-machinery';
import type { CgroupLimits } from '@trireme/ports';
import { containersOf, podLimits, podRequests, type QosClass, storedQosClass } from '@trireme/rules/pods';
import type { Pod, PodSpec } from '@trireme/schema/types/core/v1';
import { cpuPeriodUs, quotaUsOf, sharesOf } from '../container/cpu-time.ts';
import { podUid } from '../identity.ts';
import type { NodeFacts } from '../node/node-status.ts';

/**
 * A control group that the kubelet creates. The runtime creates the groups of containers below them:
 *
 *     /kubepods                    all pods of the node
 *     /kubepods/podUID             a Guaranteed pod
 *     /kubepods/burstable/podUID
 *     /kubepods/besteffort/podUID
 *
 * The kernel divides CPU time between siblings by their shares, so every level needs shares that follow the requests.
 */
export interface CgroupPlan {
  readonly path: string;
  readonly limits: CgroupLimits;
}

/** Settings of a node for the groups of its pods. */
export interface CgroupSettings {
  /** '/kubepods' */
  readonly rootCgroup: string;
  /** The most processes and threads of a pod. Undefined: no limit. */
  readonly podPidsLimit: number | undefined;
}

/** The group of the pods of a QoS class. */
export function classCgroup(qos: QosClass, rootCgroup: string): string {
  return qos === 'Guaranteed' ? rootCgroup : `${rootCgroup}/${qos.toLowerCase()}`;
}

export function podCgroup(pod: Pod, rootCgroup: string): string {
  return `${classCgroup(storedQosClass(pod), rootCgroup)}/pod${podUid(pod)}`;
}

/** The possible groups of a pod whose QoS class is unknown. */
export function possiblePodCgroups(uid: string, rootCgroup: string): readonly string[] {
  const classes: readonly QosClass[] = ['Guaranteed', 'Burstable', 'BestEffort'];
  return classes.map((qos) => `${classCgroup(qos, rootCgroup)}/pod${uid}`);
}

/** The group of one pod. It has a limit of CPU or memory only if all containers have limits. */
export function podCgroupPlan(pod: Pod, { rootCgroup, podPidsLimit: pidsLimit }: CgroupSettings): CgroupPlan {
  const cpuQuotaUs = isLimited(pod, 'cpu') ? quotaUsOf(resourceCount(podLimits(pod), 'cpu')) : undefined;
  const memoryLimitBytes = podMemoryLimitBytes(pod);
  return {
    path: podCgroup(pod, rootCgroup),
    limits: {
      cpuShares: podShares(pod),
      ...(cpuQuotaUs === undefined ? {} : { cpuQuotaUs, cpuPeriodUs }),
      ...(memoryLimitBytes === undefined ? {} : { memoryLimitBytes }),
      ...(pidsLimit === undefined ? {} : { pidsLimit }),
    },
  };
}

/** The memory limit for all containers together; undefined if a container has no limit. */
export function podMemoryLimitBytes(pod: Pod): number | undefined {
  return isLimited(pod, 'memory') ? resourceCount(podLimits(pod), 'memory') : undefined;
}

export function podShares(pod: Pod): number {
  return sharesOf(resourceCount(podRequests(pod), 'cpu'));
}

/** The group of all pods. It has the resources of the node without those reserved for the system. */
export function nodeCgroupPlan(
  facts: Pick<NodeFacts, 'cpus' | 'memoryBytes' | 'maxPids' | 'reserved'>,
  rootCgroup: string,
): CgroupPlan {
  const { cpus, memoryBytes, maxPids, reserved } = facts;
  return {
    path: rootCgroup,
    limits: {
      cpuShares: sharesOf(cpus * 1000 - (reserved?.cpuMillis ?? 0)),
      memoryLimitBytes: memoryBytes - (reserved?.memoryBytes ?? 0),
      ...(maxPids === undefined ? {} : { pidsLimit: maxPids - (reserved?.pids ?? 0) }),
    },
  };
}

/** The groups of the QoS classes. Burstable has the sum of its pods' requests, and BestEffort has the minimum. */
export function classCgroupPlans(active: readonly Pod[], rootCgroup: string): readonly CgroupPlan[] {
  const burstable = active.filter((pod) => storedQosClass(pod) === 'Burstable');
  const requested = burstable.reduce((sum, pod) => sum + resourceCount(podRequests(pod), 'cpu'), 0);
  return [
    { path: classCgroup('Burstable', rootCgroup), limits: { cpuShares: sharesOf(requested) } },
    { path: classCgroup('BestEffort', rootCgroup), limits: { cpuShares: sharesOf(0) } },
  ];
}

function isLimited({ spec }: Pod, resource: 'cpu' | 'memory'): boolean {
  const hasLimit = ({ resources }: Pick<PodSpec, 'resources'>): boolean =>
    resourceCount(validResources(resources?.limits), resource) > 0;
  return hasLimit(spec) || containersOf(spec).every(hasLimit);
}
