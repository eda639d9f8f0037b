import { isStatus, StatusError } from '@trireme/api-machinery';
import { type JsonObject, messageOf } from '@trireme/base';
import { type ApiClient, createApiClient } from '@trireme/client';
import { sleep } from '@trireme/ports';
import type { ApiObject, ResourceRef } from '@trireme/schema';
import { pods, serviceaccounts } from '@trireme/schema/resources';
import type { Pod, Service } from '@trireme/schema/types/core/v1';
import { kindOf, type UndeletePlan, type UndeleteStep } from '../undelete/plan.ts';
import { isDefaultAccount } from '../undelete/plan-undelete.ts';
import { withoutTaken } from '../undelete/revive.ts';
import type { PastDeps } from './read-past.ts';

export interface StepResult {
  readonly label: string;
  /** Why the object was not created, or is not complete. */
  readonly problem?: string;
  /** How the object differs from the plan. */
  readonly notes: readonly string[];
}

const fieldManager = 'trireme-undelete';
const volumes: ResourceRef<ApiObject> = {
  group: '',
  version: 'v1',
  resource: 'persistentvolumes',
  kind: 'PersistentVolume',
  namespaced: false,
};
const [maxAttempts, retryMs] = [40, 250];

/** Creates the objects of a plan. A step that fails does not stop the others, and a new plan has only the missing objects. */
export async function performUndelete(
  { transport, time }: PastDeps,
  plan: UndeletePlan,
): Promise<readonly StepResult[]> {
  const client = createApiClient(transport, { time, userAgent: fieldManager });
  const outcomes = plan.steps.map((step) => ({
    step,
    notes: [] as string[],
    problem: undefined as string | undefined,
  }));
  const uids = new Map<string, string | undefined>(plan.steps.map(({ formerUid }) => [formerUid, undefined]));
  let attemptsLeft = maxAttempts;
  for (const outcome of outcomes) {
    const { step, notes } = outcome;
    while (!uids.get(step.formerUid) && !outcome.problem) {
      const mayLackAccount = await lacksAccount(client, step);
      try {
        uids.set(step.formerUid, (await create(client, step, step.object, notes)).metadata.uid ?? step.formerUid);
      } catch (error) {
        // A new kind is served, and a new namespace has its ServiceAccount, a moment after they are created.
        const isEarly = isStatus(error, 'NotFound') || (mayLackAccount && isStatus(error, 'Forbidden'));
        if (isEarly && attemptsLeft-- > 0) await sleep(time, retryMs);
        else outcome.problem = messageOf(error);
      }
    }
  }
  for (const outcome of outcomes.filter(({ problem }) => !problem)) {
    await connect(client, outcome.step, uids).catch((error: unknown) => {
      outcome.problem = `created, but without its owners, field managers or volume: ${messageOf(error)}`;
    });
  }
  return outcomes.map(({ step, notes, problem }) => ({ label: step.label, notes, ...(problem && { problem }) }));
}

/** True for a pod whose ServiceAccount cannot be read. */
async function lacksAccount(client: ApiClient, { ref, object }: UndeleteStep): Promise<boolean> {
  if (ref.group !== pods.group || ref.resource !== pods.resource) return false;
  const { metadata, spec } = object as Pod;
  const account = { namespace: metadata.namespace, name: spec.serviceAccountName || 'default' };
  return !(await client
    .resource(serviceaccounts)
    .get(account)
    .catch(() => undefined));
}

async function create(client: ApiClient, step: UndeleteStep, object: ApiObject, notes: string[]): Promise<ApiObject> {
  const resource = client.resource(step.ref);
  try {
    return await resource.create(object, { fieldManager });
  } catch (error) {
    if (isStatus(error, 'AlreadyExists') && isDefaultAccount(object))
      return await resource.patch(
        targetOf(step),
        { type: 'merge', body: object as unknown as JsonObject },
        { fieldManager },
      );
    if (!(error instanceof StatusError) || kindOf(object) !== 'Service') throw error;
    const fields = (error.status.details?.causes ?? []).map(({ field = '' }) => field);
    const { object: other, taken } = withoutTaken(object as Service, fields);
    if (taken.length === 0) throw error;
    notes.push(...taken.map((address) => `${address} is taken, so it has another one`));
    return await create(client, step, other, notes);
  }
}

/** Sets the references that need the new uids. `uids`: by former uid; undefined for an object that was not created. */
async function connect(
  client: ApiClient,
  step: UndeleteStep,
  uids: ReadonlyMap<string, string | undefined>,
): Promise<void> {
  const { volume, managedFields, owners, formerUid } = step;
  if (volume) {
    const spec = { claimRef: { uid: uids.get(formerUid), resourceVersion: null } };
    const body = { metadata: { resourceVersion: volume.resourceVersion }, spec } as JsonObject;
    await client.resource(volumes).patch(volume, { type: 'merge', body }, { fieldManager });
  }
  const ownerReferences = owners
    .map((owner) => ({ ...owner, uid: uids.has(owner.uid) ? uids.get(owner.uid) : owner.uid }))
    .filter(({ uid }) => uid);
  const patch = (metadata: object) =>
    client
      .resource(step.ref)
      .patch(targetOf(step), { type: 'merge', body: { metadata } as JsonObject }, { fieldManager });
  if (ownerReferences.length > 0) await patch({ ownerReferences });
  if (managedFields?.length) await patch({ managedFields });
}

function targetOf({ object: { metadata } }: UndeleteStep) {
  return { namespace: metadata.namespace, name: metadata.name ?? '' };
}
