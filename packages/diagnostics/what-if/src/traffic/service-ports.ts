import { joinObjectKey } from '@trireme/api-machinery';
import { endpointslices, pods, services } from '@trireme/schema/resources';
import type { Pod, Service, ServicePort } from '@trireme/schema/types/core/v1';
import { labelOf } from '../difference/cluster-index.ts';
import type { EndpointChange } from '../outcome.ts';
import { type ClusterSnapshot, objectsOf } from '../snapshot.ts';

/** One port of a Service, with its ready endpoints. */
export interface ServedPort {
  readonly service: Service;
  readonly port: ServicePort;
  readonly endpoints: readonly Endpoint[];
}

interface Endpoint {
  readonly address: string | undefined;
  readonly port: number | undefined;
  readonly pod: Pod | undefined;
}

/** The address of the API server is not copied. */
const isOfApi = ({ metadata }: Service): boolean => metadata.namespace === 'default' && metadata.name === 'kubernetes';

/** '80/TCP' */
export const portText = ({ port, protocol = 'TCP' }: ServicePort): string => `${port}/${protocol}`;

/** By Service and port. */
export function servedPorts(snapshot: ClusterSnapshot): ReadonlyMap<string, ServedPort> {
  const podsByUid = new Map(objectsOf(snapshot, pods).map((pod) => [pod.metadata.uid, pod]));
  const slices = Map.groupBy(objectsOf(snapshot, endpointslices), ({ metadata }) =>
    joinObjectKey(metadata.namespace, metadata.labels?.['kubernetes.io/service-name'] ?? ''),
  );
  const endpointsOf = ({ metadata, spec }: Service, { name = '' }: ServicePort): readonly Endpoint[] =>
    (slices.get(joinObjectKey(metadata.namespace, metadata.name)) ?? [])
      // A pod with two addresses is in a slice of each family.
      .filter(({ addressType }) => addressType === (spec?.ipFamilies?.[0] ?? addressType))
      .flatMap(({ ports, endpoints }) => {
        const target = ports?.find((each) => (each.name ?? '') === name);
        return (target ? (endpoints ?? []) : [])
          .filter(({ conditions }) => conditions?.ready !== false)
          .map(({ addresses, targetRef }) => ({
            address: addresses[0],
            port: target?.port,
            pod: podsByUid.get(targetRef?.uid),
          }));
      });
  return new Map(
    objectsOf(snapshot, services)
      .filter((service) => !isOfApi(service) && service.spec?.type !== 'ExternalName')
      .flatMap((service) =>
        (service.spec?.ports ?? []).map((port): [string, ServedPort] => [
          `${labelOf(service)} ${portText(port)}`,
          { service, port, endpoints: endpointsOf(service, port) },
        ]),
      ),
  );
}

export function endpointChanges(
  before: ReadonlyMap<string, ServedPort>,
  after: ReadonlyMap<string, ServedPort>,
): readonly EndpointChange[] {
  const sideOf = (served: ServedPort | undefined) =>
    served && { ready: served.endpoints.length, targetPort: served.port.targetPort ?? served.port.port };
  return [...new Map([...before, ...after])]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([key, { service, port }]) => ({
      service: labelOf(service),
      port: portText(port),
      before: sideOf(before.get(key)),
      after: sideOf(after.get(key)),
    }))
    .filter((each) => each.before?.ready !== each.after?.ready || each.before?.targetPort !== each.after?.targetPort);
}
