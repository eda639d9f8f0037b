import { statusErrors, withAnnotations } from '@trireme/api-machinery';
import type { ApiObject } from '@trireme/schema';
import { limitranges, persistentvolumeclaims, pods } from '@trireme/schema/resources';
import type { Container, LimitRange, LimitRangeItem, PersistentVolumeClaim, Pod } from '@trireme/schema/types/core/v1';
import { objectKey } from '../../../store/keys.ts';
import type { ObjectStore } from '../../../store/object-store.ts';
import type { AdmissionPlugin, AdmissionRequest } from '../../admission.ts';
import { writesOf } from '../../admission.ts';
import { claimProblems, podProblems } from './limit-problems.ts';

const annotation = 'kubernetes.io/limit-ranger';

const createsPod = writesOf(pods, 'CREATE');
const writesClaim = writesOf(persistentvolumeclaims, 'CREATE', 'UPDATE');

/** Gives containers the default requests and limits of their namespace, and holds pods and claims to its limits. */
export function limitRanger(store: ObjectStore): AdmissionPlugin {
  const rangesOf = (namespace: string): readonly (readonly LimitRangeItem[])[] =>
    store.feed
      .cache(limitranges)
      .list(objectKey(limitranges, namespace, ''))
      .map(({ object }) => (object as LimitRange).spec?.limits ?? []);
  return {
    name: 'LimitRanger',
    handles: (request) =>
      (createsPod(request) || resizesPod(request) || writesClaim(request)) && !request.old?.metadata.deletionTimestamp,
    async mutate(request) {
      if (!createsPod(request)) return request.object;
      return rangesOf(request.namespace).reduce(withDefaultResources, request.object as Pod) as ApiObject;
    },
    async validate(request) {
      const { kind, namespace, name, object } = request;
      for (const limits of rangesOf(namespace)) {
        const problems = writesClaim(request)
          ? claimProblems(limits, object as PersistentVolumeClaim)
          : podProblems(limits, object as Pod);
        const texts = [...new Set(problems)];
        const text = texts.length > 1 ? `[${texts.join(', ')}]` : texts[0];
        if (text !== undefined) throw statusErrors.forbidden(kind.ref, name, text);
      }
    },
  };
}

function resizesPod({ operation, kind, subresource }: AdmissionRequest): boolean {
  return operation === 'UPDATE' && subresource === 'resize' && kind.ref.resource === pods.resource;
}

/** Fills the requests and limits that containers leave out, and names them in an annotation. */
function withDefaultResources(pod: Pod, limits: readonly LimitRangeItem[]): Pod {
  const ofContainers = limits.filter(({ type }) => type === 'Container');
  const defaults = {
    requests: Object.assign({}, ...ofContainers.map(({ defaultRequest }) => defaultRequest)),
    limits: Object.assign({}, ...ofContainers.map((item) => item.default)),
  };
  const notes: string[] = [];
  const fill =
    (title: string) =>
    (container: Container): Container => {
      const resources = { ...container.resources };
      for (const side of ['requests', 'limits'] as const) {
        const absent = Object.keys(defaults[side]).filter((name) => resources[side]?.[name] === undefined);
        if (absent.length === 0) continue;
        notes.push(
          `${absent.sort().join(', ')} ${side === 'requests' ? 'request' : 'limit'} for ${title} ${container.name}`,
        );
        resources[side] = { ...defaults[side], ...resources[side] };
      }
      return { ...container, resources };
    };
  const containers = pod.spec.containers.map(fill('container'));
  const initContainers = pod.spec.initContainers?.map(fill('init container'));
  if (notes.length === 0) return pod;
  const spec = { ...pod.spec, containers, ...(initContainers && { initContainers }) };
  return withAnnotations({ ...pod, spec }, { [annotation]: `LimitRanger plugin set: ${notes.join('; ')}` });
}
