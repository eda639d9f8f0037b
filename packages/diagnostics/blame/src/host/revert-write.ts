import { isStatus } from '@trireme/api-machinery';
import { CodedError, isJsonObject, type JsonObject } from '@trireme/base';
import { type ApiClient, createApiClient, objectPath } from '@trireme/client';
import {
  checkRepair,
  type PastDeps,
  performUndelete,
  prepareUndelete,
  resourceOf,
  returnFields,
  transportAt,
} from '@trireme/history-client/host';
import type { Change } from '@trireme/history-client/wire';
import type { ApiObject } from '@trireme/schema';
import { reverted } from '../reverted.ts';

type Write = Omit<Change, 'before' | 'after'>;

const fieldManager = 'trireme-blame';
const maxAttempts = 5;

export const targetOf = ({ name, namespace }: Write) => ({ name, namespace: namespace || undefined });

/** Undoes one write, and keeps later ones: it deletes a created object, undeletes a deleted one, or sets changed fields back. */
export async function revertWrite(deps: PastDeps, write: Write): Promise<void> {
  const [ref, target] = [resourceOf(write), targetOf(write)];
  const { transport, time } = deps;
  const client = createApiClient(transport, { time, userAgent: fieldManager });
  if (write.type === 'created')
    return void (await client.resource(ref).delete(target, { uid: write.uid, propagationPolicy: 'Background' }));
  if (write.type === 'deleted') {
    const results = await performUndelete(deps, await prepareUndelete(deps, { ref, ...target }));
    const failed = results.find(({ problem }) => problem);
    if (failed) throw new CodedError('not-reverted', `undelete ${failed.label}: ${failed.problem}`);
    return;
  }
  // The list of changes masks the values of Secrets.
  const at = (atRevision: number) =>
    createApiClient(transportAt(transport, { atRevision }), { time }).resource(ref).get(target);
  const [before, after] = [await at(write.revision - 1), await at(write.revision)];
  await setBack(client, write, [before, after], (current, next) => checkRepair(transport, current, next));
  await returnFields(transport, objectPath(ref, target), before);
}

/** As `revertWrite`, in a copy, which has neither a history nor the values of Secrets. `change` has its objects. */
export async function revertInCopy(client: ApiClient, change: Change): Promise<void> {
  const ref = resourceOf(change);
  const [before, after] = [change.before, change.after].map((object) =>
    change.resource === 'secrets' && isJsonObject(object?.data)
      ? { ...object, data: Object.fromEntries(Object.keys(object.data).map((key) => [key, 'eA=='])) }
      : object,
  ) as (ApiObject | undefined)[];
  if (!before) return void (await client.resource(ref).delete(targetOf(change), { propagationPolicy: 'Background' }));
  if (after) return await setBack(client, change, [before, after]);
  const { name, namespace, labels, annotations } = before.metadata;
  await client.resource(ref).create({ ...before, metadata: { name, namespace, labels, annotations } });
}

async function setBack(
  client: ApiClient,
  write: Write,
  [before, after]: readonly object[],
  check?: (current: ApiObject, next: ApiObject) => Promise<void>,
): Promise<void> {
  const resource = client.resource(resourceOf(write));
  for (let attempt = 1; ; attempt++) {
    const current = await resource.get(targetOf(write));
    if (current.metadata.uid !== write.uid)
      throw new CodedError(
        'not-reverted',
        `revert the write to ${write.name}: the object has been deleted and created again since`,
      );
    const object = reverted(
      before as JsonObject,
      after as JsonObject,
      current as unknown as JsonObject,
    ) as unknown as ApiObject;
    await check?.(current, object);
    try {
      return void (await resource.update(object, { fieldManager }));
    } catch (error) {
      if (!isStatus(error, 'Conflict') || attempt === maxAttempts) throw error;
    }
  }
}
