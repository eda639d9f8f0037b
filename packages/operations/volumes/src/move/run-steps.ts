import { isStatus } from '@trireme/api-machinery';
import { hasCode, messageOf } from '@trireme/base';
import { type ApiClient, requestJson } from '@trireme/client';
import { type HttpTransport, type Random, sleep, type Time } from '@trireme/ports';
import { replicaHealth } from '@trireme/rules/volumes';
import { nodes, persistentvolumes } from '@trireme/schema/resources';
import { listOf, refusal } from '../read-claims.ts';
import { askNode, copyFiles } from './copy-files.ts';
import type { Site } from './move-record.ts';
import { type Action, fieldManager, type Step } from './step.ts';

export interface MoveDeps {
  readonly client: ApiClient;
  readonly transport: HttpTransport;
  readonly time: Time;
  readonly random: Random;
  /** How long a stage may wait or fail. A running copy has no limit. */
  readonly timeoutMs: number;
  stage<T>(title: string, work: (note: (text: string) => void) => Promise<T>): Promise<T>;
}

const pollMs = 250;

/** Performs steps until `next` has none. Tries again after any error but a refusal. */
export async function runSteps(deps: MoveDeps, next: () => Promise<Step | undefined>): Promise<void> {
  for (let step = await next(); step; ) {
    const { title, patienceMs = deps.timeoutMs }: Step = step;
    const timeoutMs = Math.min(patienceMs, deps.timeoutMs);
    step = await deps.stage(title, (note) => runStage({ ...deps, timeoutMs }, title, next, note));
  }
}

/** Resolves to the first step of the next stage. */
async function runStage(
  deps: MoveDeps,
  title: string,
  next: () => Promise<Step | undefined>,
  note: (text: string) => void,
) {
  const { time, timeoutMs } = deps;
  let dueMs: number | undefined;
  let endMs: number | undefined;
  let obstacle: string | undefined;
  for (let round = 0; ; round++) {
    try {
      const step = await next();
      if (obstacle) note('');
      if (step?.title !== title) return step;
      obstacle = step.waitsFor && `waiting for ${step.waitsFor}`;
      dueMs = step.afterMs ? (dueMs ?? time.monotonic() + step.afterMs) : undefined;
      if (dueMs === undefined || time.monotonic() >= dueMs)
        for (const action of step.actions) await perform(deps, action, note);
    } catch (error) {
      if (hasCode(error, 'refused') || isStatus(error, 'Invalid')) throw error;
      [obstacle, dueMs] = [messageOf(error), undefined];
    }
    endMs ??= time.monotonic() + timeoutMs;
    if (obstacle && time.monotonic() > endMs) throw refusal(`${title}: the time is up: ${obstacle}`);
    if (obstacle) note(obstacle);
    await sleep(time, Math.min(round * 50, round < 40 ? pollMs : 4 * pollMs));
  }
}

export async function perform(
  deps: MoveDeps,
  action: Action,
  note: (text: string) => void = () => {},
): Promise<unknown> {
  const { client, transport } = deps;
  if (action.type === 'copy') return copyFiles({ ...deps, note }, action.from, action.to, action.isLast);
  if (action.type === 'check') return requireData(deps, action.site);
  if ('site' in action) {
    const { node, volume } = action.site;
    if (action.type !== 'remove') return askNode(transport, action.site, action.type);
    const path = `/api/v1/nodes/${node}/proxy/removeVolume/${volume}`;
    return requestJson(transport, { what: `delete the directory on ${node}`, method: 'POST', path });
  }
  const objects = client.resource(action.ref);
  const { namespace, name, uid } = action.object.metadata;
  const ignore = (reason: 'NotFound' | 'AlreadyExists') => (error: unknown) =>
    isStatus(error, reason) || Promise.reject(error);
  switch (action.type) {
    case 'create':
      return objects.create(action.object, { fieldManager }).catch(ignore('AlreadyExists'));
    case 'update':
      return objects.update(action.object);
    case 'delete':
      return objects.delete({ namespace, name }, { uid }).catch(ignore('NotFound'));
    case 'patch': {
      const body = { metadata: { uid, ...action.metadata } };
      return objects.patch({ namespace, name }, { type: 'merge', body }).catch(ignore('NotFound'));
    }
  }
}

/** Throws unless the volume has its data, so that the other volume of the move may be given up. */
export async function requireData({ client, transport }: MoveDeps, site: Site): Promise<void> {
  if (!site.isReplicated) return askNode(transport, site, 'check');
  const volume = await client.resource(persistentvolumes).get({ name: site.volume });
  if (!replicaHealth(volume, await listOf(client, nodes))?.goodCopies)
    throw refusal(`the volume ${site.volume} has no good copy, so the other data stays. See ./trireme status`);
}
