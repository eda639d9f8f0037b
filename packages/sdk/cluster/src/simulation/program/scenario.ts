import { isConditionTrue, isStatus, StatusError } from '@trireme/api-machinery';
import { CodedError, hasCode, messageOf } from '@trireme/base';
import type { ApiClient } from '@trireme/client';
import { sleep, type Time } from '@trireme/ports';
import type { ApiObject } from '@trireme/schema';
import { customresourcedefinitions } from '@trireme/schema/resources';
import { applyObject, placeOf } from '../../apply-manifest.ts';
import { describeObject } from '../describe-change.ts';

/** What users do at one moment. The cluster comes to rest after each step. */
export interface ScenarioStep {
  readonly action: 'apply' | 'delete';
  readonly name: string;
  readonly objects: readonly ApiObject[];
}

interface Deps {
  readonly client: ApiClient;
  readonly time: Time;
}

const retryMs = 200;
const patienceMs = 30_000;

/** The last step of each scenario. Namespaces and definitions stay, because their deletion would remove what the operator has left. */
export function cleanupOf(steps: readonly ScenarioStep[]): ScenarioStep {
  const applied = steps.flatMap(({ action, objects }) => (action === 'apply' ? objects : []));
  const objects = applied.filter(({ kind }) => kind !== 'Namespace' && kind !== customresourcedefinitions.kind);
  return { action: 'delete', name: "the scenario's objects", objects: objects.toReversed() };
}

/** Rejects with 'bad-manifest' if the API refuses an object. */
export async function performStep({ client, time }: Deps, { action, name, objects }: ScenarioStep): Promise<void> {
  for (const object of objects) {
    const deadlineMs = time.monotonic() + patienceMs;
    for (;;) {
      try {
        await (action === 'apply' ? apply({ client, time }, object) : remove(client, object));
        break;
      } catch (error) {
        // A webhook of the operator is away while the operator restarts.
        const isTemporary = error instanceof StatusError && (error.status.code ?? 0) >= 500;
        const what = `${action} ${describeObject(object)} of ${name}: ${messageOf(error)}`;
        const hint = hasCode(error, 'unknown-kind') ? ' Its CustomResourceDefinition must be applied before it.' : '';
        if (!isTemporary || time.monotonic() > deadlineMs)
          throw new CodedError('bad-manifest', what + hint, { cause: error });
        await sleep(time, retryMs);
      }
    }
  }
}

async function apply({ client, time }: Deps, object: ApiObject): Promise<void> {
  await applyObject(client, object, { fieldManager: 'scenario' });
  if (object.kind !== customresourcedefinitions.kind) return;
  const definitions = client.resource(customresourcedefinitions);
  for (let waitedMs = 0; waitedMs < patienceMs; waitedMs += 20) {
    if (isConditionTrue((await definitions.get(object.metadata)).status?.conditions, 'Established')) return;
    await sleep(time, 20);
  }
  throw new Error('the definition was not established. Check that its names are free');
}

async function remove(client: ApiClient, object: ApiObject): Promise<void> {
  const { ref, target } = await placeOf(client, object);
  try {
    await client.resource(ref).delete(target, { propagationPolicy: 'Background' });
  } catch (error) {
    if (!isStatus(error, 'NotFound')) throw error;
  }
}
