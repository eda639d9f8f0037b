import { formatResources, objectKey, semanticEqual, splitObjectKey } from '@trireme/api-machinery';
import { measureUsage, meterOf } from '@trireme/rules/quota';
import { type ApiObject, apiVersionOf, type ResourceRef } from '@trireme/schema';
import { deviceclasses, pods, resourcequotas } from '@trireme/schema/resources';
import { updateStatusAction } from '../actions.ts';
import { type Controller, nothing, type Plan, type View, type Watch, watchSelf } from '../controller.ts';

/** Pods that outlive their grace period stop counting without any change. */
const recountMs = 5 * 60_000;
/**
 * The API server does not count objects whose creation began before the quota's first count. After this delay they are
 * stored, and a recount finds them.
 */
const settleMs = 5000;

/**
 * Counts what a namespace uses of its quotas. The API server counts new objects itself; this controller makes the first count of
 * a quota, and gives back what deleted objects and ended pods used.
 */
export function createResourceQuotaController(): Controller {
  return {
    name: 'resourcequota',
    reads: [resourcequotas],
    watches: [watchSelf(resourcequotas)],
    watchServed: watchUsage,
    reconcile: reconcileQuota,
  };
}

function watchUsage(ref: ResourceRef<ApiObject>): Watch {
  const meter = ref.namespaced ? meterOf(ref) : undefined;
  return {
    ref,
    keys(object, view, old) {
      const { namespace } = object.metadata;
      const quotas = meter && namespace ? view.list(resourcequotas, namespace) : [];
      if (!meter || quotas.length === 0) return [];
      // The API server has counted new objects. Quotas are reported again when the server's resources change: a new custom
      // resource may have lost objects before this controller watched it.
      if (!old && view.get(ref, object.metadata.name ?? '', namespace)) {
        return ref.kind === resourcequotas.kind ? [objectKey(object)] : [];
      }
      // Time alone changes no usage here, so both objects are measured at the same time.
      if (old && semanticEqual(formatResources(meter.usageOf(object, 0)), formatResources(meter.usageOf(old, 0))))
        return [];
      const counting = quotas.filter(({ spec }) => Object.keys(spec.hard ?? {}).some(meter.measures));
      return counting.map(objectKey);
    },
  };
}

function reconcileQuota(key: string, view: View, nowMs: number): Plan {
  const { namespace, name } = splitObjectKey(key);
  const quota = view.get(resourcequotas, name, namespace);
  if (!quota) return nothing;
  const isServed = (ref: ResourceRef<ApiObject>): boolean =>
    view.served.some((one) => apiVersionOf(one) === apiVersionOf(ref) && one.resource === ref.resource);
  const counted = measureUsage(
    quota,
    ({ group, resource }) => {
      const ref = view.served.find((one) => one.group === group && one.resource === resource);
      return ref && view.list(ref, namespace);
    },
    nowMs,
    {
      deviceClasses: () => (isServed(deviceclasses) ? view.list(deviceclasses) : []),
      pod: (podName) => (isServed(pods) ? view.get(pods, podName, namespace) : undefined),
    },
  );
  const hard = quota.spec.hard ?? {};
  const before = Object.entries(quota.status?.used ?? {}).filter(([resource]) => resource in hard);
  const status = { hard, used: { ...Object.fromEntries(before), ...formatResources(counted) } };
  const actions = semanticEqual(status, quota.status) ? [] : [updateStatusAction(resourcequotas, { ...quota, status })];
  return { actions, requeueAfterMs: actions.length > 0 ? settleMs : recountMs };
}
