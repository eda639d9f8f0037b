import { parseTime, statusErrors } from '@trireme/api-machinery';
import { getOwn, messageOf } from '@trireme/base';
import { componentStatusKind } from '@trireme/kinds';
import type { Kv, Time } from '@trireme/ports';
import type { ApiObject } from '@trireme/schema';
import { leases } from '@trireme/schema/resources';
import type { Lease } from '@trireme/schema/types/coordination/v1';
import type { ComponentStatus } from '@trireme/schema/types/core/v1';
import { headersFor } from '../request/respond.ts';
import type { ServerCore } from '../server-core.ts';
import type { ObjectStore } from '../store/object-store.ts';
import { encodeForStore, StoredObject } from '../store/stored-object.ts';
import type { Endpoint } from './endpoint.ts';
import { kindEndpoints } from './kind-endpoints.ts';
import { noteDeprecation } from './note-deprecation.ts';
import { rendererOf, respondStored } from './served.ts';

/** A check returns the reason why its component is unhealthy. */
type Check = () => Promise<string | undefined>;

/** Serves the health of the control plane's parts. */
export function componentStatusEndpoints(core: ServerCore): readonly Endpoint[] {
  const checks: Readonly<Record<string, Check>> = {
    'controller-manager': async () => leaseProblem(core, 'kube-controller-manager'),
    'etcd-0': () => storeProblem(core.kv),
    scheduler: async () => leaseProblem(core, 'kube-scheduler'),
  };
  const statusOf = async (name: string, check: Check): Promise<StoredObject> => {
    const problem = await check();
    const result = problem === undefined ? { status: 'True', message: 'ok' } : { status: 'False', error: problem };
    const object: ComponentStatus = {
      apiVersion: 'v1',
      kind: 'ComponentStatus',
      metadata: { name },
      conditions: [{ type: 'Healthy', ...result }],
    };
    return new StoredObject(name, 0, encodeForStore(object as ApiObject));
  };
  return kindEndpoints(core, componentStatusKind).map((endpoint) => ({
    ...endpoint,
    async handle(context) {
      const { verb, name } = context.info;
      if (verb !== 'get' && verb !== 'list') throw statusErrors.methodNotSupported(componentStatusKind.ref, verb);
      noteDeprecation(core.metrics, componentStatusKind, context);
      if (verb === 'get') {
        const check = getOwn(checks, name);
        if (!check) throw statusErrors.notFound(componentStatusKind.ref, name);
        return respondStored(core, componentStatusKind, context, 200, await statusOf(name, check));
      }
      const items = await Promise.all(Object.entries(checks).map(([each, check]) => statusOf(each, check)));
      const headers = headersFor({ output: context.output, warnings: context.warnings });
      return { status: 200, headers, body: rendererOf(core, componentStatusKind, context).list(items, {}) };
    },
  }));
}

async function storeProblem(kv: Kv): Promise<string | undefined> {
  try {
    const { leaderId } = await kv.status();
    return leaderId === 0n ? 'the store has no leader' : undefined;
  } catch (error) {
    return messageOf(error);
  }
}

/** The component is healthy while a process holds its Lease. */
function leaseProblem(
  { store, time }: { readonly store: ObjectStore; readonly time: Time },
  name: string,
): string | undefined {
  const lease = store.cached(leases, 'kube-system', name)?.object as Lease | undefined;
  const { holderIdentity, renewTime, leaseDurationSeconds = 0 } = lease?.spec ?? {};
  const endMs = (parseTime(renewTime) ?? 0) + leaseDurationSeconds * 1000;
  return holderIdentity && endMs >= time.now() ? undefined : `no process holds Lease kube-system/${name}`;
}
