import { type Resources, resourceCount, validResources } from '@trireme/api-machinery';
import type { LinuxResources, PodSandboxConfig } from '@trireme/ports';
import { podLimits, podRequests } from '@trireme/rules/pods';
import type { Container, Pod } from '@trireme/schema/types/core/v1';
import { cpuPeriodUs, quotaUsOf, sharesOf } from './cpu-time.ts';
import { oomScoreAdj } from './oom-score.ts';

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
