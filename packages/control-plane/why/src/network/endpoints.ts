import { endpointslices, pods } from '@trireme/schema/resources';
import type { Pod, Service, ServicePort } from '@trireme/schema/types/core/v1';
import type { EndpointSlice } from '@trireme/schema/types/discovery/v1';
import { list, type Reading } from '../reads.ts';
import { labelsText } from '../wording.ts';

/** A ready endpoint of one port of a Service. */
export interface Backend {
  readonly address: string;
  readonly port: number;
  readonly nodeName: string | undefined;
  /** Undefined if the endpoint is no pod that the Service selects. */
  readonly pod: Pod | undefined;
}

export function slicesOf({ metadata: { namespace, name } }: Service): Reading<readonly EndpointSlice[] | undefined> {
  return list(endpointslices, { namespace, labelSelector: `kubernetes.io/service-name=${name}` });
}

/** Undefined without a selector. */
export function* podsOf({ metadata: { namespace }, spec }: Service): Reading<readonly Pod[] | undefined> {
  const labelSelector = labelsText(spec?.selector);
  return labelSelector ? yield* list(pods, { namespace, labelSelector }) : undefined;
}

/** `servicePort`: one of the Service, or a number, for a client that connects to the pods of a headless Service directly. */
export function* backendsOf(service: Service, servicePort: ServicePort | number): Reading<readonly Backend[]> {
  const selected = new Map((yield* podsOf(service))?.map((pod) => [pod.metadata.name, pod]));
  const family = service.spec?.ipFamilies?.[0];
  const slices = ((yield* slicesOf(service)) ?? []).filter(({ addressType }) => !family || addressType === family);
  return slices.flatMap(({ ports, endpoints }) => {
    const port =
      typeof servicePort === 'number'
        ? servicePort
        : ports?.find(({ name }) => (name ?? '') === (servicePort.name ?? ''))?.port;
    return (endpoints ?? []).flatMap(({ addresses: [address], conditions, nodeName, targetRef }) =>
      port && address && conditions?.ready !== false
        ? { address, port, nodeName, pod: selected.get(targetRef?.name ?? '') }
        : [],
    );
  });
}

const maxSamples = 4;

/** One backend for each of the first few sets of pods that have the same controller. */
export function samplesOf(backends: readonly Backend[]): readonly Backend[] {
  const groups = Map.groupBy(backends, ({ pod }) => pod?.metadata.ownerReferences?.[0]?.uid ?? pod?.metadata.name);
  return [...groups.values()].flatMap((group) => group.slice(0, 1)).slice(0, maxSamples);
}
