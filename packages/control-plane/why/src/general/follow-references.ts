import { type ApiObject, isKind, parseGvk, type ResourceRef } from '@trireme/schema';
import { configmaps, secrets, serviceaccounts, services } from '@trireme/schema/resources';
import type { Service } from '@trireme/schema/types/core/v1';
import { type Finding, failing } from '../finding.ts';
import type { Inquiry } from '../inquiry.ts';
import { missingKey, missingObject } from '../missing.ts';
import { collect, get, type Reading, servedResources } from '../reads.ts';
import { listed, present, titleOf } from '../wording.ts';
import { type Reference, referencesOf } from './references.ts';

export interface BrokenReference {
  readonly reference: Reference;
  readonly finding: Finding;
}

/** Follows each reference of an object of any kind, and returns those that lead to nothing or to an object in trouble. */
export function* followReferences(object: ApiObject, inquiry: Inquiry): Reading<readonly BrokenReference[]> {
  const references = referencesOf(object);
  const served = references.length > 0 ? yield* servedResources() : [];
  return yield* collect(served.length > 0 ? references : [], function* (reference) {
    const ref = resourceOf(reference, object, served);
    const findings = ref ? yield* follow(object, reference, ref, inquiry) : unknownKind(object, reference);
    return findings.map((finding) => ({ reference, finding }));
  });
}

function resourceOf(
  { kinds, group }: Reference,
  { apiVersion }: ApiObject,
  served: readonly ResourceRef<ApiObject>[],
): ResourceRef<ApiObject> | undefined {
  const own = parseGvk(apiVersion, '')?.group;
  const isMeant = (ref: ResourceRef<ApiObject>): boolean =>
    group === undefined
      ? ref.group === '' || ref.group.endsWith('.k8s.io') || !ref.group.includes('.')
      : ref.group === group;
  return kinds
    .map((kind) => served.filter((ref) => ref.kind === kind))
    .map((refs) => (group === undefined && refs.find((ref) => ref.group === own)) || refs.find(isMeant))
    .find(Boolean);
}

function unknownKind(object: ApiObject, { kinds: [kind], group, path, name }: Reference): readonly Finding[] {
  if (group === undefined || !kind) return [];
  const target = { apiVersion: group ? `${group}/v1` : 'v1', kind, metadata: { name } };
  return [
    failing(target, 'KindNotServed', `cannot exist: the cluster has no kind ${kind} in the API group "${group}"`, {
      next: `Correct the kind and the group in ${path} of ${titleOf(object)}, or install their CustomResourceDefinition.`,
    }),
  ];
}

function* follow(
  object: ApiObject,
  { name, key, port, path, ...reference }: Reference,
  ref: ResourceRef<ApiObject>,
  inquiry: Inquiry,
): Reading<readonly Finding[]> {
  const namespace = ref.namespaced ? (reference.namespace ?? object.metadata.namespace) : undefined;
  // An object outside namespaces leaves the namespace to its controller.
  if (ref.namespaced && !namespace) return [];
  const target = yield* get(ref, name, namespace);
  if (target === 'absent') return [yield* missingObject(ref, name, namespace, { namedIn: path })];
  if (!target) return [];
  if (isKind(target, secrets) || isKind(target, configmaps)) return key ? missingKey(target, key) : [];
  if (isKind(target, serviceaccounts)) return [];
  const wrongPort = isKind(target, services) && port !== undefined ? missingPort(target, port, path) : [];
  return wrongPort.length > 0 ? wrongPort : yield* inquiry.follow(target);
}

/** A finding if the Service has no port of that number or name. `place`: where the port is named. */
export function missingPort(service: Service, wanted: number | string, place: string): readonly Finding[] {
  const { ports = [], type } = service.spec ?? {};
  if (type === 'ExternalName' || ports.some(({ port, name }) => port === wanted || name === wanted)) return [];
  const meant = ports.find(({ targetPort }) => targetPort === wanted);
  return [
    failing(service, 'PortNotFound', `has no port ${wanted}`, {
      details: present(
        `its ports: ${listed(ports.flatMap(({ port, name }) => present(String(port), name)))}`,
        meant && `${wanted} is the targetPort of its port ${meant.port}, and clients must use the port`,
      ),
      next: `Correct the port in ${place}, or add it to the Service.`,
    }),
  ];
}
