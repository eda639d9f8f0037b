import { statusErrors } from '@trireme/api-machinery';
import { silentLogger, sleep } from '@trireme/ports';
import { events } from '@trireme/schema/resources';
import type { Pod } from '@trireme/schema/types/core/v1';
import { createSeededRandom, createVirtualTime } from '@trireme/testkit';
import { describe, expect, it } from 'vitest';
import { createEventRecorder } from './event-recorder.ts';
import { errorOfTransport } from './response-status.ts';
import { createFakeApi } from './testing/index.ts';

const pod: Pod = {
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name: 'web', namespace: 'ns', uid: 'u1', resourceVersion: '5' },
  spec: { containers: [] },
};

function setup(writers = 1) {
  const time = createVirtualTime();
  const random = createSeededRandom(3);
  const api = createFakeApi({ time, random });
  const recorder = createEventRecorder(
    { client: api, time, random, logger: silentLogger },
    { component: 'kubelet', host: 'node-1', writers },
  );
  const all = async () => (await api.resource(events).list()).items;
  return { time, api, recorder, all };
}

describe('event recorder', () => {
  it('can write about different objects in parallel, and still counts repetitions', async () => {
    const { time, api, recorder, all } = setup(3);
    api.intercept = ({ verb }) => (verb === 'list' ? undefined : sleep(time, 100));
    for (const name of 'aabc') recorder.event({ kind: 'Pod', namespace: 'ns', name }, 'Normal', 'Scheduled', 'done');
    await time.advance(250);
    expect((await all()).map(({ count }) => count)).toEqual([2, 1, 1]);
  });

  it('writes all fields of a core/v1 Event', async () => {
    const { recorder, all } = setup();
    recorder.event(pod, 'Normal', 'Pulled', 'Container image "a" already present on machine');
    await recorder.flush();
    const [event] = await all();
    expect(event).toMatchObject({
      involvedObject: { kind: 'Pod', namespace: 'ns', name: 'web', uid: 'u1', apiVersion: 'v1', resourceVersion: '5' },
      type: 'Normal',
      reason: 'Pulled',
      count: 1,
      firstTimestamp: '2026-01-01T00:00:00Z',
      lastTimestamp: '2026-01-01T00:00:00Z',
      source: { component: 'kubelet', host: 'node-1' },
      reportingComponent: 'kubelet',
      reportingInstance: 'node-1',
    });
    expect(event?.metadata.name).toMatch(/^web\.[0-9a-f]{16}$/);
    expect(event?.metadata.namespace).toBe('ns');
  });

  it('gives events of the same moment ascending names, by which kubectl sorts them', async () => {
    const { recorder, all } = setup();
    const reasons = ['Scheduled', 'Pulling', 'Pulled', 'Created', 'Started'];
    for (const reason of reasons) recorder.event(pod, 'Normal', reason, reason);
    await recorder.flush();
    const byName = (await all()).toSorted((a, b) => ((a.metadata.name ?? '') < (b.metadata.name ?? '') ? -1 : 1));
    expect(byName.map(({ reason }) => reason)).toEqual(reasons);
  });

  it('counts repeated events, and creates a new one after the old one has expired', async () => {
    const { time, api, recorder, all } = setup();
    for (let i = 0; i < 3; i++) {
      recorder.event(pod, 'Warning', 'BackOff', 'restarting');
      await time.advance(10_000);
    }
    expect(await all()).toMatchObject([{ count: 3, lastTimestamp: '2026-01-01T00:00:20Z' }]);
    const [old] = await all();
    await api.resource(events).delete({ name: old?.metadata.name ?? '', namespace: 'ns' });
    recorder.event(pod, 'Warning', 'BackOff', 'restarting');
    await recorder.flush();
    expect(await all()).toMatchObject([{ count: 1, firstTimestamp: '2026-01-01T00:00:30Z' }]);
  });

  it('combines many events that differ only in their message', async () => {
    const { recorder, all } = setup();
    for (let i = 0; i < 12; i++) recorder.event(pod, 'Warning', 'Failed', `attempt ${i}`);
    await recorder.flush();
    const found = await all();
    expect(found).toHaveLength(10);
    expect(found[9]).toMatchObject({ message: '(combined from similar events): attempt 11', count: 3 });
  });

  it('limits the events of one object without affecting others', async () => {
    const { time, recorder, all } = setup();
    for (let i = 0; i < 40; i++) recorder.event(pod, 'Normal', 'Same', 'same');
    recorder.event({ ...pod, metadata: { ...pod.metadata, name: 'other', uid: 'u2' } }, 'Normal', 'Same', 'same');
    await recorder.flush();
    expect(await all()).toMatchObject([{ count: 25 }, { count: 1 }]);
    await time.advance(300_000);
    recorder.event(pod, 'Normal', 'Same', 'same');
    recorder.event(pod, 'Normal', 'Same', 'same');
    await recorder.flush();
    expect(await all()).toMatchObject([{ count: 26 }, { count: 1 }]);
  });

  it('retries while the server does not answer, without raising the count', async () => {
    const { time, api, recorder, all } = setup();
    api.intercept = () => {
      const lost = { method: 'POST', path: '/', headers: {} };
      if (time.monotonic() < 30_000) throw errorOfTransport(lost, new Error('refused'));
    };
    recorder.event(pod, 'Normal', 'A', 'a');
    await time.advance(60_000);
    expect(await all()).toMatchObject([{ count: 1 }]);
  });

  it('drops events when its queue is full, and warns once a minute', async () => {
    const { time, api, all } = setup();
    const warnings: unknown[] = [];
    const logger = { ...silentLogger, log: (...[, , fields]: unknown[]) => void warnings.push(fields) };
    const deps = { client: api, time, random: createSeededRandom(1), logger };
    const recorder = createEventRecorder(deps, { component: 'kubelet', maxQueued: 2 });
    for (const names of ['abcde', 'fghij']) {
      for (const name of names) recorder.event({ kind: 'Pod', namespace: 'ns', name }, 'Normal', 'Scheduled', 'done');
      await time.advance(60_000);
    }
    expect((await all()).map(({ involvedObject }) => involvedObject.name).join('')).toBe('abfg');
    expect(warnings).toMatchObject([{ dropped: 1 }, { dropped: 4 }]);
  });

  it('drops an event that the server refuses', async () => {
    const { api, recorder } = setup();
    api.intercept = ({ ref }) => {
      throw statusErrors.forbidden(
        ref,
        '',
        'unable to create new content in namespace ns because it is being terminated',
      );
    };
    recorder.event(pod, 'Normal', 'A', 'a');
    await recorder.flush();
    expect(api.writes).toEqual([]);
  });
});
