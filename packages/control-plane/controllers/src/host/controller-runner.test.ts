import { objectKey, statusErrors } from '@trireme/api-machinery';
import { TaskGroup } from '@trireme/async';
import { createInformerFactory } from '@trireme/client';
import { createFakeApi } from '@trireme/client/testing';
import { silentLogger, sleep } from '@trireme/ports';
import { configmaps, pods } from '@trireme/schema/resources';
import type { ConfigMap } from '@trireme/schema/types/core/v1';
import { createSeededRandom, createVirtualTime } from '@trireme/testkit';
import { describe, expect, it } from 'vitest';
import { createLaggingClient } from '../../test/host/lagging-client.ts';
import { type Action, type Controller, type Plan, type View, watchOf } from '../controller.ts';
import { type ControllerRunnerOptions, createControllerRunner } from './controller-runner.ts';
import { createReconcileMetrics } from './reconcile-metrics.ts';
import { createServedResources } from './served-resources.ts';

const map = (name: string): ConfigMap => ({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name, namespace: 'ns' } });

async function setup(
  reconcile: (key: string, view: View, nowMs: number) => Plan,
  options: Partial<ControllerRunnerOptions> & { readonly lagMs?: number } = {},
) {
  const time = createVirtualTime();
  const random = createSeededRandom(1);
  const api = createFakeApi({ time, random });
  const client = createLaggingClient(api, time, random, options.lagMs ?? 0);
  const informers = createInformerFactory({ client, time, random, logger: silentLogger }, { freeze: true });
  const seen: string[] = [];
  const controller: Controller = {
    name: 'test',
    reads: [configmaps, pods],
    watches: [watchOf(configmaps, (object) => [objectKey(object)])],
    reconcile(key, view, nowMs) {
      seen.push(`${key}@${time.monotonic()}`);
      return reconcile(key, view, nowMs);
    },
  };
  const world = { client: api, informers, time, random, logger: silentLogger };
  const served = createServedResources(
    { ...world, tasks: new TaskGroup(() => undefined) },
    { follow: false, shared: [] },
  );
  const deps = { ...world, served, pace: () => undefined, series: createReconcileMetrics(time).of('test') };
  const runner = createControllerRunner(deps, controller, { concurrency: 2, maxWaitMs: 30_000, ...options });
  await runner.start();
  await time.settle();
  return { time, api, runner, seen, client: api.resource(configmaps) };
}

const pod = (name: string): Action => ({
  type: 'create',
  ref: pods,
  object: { apiVersion: 'v1', kind: 'Pod', metadata: { name, namespace: 'ns' } },
});

describe('controller runner', () => {
  it('reconciles a key again only after the view shows its own writes', async () => {
    const make = (_: string, view: View): Plan => ({
      actions: view.list(pods).length < 3 ? [pod(`p${view.list(pods).length}`)] : [],
      requeueAfterMs: 10,
    });
    const { time, runner, client } = await setup(make, { lagMs: 500 });
    await client.create(map('a'));
    await time.advance(20_000);
    expect(runner.metrics()).toMatchObject({ conflicts: 0, failures: 0, writes: 3, expiredWaits: 0 });
    expect(runner.metrics().waits).toBeGreaterThan(0);
  });

  it('reconciles a key again only after deleted objects have left the view', async () => {
    const { time, runner, api, client } = await setup(
      (_, view) => ({
        actions: view.list(pods).map(({ metadata: { name, namespace, uid } }) => ({
          type: 'delete',
          ref: pods,
          target: { name, namespace, uid },
        })),
        requeueAfterMs: 10,
      }),
      { lagMs: 500 },
    );
    await api
      .resource(pods)
      .create({ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'p', namespace: 'ns' }, spec: { containers: [] } });
    await client.create(map('a'));
    await time.advance(10_000);
    expect(api.writes.filter((write) => write.startsWith('delete'))).toEqual(['delete pods ns/p']);
    expect(runner.metrics().expiredWaits).toBe(0);
  });

  it('reports a long wait for its own writes, and does not repeat them', async () => {
    const { time, runner, client } = await setup(
      (_, view) => ({ actions: view.list(pods).length === 0 ? [pod('p')] : [], requeueAfterMs: 10 }),
      { lagMs: 60_000, maxWaitMs: 100 },
    );
    await client.create(map('a'));
    await time.advance(200_000);
    expect(runner.metrics().expiredWaits).toBeGreaterThan(0);
    expect(runner.metrics()).toMatchObject({ writes: 1, failures: 0 });
  });

  it('retries a key with backoff after a refusal, and resets the backoff after a success', async () => {
    let refuse = true;
    const { time, api, seen, client } = await setup(() => ({ actions: [pod('p')] }));
    api.intercept = ({ ref }) => {
      if (refuse && ref.resource === 'pods') throw statusErrors.internalError('no');
    };
    await client.create(map('a'));
    await time.advance(100);
    expect(seen).toEqual(['ns/a@0', 'ns/a@5', 'ns/a@15', 'ns/a@35', 'ns/a@75']);
    refuse = false;
    await time.advance(100);
    expect(seen).toHaveLength(6);
    refuse = true;
    seen.length = 0;
    await client.patch({ name: 'a', namespace: 'ns' }, { type: 'merge', body: { data: { x: 'y' } } });
    await time.advance(10);
    expect(seen).toEqual(['ns/a@200', 'ns/a@205']);
  });

  it.each(['at once', 'after an answer'])('retries a key whose reconcile throws %s', async (moment) => {
    let bad = true;
    const decide = (): readonly [] => {
      if (bad) throw new Error('bug');
      return [];
    };
    const { time, runner, client } = await setup(() => ({
      actions: moment === 'at once' ? decide() : [{ type: 'ask', requests: [], onAnswers: decide }],
    }));
    await client.create(map('a'));
    await time.advance(10);
    bad = false;
    await time.advance(1000);
    expect(runner.metrics()).toMatchObject({ active: 0, queued: 0, delayed: 0 });
    expect(runner.metrics().panics).toBeGreaterThan(0);
  });

  it('works on several keys at once, on each only once, and finishes them when stopped', async () => {
    let active = 0;
    let most = 0;
    const { time, api, runner, seen, client } = await setup((key) => ({ actions: [pod(key.slice(3))] }));
    api.intercept = async ({ ref, verb }) => {
      if (ref.resource !== 'pods' || verb !== 'create') return;
      most = Math.max(most, ++active);
      await sleep(time, 1000);
      active--;
    };
    for (const name of ['a', 'b', 'c']) await client.create(map(name));
    await time.advance(100);
    await client.patch({ name: 'a', namespace: 'ns' }, { type: 'merge', body: { data: { x: 'y' } } });
    await time.advance(100);
    expect(seen).toEqual(['ns/a@0', 'ns/b@0']);
    expect(runner.metrics()).toMatchObject({ active: 2, queued: 1 });
    let stopped = false;
    const stopping = runner.stop().then(() => {
      stopped = true;
    });
    await time.advance(100);
    expect(stopped).toBe(false);
    await time.advance(1000);
    await stopping;
    expect(most).toBe(2);
    expect(seen).toHaveLength(2);
  });

  it('sets no timer for a due key while every worker is busy', async () => {
    const { time, api, seen, client } = await setup(
      (key) => (key === 'ns/slow' ? { actions: [pod('p')] } : { actions: [], requeueAfterMs: 10 }),
      { concurrency: 1 },
    );
    api.intercept = async ({ ref, verb }) => {
      if (ref.resource === 'pods' && verb === 'create') await sleep(time, 1000);
    };
    await client.create(map('again'));
    await client.create(map('slow'));
    let timers = 0;
    await time.advanceUntil(() => ++timers > 100 || seen.length === 3, 2000);
    expect(seen).toEqual(['ns/again@0', 'ns/slow@0', 'ns/again@1000']);
  });

  it('reconciles a key again after requeueAfterMs', async () => {
    const { time, seen, client } = await setup(() => ({ actions: [], requeueAfterMs: 1000 }));
    await client.create(map('a'));
    await time.advance(2500);
    expect(seen).toEqual(['ns/a@0', 'ns/a@1000', 'ns/a@2000']);
  });
});
