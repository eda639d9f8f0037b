import { isPodReady } from '@trireme/rules/pods';
import { namespaces, networkpolicies, pods } from '@trireme/schema/resources';
import type { Pod } from '@trireme/schema/types/core/v1';
import { type Connection, type ConnectionEnd, connectionDenials } from '@trireme/service-proxy';
import { indexCluster, labelOf } from '../difference/cluster-index.ts';
import type { ConnectionChange } from '../outcome.ts';
import { type ClusterSnapshot, objectsOf } from '../snapshot.ts';
import { portText, type ServedPort } from './service-ports.ts';

type Side = readonly [snapshot: ClusterSnapshot, ports: ReadonlyMap<string, ServedPort>];

const outside = 'outside the cluster';
/** An address for documentation (RFC 5737), which only a rule for the whole internet includes. */
const outsideEnd: ConnectionEnd = { address: '203.0.113.1' };

/**
 * Connections that network policies close or open: from each workload and from outside to each port of a Service, and from each
 * workload to the outside. Objects do not say which of them are in use.
 */
export function connectionChanges(before: Side, after: Side): readonly ConnectionChange[] {
  if ([before, after].every(([snapshot]) => objectsOf(snapshot, networkpolicies).length === 0)) return [];
  const [old, next] = [networkOf(...before), networkOf(...after)];
  const sources = [...old.sources].filter((name) => next.sources.has(name)).sort();
  return [...old.targets]
    .filter((name) => next.targets.has(name))
    .sort()
    .flatMap((to) => {
      const changed = sources.flatMap((from) => {
        const [was, is] = [old.deniers(from, to), next.deniers(from, to)];
        if (was.length > 0 === is.length > 0) return [];
        return { from, effect: is.length > 0 ? 'closes' : 'opens', policies: is.length > 0 ? is : was } as const;
      });
      return [...Map.groupBy(changed, ({ effect, policies }) => `${effect} ${policies}`).values()].flatMap((group) =>
        group
          .slice(0, 1)
          .map(({ effect, policies }) => ({ effect, from: group.map(({ from }) => from), to, policies })),
      );
    });
}

/** One pod stands for each workload. */
function networkOf(snapshot: ClusterSnapshot, ports: ReadonlyMap<string, ServedPort>) {
  const { workloadOf } = indexCluster(snapshot);
  const labels = new Map(objectsOf(snapshot, namespaces).map(({ metadata }) => [metadata.name, metadata.labels]));
  const policies = Map.groupBy(objectsOf(snapshot, networkpolicies), ({ metadata }) => metadata.namespace);
  const endOf = (pod: Pod | undefined, address = pod?.status?.podIP): ConnectionEnd => ({
    pod,
    address,
    namespaceLabels: labels.get(pod?.metadata.namespace ?? ''),
  });
  // A pod may always reach itself, which says nothing about the other pods of its workload.
  const another = (pod: Pod): Pod => ({ ...pod, metadata: { ...pod.metadata, name: '' } });
  const running = objectsOf(snapshot, pods).filter(isPodReady);
  const sources = new Map(running.map((pod) => [workloadOf(pod), endOf(another(pod))])).set(outside, outsideEnd);
  const targets = new Map<string, Omit<Connection, 'from'>>(
    [...ports.values()].flatMap(({ service, port, endpoints }) =>
      endpoints.slice(0, 1).map((endpoint) => {
        const target = {
          to: endOf(endpoint.pod, endpoint.address),
          port: endpoint.port,
          protocol: port.protocol ?? 'TCP',
        };
        return [`${labelOf(service)} ${portText(port)}`, target] as const;
      }),
    ),
  ).set(outside, { to: outsideEnd, port: undefined, protocol: 'TCP' });
  return {
    sources: new Set(sources.keys()),
    targets: new Set(targets.keys()),
    /** The policies that deny the connection. Empty if it is allowed. */
    deniers(source: string, target: string): readonly string[] {
      const [from, rest] = [sources.get(source), targets.get(target)];
      if (!from || !rest) return [];
      const involved = new Set([from.pod?.metadata.namespace, rest.to.pod?.metadata.namespace]);
      const denials = connectionDenials(
        { from, ...rest },
        [...involved].flatMap((name) => policies.get(name) ?? []),
      );
      return [...new Set(denials.flatMap((denial) => denial.policies.map(labelOf)))].sort();
    },
  };
}
