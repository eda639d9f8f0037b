import { changeShared, getOwn } from '@trireme/base';
import type { Container, Pod, PodSpec, PodStatus } from '@trireme/schema/types/core/v1';
import { chain, each, fill, fillZero, over } from '../../fill.ts';
import { defaultPodSpec } from '../../pod-template/default-pod-spec.ts';

/** A missing request defaults to the limit. */
function requestsFromLimits(container: Container): Container {
  return over(container, 'resources', (resources) => {
    const { limits, requests } = resources;
    if (!limits) return resources;
    const missing = Object.keys(limits).filter((name) => getOwn(requests, name) === undefined);
    if (missing.length === 0) return resources;
    return {
      ...resources,
      requests: { ...requests, ...Object.fromEntries(missing.map((n) => [n, limits[n] ?? '0'])) },
    };
  });
}

/** With hostNetwork the host port defaults to the container port. */
function hostNetworkPorts(spec: PodSpec): PodSpec {
  if (!spec.hostNetwork) return spec;
  const withHostPorts = each<Container>((container) =>
    over(
      container,
      'ports',
      each((port) => fillZero(port, { hostPort: port.containerPort })),
    ),
  );
  return over(over(spec, 'containers', withHostPorts), 'initContainers', withHostPorts);
}

/** Makes podIP and podIPs agree. podIP wins, because older clients write only that field. */
function syncPodIps(status: PodStatus): PodStatus {
  const first = status.podIPs?.[0]?.ip;
  if (first === status.podIP) return status;
  return status.podIP ? { ...status, podIPs: [{ ip: status.podIP }] } : { ...status, podIP: first };
}

/** Old versions accepted a negative grace period. It counts as one second. */
function positiveGrace(spec: PodSpec): PodSpec {
  return (spec.terminationGracePeriodSeconds ?? 0) < 0 ? { ...spec, terminationGracePeriodSeconds: 1 } : spec;
}

const defaultSpec = changeShared(
  chain<PodSpec>(
    defaultPodSpec,
    positiveGrace,
    (spec) => fill(spec, { enableServiceLinks: true }),
    (spec) => over(spec, 'containers', each(requestsFromLimits)),
    (spec) => over(spec, 'initContainers', each(requestsFromLimits)),
    hostNetworkPorts,
  ),
);

export const defaultPod: (pod: Pod) => Pod = chain<Pod>(
  (pod) => over(pod, 'spec', defaultSpec),
  (pod) => over(pod, 'status', syncPodIps),
);
