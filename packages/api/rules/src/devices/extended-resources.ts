import { newControllerRef, newestFirst, resourceCount, validResources } from '@trireme/api-machinery';
import { pods } from '@trireme/schema/resources';
import type { Pod, PodExtendedResourceClaimStatus } from '@trireme/schema/types/core/v1';
import type { DeviceClass, ResourceClaim } from '@trireme/schema/types/resource/v1';
import { isSidecar } from '../pods/containers.ts';
import { hexHash } from '../volumes/attachment-name.ts';

/** With the name of a class after it, a resource that each class provides. */
export const implicitResourcePrefix = 'deviceclass.resource.kubernetes.io/';
const extendedClaimAnnotation = 'resource.kubernetes.io/extended-resource-claim';

/** The class whose devices a container gets if it asks for this resource. Of several, the newest counts. */
function classOfResource(resource: string, classes: readonly DeviceClass[]): DeviceClass | undefined {
  const provides = ({ metadata, spec }: DeviceClass): boolean =>
    spec.extendedResourceName === resource || implicitResourcePrefix + metadata.name === resource;
  return classes.filter(provides).sort(newestFirst)[0];
}

const noResources: ReadonlyMap<string, string> = new Map();

/** The requested resources that a class provides, each with the name of its class. */
export function resourcesOfClasses(
  requests: ReadonlyMap<string, number>,
  classes: () => readonly DeviceClass[],
): ReadonlyMap<string, string> {
  let found = noResources;
  for (const [resource, amount] of requests) {
    const deviceClass = amount > 0 && resource.includes('/') && classOfResource(resource, classes());
    if (deviceClass) found = new Map([...found, [resource, deviceClass.metadata.name]]);
  }
  return found;
}

/** True for a claim that the scheduler made for the extended resources of a pod. */
export function isExtendedClaim({ metadata }: ResourceClaim): boolean {
  return metadata.annotations?.[extendedClaimAnnotation] === 'true';
}

interface Request {
  readonly name: string;
  readonly className: string;
  readonly count: number;
}

type Mappings = PodExtendedResourceClaimStatus['requestMappings'];

/**
 * The claim for these resources of a pod, and the status that tells its kubelet which container gets which request. The name of the
 * claim follows from the pod and the requests, so a second attempt finds the claim of the first.
 */
export function extendedClaimOf(
  pod: Pod,
  classByResource: ReadonlyMap<string, string>,
): { readonly claim: ResourceClaim; readonly status: PodExtendedResourceClaimStatus } {
  const parts = [...classByResource]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([resource, className]) => requestsFor(pod, resource, className));
  const requests = parts
    .flatMap((part) => part.requests)
    .sort((a, b) => (a.name < b.name ? -1 : 1))
    .map(({ name, className: deviceClassName, count }) => ({
      name,
      exactly: { deviceClassName, allocationMode: 'ExactCount' as const, count },
    }));
  const { name: podName, namespace, uid } = pod.metadata;
  const suffix = hexHash(JSON.stringify([uid, requests])).slice(0, 10);
  const name = `${podName.slice(0, 200).replace(/[.-]+$/, '')}-extended-resources-${suffix}`;
  const { blockOwnerDeletion: _, ...owner } = newControllerRef(pod, pods);
  const metadata = { name, namespace, annotations: { [extendedClaimAnnotation]: 'true' }, ownerReferences: [owner] };
  return {
    claim: { apiVersion: 'resource.k8s.io/v1', kind: 'ResourceClaim', metadata, spec: { devices: { requests } } },
    status: { resourceClaimName: name, requestMappings: parts.flatMap(({ mappings }) => mappings) },
  };
}

/**
 * Each container that keeps running has a request. An init container borrows the devices of containers that start after it, and
 * all init containers share one more request for what they still lack.
 */
function requestsFor({ spec }: Pod, resourceName: string, className: string) {
  const { initContainers = [], containers } = spec;
  const users = [...initContainers, ...containers].flatMap((container, at) => {
    const amounts = container.resources?.requests ?? {};
    const count = resourceCount(validResources(amounts), resourceName);
    const name = `container-${at}-request-${Object.keys(amounts).sort().indexOf(resourceName)}`;
    const isLasting = at >= initContainers.length || isSidecar(container);
    return count > 0 ? { containerName: container.name, at, isLasting, name, className, count } : [];
  });
  const lasting = users.filter(({ isLasting }) => isLasting);
  const inits = users
    .filter(({ isLasting }) => !isLasting)
    .map((user) => {
      const borrowed: Request[] = [];
      let { count } = user;
      for (const later of lasting) {
        if (later.at < user.at || count <= 0) continue;
        borrowed.push(later);
        count -= later.count;
      }
      return { ...user, count, borrowed };
    });
  const rest = inits
    .filter(({ count }) => count > 0)
    .sort((a, b) => b.count - a.count)
    .slice(0, 1);
  const mapping = ({ containerName }: { readonly containerName: string }, own: readonly Request[]): Mappings =>
    own.map(({ name }) => ({ containerName, resourceName, requestName: name }));
  const mappings = [
    ...lasting.flatMap((user) => mapping(user, [user])),
    ...inits.flatMap((user) => mapping(user, [...user.borrowed, ...(user.count > 0 ? rest : [])])),
  ];
  return { requests: [...lasting, ...rest] as readonly Request[], mappings };
}
