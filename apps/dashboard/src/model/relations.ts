import type { ApiObject } from '@trireme/schema';
import type { Deployment } from '@trireme/schema/types/apps/v1';
import type { CronJob } from '@trireme/schema/types/batch/v1';
import type { Pod, PodSpec, Service } from '@trireme/schema/types/core/v1';
import type { Ingress } from '@trireme/schema/types/networking/v1';
import { selects } from './problems.ts';

/** A line of the tree. An object that is only named by another has just its type and name. */
export interface Relation {
  readonly object: ApiObject;
  readonly children: readonly Relation[];
}

interface HttpRoute {
  readonly spec?: { readonly rules?: readonly { readonly backendRefs?: readonly { readonly name: string }[] }[] };
}

export function podSpecOf(object: ApiObject): PodSpec | undefined {
  if (object.kind === 'Pod') return (object as Pod).spec;
  if (object.kind === 'CronJob') return (object as CronJob).spec?.jobTemplate?.spec?.template?.spec;
  const spec = (object as Deployment).spec?.template?.spec;
  return Array.isArray(spec?.containers) ? spec : undefined;
}

const keyOf = ({ kind, metadata }: ApiObject): string => `${kind}/${metadata.name}`;

function servicesOf(object: ApiObject): readonly (string | undefined)[] {
  if (object.kind === 'HTTPRoute')
    return ((object as HttpRoute).spec?.rules ?? []).flatMap(({ backendRefs = [] }) =>
      backendRefs.map(({ name }) => name),
    );
  if (object.kind !== 'Ingress') return [];
  const { rules = [], defaultBackend } = (object as Ingress).spec ?? {};
  const backends = rules.flatMap(({ http }) => (http?.paths ?? []).map(({ backend }) => backend));
  return [defaultBackend, ...backends].map((backend) => backend?.service?.name);
}

/** Claims are shown below pods, and configuration once below the topmost workload. */
function referencesOf(object: ApiObject, isTopmost: boolean): readonly string[] {
  const { volumes = [], containers = [] } = podSpecOf(object) ?? {};
  const sources = containers.flatMap(({ envFrom = [] }) => envFrom);
  const values = containers.flatMap(({ env = [] }) => env.map(({ valueFrom }) => valueFrom));
  const names = {
    Service: servicesOf(object),
    PersistentVolumeClaim: object.kind === 'Pod' ? volumes.map((each) => each.persistentVolumeClaim?.claimName) : [],
    ...(isTopmost && {
      ConfigMap: [
        ...volumes.map(({ configMap }) => configMap?.name),
        ...sources.map(({ configMapRef }) => configMapRef?.name),
        ...values.map((value) => value?.configMapKeyRef?.name),
      ],
      Secret: [
        ...volumes.map(({ secret }) => secret?.secretName),
        ...sources.map(({ secretRef }) => secretRef?.name),
        ...values.map((value) => value?.secretKeyRef?.name),
      ],
    }),
  };
  return Object.entries(names).flatMap(([kind, each]) => each.flatMap((name) => (name ? `${kind}/${name}` : [])));
}

/** The trees that lead to `subject` and from it: route, Service, workload, pods, claims. `others` are of its namespace. */
export function relationsOf(subject: ApiObject, others: readonly ApiObject[]): readonly Relation[] {
  const isRetired = (object: ApiObject): boolean =>
    object.kind === 'ReplicaSet' && !(object as Deployment).spec?.replicas && !(object as Deployment).status?.replicas;
  const objects = new Map([...others.filter((each) => !isRetired(each)), subject].map((each) => [keyOf(each), each]));
  const edges: (readonly [parent: string, child: string])[] = [];
  const references: typeof edges = [];
  const services = [...objects.values()].filter(({ kind }) => kind === 'Service') as Service[];
  for (const [key, object] of objects) {
    const owners = (object.metadata.ownerReferences ?? []).map(({ kind, name }) => `${kind}/${name}`);
    const isTopmost = !owners.some((owner) => objects.has(owner));
    for (const owner of owners) if (objects.has(owner)) edges.push([owner, key]);
    for (const reference of referencesOf(object, isTopmost)) references.push([key, reference]);
    const { labels } = (object.kind === 'Pod' ? object : (object as Deployment).spec?.template)?.metadata ?? {};
    if (isTopmost)
      for (const service of services) if (selects(service.spec?.selector, labels)) edges.push([keyOf(service), key]);
  }
  const children = Map.groupBy([...edges, ...references], ([parent]) => parent);
  const parents = Map.groupBy([...edges, ...references], ([, child]) => child);
  const above = new Set([keyOf(subject)]);
  for (const key of above) for (const [parent] of parents.get(key) ?? []) above.add(parent);
  const expanded = new Set<string>();
  const treeOf = (key: string, isBelow: boolean): Relation => {
    const [kind = '', name = ''] = key.split('/');
    const object = objects.get(key) ?? { apiVersion: 'v1', kind, metadata: { ...subject.metadata, name } };
    const showsAll = isBelow || key === keyOf(subject);
    const next = expanded.has(key) ? [] : [...new Set(children.get(key)?.map(([, child]) => child))];
    expanded.add(key);
    return {
      object,
      children: next.filter((each) => showsAll || above.has(each)).map((each) => treeOf(each, showsAll)),
    };
  };
  return [...above].filter((key) => !parents.has(key)).map((key) => treeOf(key, false));
}
