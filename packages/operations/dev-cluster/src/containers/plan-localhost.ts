import type { Service } from '@trireme/schema/types/core/v1';

/** A port of a Service that should answer on localhost. */
export interface WantedPort {
  /** 'default/web' */
  readonly service: string;
  readonly servicePort: number;
  readonly port: number;
  /** The address of its load balancer. Absent for a node port, which each node has. */
  readonly host?: string;
  /** Why it cannot answer there. */
  readonly problem?: string;
}

/**
 * Older Services come first, and keep a port that two of them want. A load balancer keeps its address of the plan `before` while it
 * has that. `reserved`: the ports of the cluster's own processes.
 */
export function planLocalhost(
  services: readonly Service[],
  reserved: readonly number[],
  before: readonly WantedPort[] = [],
): readonly WantedPort[] {
  const owners = new Map(reserved.map((port) => [port, 'the cluster']));
  const ageOf = ({ metadata }: Service) => `${metadata.creationTimestamp} ${metadata.namespace} ${metadata.name}`;
  const sorted = services.toSorted((a, b) => (ageOf(a) < ageOf(b) ? -1 : 1));
  return sorted.flatMap(({ metadata, spec, status }) => {
    const service = `${metadata.namespace}/${metadata.name}`;
    const addresses =
      spec?.type === 'LoadBalancer' ? (status?.loadBalancer?.ingress ?? []).flatMap(({ ip }) => ip ?? []) : [];
    const host =
      addresses.find((ip) => before.some((each) => each.service === service && each.host === ip)) ?? addresses[0];
    return (spec?.ports ?? []).flatMap(({ port: servicePort, nodePort, protocol = 'TCP' }) =>
      [...(host ? [{ port: servicePort, host }] : []), ...(nodePort ? [{ port: nodePort }] : [])].map((target) => {
        const wanted = { service, servicePort, ...target };
        if (protocol !== 'TCP') return { ...wanted, problem: `${protocol} is not forwarded` };
        const owner = owners.get(target.port);
        if (owner) return { ...wanted, problem: `${owner} has port ${target.port}` };
        owners.set(target.port, service);
        return wanted;
      }),
    );
  });
}
