import { isStatus, StatusError } from '@trireme/api-machinery';
import { type JsonObject, messageOf } from '@trireme/base';
import { type ApiClient, createApiClient } from '@trireme/client';
import { sleep, type Time } from '@trireme/ports';
import type { ApiObject, ResourceRef } from '@trireme/schema';
import { pods, serviceaccounts } from '@trireme/schema/resources';
import type { Pod, Service } from '@trireme/schema/types/core/v1';
import { kindOf, type UndeletePlan, type UndeleteStep } from '../undelete/plan.ts';
import { comesLast, isDefaultAccount } from '../undelete/plan-undelete.ts';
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
  // A webhook that returns would also refuse the patches that complete the other objects.
  for (const group of Map.groupBy(outcomes, ({ step }) => comesLast(step.object)).values())
    await performSteps({ client, time }, group, uids);
  return outcomes.map(({ step, notes, problem }) => ({ label: step.label, notes, ...(problem && { problem }) }));
}

async function performSteps(
  { client, time }: { readonly client: ApiClient; readonly time: Time },
  outcomes: readonly { readonly step: UndeleteStep; readonly notes: string[]; problem: string | undefined }[],
  uids: Map<string, string | undefined>,
): Promise<void> {
  let attemptsLeft = maxAttempts;
  for (const outcome of outcomes) {
    const { step, notes } = outcome;
    while (!uids.get(step.formerUid) && !outcome.problem) {
      const mayLackAccount = await lacksAccount(client, step);
      try {
        const created = await create(client, step, step.object, notes);
        uids.set(step.formerUid, created.metadata.uid ?? step.formerUid);
        notes.push(...(await restoreStatus(client, step, created)));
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
  if (step.isReplacement)
    return await resource.update(
      { ...object, metadata: { ...object.metadata, uid: step.formerUid } },
      { fieldManager },
    );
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

/** Returns a note if the status did not return. A status that the controller has written in the meantime stays. */
async function restoreStatus(client: ApiClient, step: UndeleteStep, created: ApiObject): Promise<readonly string[]> {
  if (!step.status || Object.keys(step.status).length === 0) return [];
  const body = { metadata: { resourceVersion: created.metadata.resourceVersion }, status: step.status } as JsonObject;
  try {
    await client
      .resource(step.ref)
      .patch(targetOf(step), { type: 'merge', body }, { fieldManager, subresource: 'status' });
    return [];
  } catch (error) {
    // A kind without the subresource has got its status with the object.
    if (isStatus(error, 'NotFound')) return [];
    return [
      `its status did not return: ${isStatus(error, 'Conflict') ? 'its controller wrote first' : messageOf(error)}`,
    ];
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
