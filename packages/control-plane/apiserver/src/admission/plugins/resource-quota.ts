import { formatResources, StatusError, statusErrors } from '@trireme/api-machinery';
import type { Time } from '@trireme/ports';
import {
  type CountedWrite,
  chargeQuota,
  countsObject,
  type LimitedResource,
  measureUsage,
  meterOf,
  quotaProblem,
  type RelatedObjects,
  type UncoveredUse,
  uncoveredUse,
} from '@trireme/rules/quota';
import type { ApiObject } from '@trireme/schema';
import {
  deviceclasses,
  persistentvolumeclaims,
  pods,
  resourceclaims,
  resourcequotas,
  services,
} from '@trireme/schema/resources';
import type { Pod, ResourceQuota } from '@trireme/schema/types/core/v1';
import type { DeviceClass } from '@trireme/schema/types/resource/v1';
import { objectKey } from '../../store/keys.ts';
import type { ObjectStore } from '../../store/object-store.ts';
import type { AdmissionPlugin, AdmissionRequest, ObjectRequest } from '../admission.ts';

/** Resources whose updates can change the usage, with the subresources that can. */
const countedUpdates: ReadonlyMap<string, readonly string[]> = new Map([
  [pods.resource, ['', 'resize']],
  [services.resource, ['']],
  [persistentvolumeclaims.resource, ['', 'status']],
  [resourceclaims.resource, ['']],
]);

/**
 * Refuses writes that exceed a ResourceQuota of their namespace. The transaction that stores an object also counts it, so
 * concurrent writes cannot exceed a quota together.
 */
export function resourceQuota(
  store: ObjectStore,
  time: Pick<Time, 'now'>,
  limited: readonly LimitedResource[] = [],
): AdmissionPlugin {
  return {
    name: 'ResourceQuota',
    handles: (request) => isQuotaStatus(request) || canUseMore(request),
    async mutate(request) {
      return isQuotaStatus(request) ? await withExactUsage(store, time.now(), request) : request.object;
    },
    async validate(request, writes) {
      const { kind, namespace, name, object, old, subresource } = request;
      const stored = store.feed.cache(resourcequotas).list(objectKey(resourcequotas, namespace, ''));
      const meter = stored.length > 0 || limited.length > 0 ? meterOf(kind.ref) : undefined;
      if (!meter || !object || !canUseMore(request)) return;
      const write: CountedWrite = {
        meter,
        object,
        old,
        isStatus: subresource === 'status',
        nowMs: time.now(),
        related: relatedIn(store, namespace),
      };
      const quotas = stored.filter((one) => countsObject(one.object as ResourceQuota, meter, object));
      for (const one of quotas) {
        const problem = quotaProblem(one.object as ResourceQuota, write);
        if (problem !== undefined) throw statusErrors.forbidden(kind.ref, name, problem);
      }
      const all = stored.map((one) => one.object as ResourceQuota);
      const uncovered = uncoveredUse(limited, kind.ref, all, write);
      if (uncovered) throw refusalOf(request, uncovered);
      for (const one of quotas) {
        const quota = one.object as ResourceQuota;
        const charge = chargeQuota(quota, write);
        if (charge.type === 'exceeded') throw statusErrors.forbidden(kind.ref, name, charge.message);
        if (charge.type === 'unchanged') continue;
        const status = { ...quota.status, used: formatResources(charge.used) };
        writes.replace(one, { ...quota, status } as ApiObject);
      }
    },
  };
}

function relatedIn(store: ObjectStore, namespace: string): RelatedObjects {
  return {
    deviceClasses: () =>
      store.feed
        .cache(deviceclasses)
        .list(objectKey(deviceclasses, undefined, ''))
        .map(({ object }) => object as DeviceClass),
    pod: (name) => store.cached(pods, namespace, name)?.object as Pod | undefined,
  };
}

function refusalOf({ kind, name }: AdmissionRequest, { code, message }: UncoveredUse): StatusError {
  if (code === 403) return statusErrors.forbidden(kind.ref, name, message);
  return new StatusError({ apiVersion: 'v1', kind: 'Status', metadata: {}, status: 'Failure', message, code });
}

function canUseMore({ operation, kind, subresource, namespace, object, old }: AdmissionRequest): boolean {
  if (namespace === '' || !kind.ref.namespaced) return false;
  if (operation === 'CREATE') return subresource === '';
  if (operation !== 'UPDATE' || !countedUpdates.get(kind.ref.resource)?.includes(subresource)) return false;
  if (kind.ref.resource !== pods.resource || subresource !== '') return true;
  // The only change by which a pod can move to another quota.
  return hasDeadline(object as Pod) !== hasDeadline(old as Pod);
}

function hasDeadline({ spec }: Pod): boolean {
  return spec.activeDeadlineSeconds !== undefined;
}

function isQuotaStatus({ operation, kind, subresource }: AdmissionRequest): boolean {
  return operation === 'UPDATE' && kind.ref.resource === resourcequotas.resource && subresource === 'status';
}

/**
 * Replaces the usage that a controller counted by the usage of this moment. A controller reads each resource from its own watch,
 * so it can miss objects that the quota counts already; then more objects than allowed could be created.
 */
async function withExactUsage(store: ObjectStore, nowMs: number, { object, old }: ObjectRequest): Promise<ApiObject> {
  const quota = object as ResourceQuota;
  const { namespace = '', resourceVersion } = old?.metadata ?? {};
  // All caches are at least as new as the quota, and later writes that it counts make this update start again.
  await store.feed.whenAt(Number(resourceVersion));
  const list = (ref: { readonly group: string; readonly resource: string }): readonly ApiObject[] =>
    store.feed
      .cache(ref)
      .list(objectKey(ref, namespace, ''))
      .map((stored) => stored.object);
  const { hard } = quota.status ?? {};
  const used = formatResources(
    measureUsage(
      { ...(old as ResourceQuota), spec: { ...(old as ResourceQuota).spec, hard } },
      list,
      nowMs,
      relatedIn(store, namespace),
    ),
  );
  return { ...quota, status: { ...quota.status, ...(hard && { used }) } } as ApiObject;
}
