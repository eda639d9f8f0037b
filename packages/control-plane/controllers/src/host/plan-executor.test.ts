import { StatusError, statusErrors } from '@trireme/api-machinery';
import { utf8 } from '@trireme/base';
import { createEventRecorder } from '@trireme/client';
import { createFakeApi } from '@trireme/client/testing';
import { silentLogger } from '@trireme/ports';
import { events, namespaces, pods } from '@trireme/schema/resources';
import type { Pod } from '@trireme/schema/types/core/v1';
import { createSeededRandom, createVirtualTime } from '@trireme/testkit';
import { describe, expect, it } from 'vitest';
import { after, inOrder } from '../actions.ts';
import type { Action, ApiAnswer, Plan } from '../controller.ts';
import { createPlanExecutor } from './plan-executor.ts';

const pod = (name: string): Pod => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name, namespace: 'ns' },
  spec: { containers: [] },
});
const create = (name: string, more: Partial<Extract<Action, { type: 'create' }>> = {}): Action => ({
  type: 'create',
  ref: pods,
  object: pod(name),
  ...more,
});
const remove = (name: string, uid?: string): Action => ({
  type: 'delete',
  ref: pods,
  target: { name, namespace: 'ns', uid },
});

function setup() {
  const time = createVirtualTime();
  const random = createSeededRandom(1);
  const api = createFakeApi({ time, random });
  const recorder = createEventRecorder({ client: api, time, random, logger: silentLogger }, { component: 'test' });
  const executor = createPlanExecutor({
    client: api,
    recorder,
    logger: silentLogger,
    fieldManager: 'test',
    served: { missingFrom: async () => [] },
  });
  const names = () => api.store.list(pods).map(({ metadata }) => metadata.name);
  const perform = (...actions: readonly Action[]) => executor.perform({ actions });
  const stored = async (name: string) => (await api.resource(pods).create(pod(name))) as Pod;
  return { api, recorder, executor, names, perform, stored, client: api.resource(pods) };
}

describe('plan executor', () => {
  it('patches an owner only once the server has none of its dependents', async () => {
    const { perform, stored, client } = setup();
    const { metadata: target } = await stored('owner');
    const ownerReferences = [{ apiVersion: 'v1', kind: 'Pod', name: 'owner', uid: target.uid ?? '' }];
    const { metadata } = await client.create({ ...pod('p'), metadata: { ...pod('p').metadata, ownerReferences } });
    const onlyWithoutDependents = [{ ref: pods, labelSelector: 'app=other' }, { ref: pods }];
    const release: Action = { type: 'patch', ref: pods, target, patch: {}, onlyWithoutDependents };
    expect(await perform(release)).toMatchObject({ conflict: true, performed: 0 });
    await client.patch(metadata, { type: 'merge', body: { metadata: { ownerReferences: null } } });
    expect(await perform(release)).toMatchObject({ conflict: false, performed: 1 });
  });

  it('performs actions in order, and returns the writes', async () => {
    const { names, perform, stored } = setup();
    const old = await stored('old');
    const outcome = await perform(create('a'), remove('old', old.metadata.uid), create('b'));
    expect(names()).toEqual(['a', 'b']);
    expect(outcome).toMatchObject({ failures: [], conflict: false, performed: 3 });
    expect(outcome.writes).toMatchObject([
      { type: 'version', resourceVersion: 2 },
      { type: 'gone', name: 'old', uid: old.metadata.uid },
      { type: 'version', resourceVersion: 4 },
    ]);
  });

  it('goes on after a refusal, and calls onFailure once', async () => {
    const { api, executor, names } = setup();
    const told: string[] = [];
    api.intercept = ({ name }) => {
      if (name === 'bad') throw statusErrors.forbidden(pods, 'bad', 'exceeded quota');
    };
    const plan: Plan = {
      actions: [create('a'), remove('nobody'), create('bad'), remove('a'), create('z')],
      onFailure: (failures) => {
        told.push(...failures.map(({ message }) => message));
        return [create('bad'), create('after')];
      },
    };
    const outcome = await executor.perform(plan);
    expect(told).toEqual(['pods "bad" is forbidden: exceeded quota']);
    expect(outcome.failures).toHaveLength(1);
    expect(names()).toEqual(['z', 'after']);
  });

  const [bad, a, b] = [create('bad'), create('a'), create('b')];
  it.each<[string, readonly Action[], readonly string[]]>([
    ['skips the actions that need a refused one', [a, bad, ...after([a, bad], [b]), create('c')], ['a', 'c']],
    ['and those that need a skipped one', inOrder([bad, a, b]), []],
    ['or one whose follower was refused', inOrder([create('a', { onDone: () => [bad] }), b]), ['a']],
    ['but waits for one that succeeds', inOrder([a, b, create('c')]), ['a', 'b', 'c']],
  ])('%s', async (_, actions, expected) => {
    const { api, perform, names } = setup();
    api.intercept = ({ name }) => {
      if (name === 'bad') throw statusErrors.forbidden(pods, 'bad', 'denied');
    };
    await perform(...actions);
    expect(names()).toEqual(expected);
  });

  it('skips later writes and events of an object whose write was refused', async () => {
    const { api, perform, names, stored, recorder } = setup();
    const both = [await stored('a'), await stored('b')];
    api.intercept = ({ verb, name }) => {
      if (verb === 'patch' && name === 'a') throw statusErrors.forbidden(pods, 'a', 'denied');
    };
    await perform(
      ...both.flatMap((each): Action[] => [
        { type: 'patch', ref: pods, target: each.metadata, patch: {} },
        remove(each.metadata.name),
        { type: 'event', regarding: each, eventType: 'Normal', reason: 'Gone', message: each.metadata.name },
      ]),
    );
    await recorder.flush();
    expect(names()).toEqual(['a']);
    expect((await api.resource(events).list()).items.map(({ message }) => message)).toEqual(['b']);
  });

  it.each([
    ['denied', statusErrors.forbidden(pods, 'bad', 'denied'), ['a']],
    ['left without an answer', new Error('the connection was reset'), []],
  ])('performs the fallback only if the plan is denied: %s', async (_, error, expected) => {
    const { api, executor, names } = setup();
    api.intercept = ({ name }) => {
      if (name === 'bad') throw error;
    };
    expect((await executor.perform({ actions: [bad], fallback: { actions: [a] } })).failures).toHaveLength(1);
    expect(names()).toEqual(expected);
  });

  it('decides by answers, of which refusals do not fail the plan', async () => {
    const { api, perform, names } = setup();
    api.raw = async ({ method, path }) =>
      path === '/found'
        ? { status: 200, headers: {}, body: utf8('{"name":"a"}') }
        : { status: 404, headers: {}, body: utf8(`${method} ${path}`) };
    const answers: ApiAnswer[] = [];
    const ask: Action = {
      type: 'ask',
      requests: [{ path: '/found' }, { path: '/gone', put: {} }],
      onAnswers(given) {
        answers.push(...given);
        return [create('a')];
      },
    };
    expect(await perform(ask, create('b'))).toMatchObject({ failures: [], performed: 2 });
    expect(names()).toEqual(['a', 'b']);
    expect(answers).toEqual([
      { ok: true, body: { name: 'a' } },
      { ok: false, reason: 'NotFound', message: expect.stringContaining('PUT /gone?fieldManager=test') },
    ]);
  });

  it('deletes a collection only after the objects that must be deleted first', async () => {
    const { api, perform, stored } = setup();
    await stored('a');
    await api
      .resource(events)
      .create({ apiVersion: 'v1', kind: 'Event', metadata: { name: 'e', namespace: 'ns' } } as never);
    const deletion = { type: 'delete-collection', ref: events, namespace: 'ns', onlyWithout: pods } as const;
    expect(await perform(deletion)).toMatchObject({ conflict: true, performed: 0 });
    expect(await perform(remove('a'), deletion)).toMatchObject({ conflict: false, performed: 2 });
    expect(api.store.list(events)).toEqual([]);
  });

  it('finalizes a namespace only once the server has none of its objects', async () => {
    const { api, perform, stored } = setup();
    await stored('a');
    const object = await api
      .resource(namespaces)
      .create({ apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'ns' } });
    const finalize: Action = { type: 'finalize-namespace', object, emptied: [namespaces, pods] };
    expect(await perform(finalize)).toMatchObject({ conflict: true, performed: 0 });
    expect(await perform(remove('a'), finalize)).toMatchObject({ conflict: false, performed: 2 });
  });

  const unnamed: Pod = { ...pod(''), metadata: { name: '', generateName: 'web-', namespace: 'ns' } };
  const quota = statusErrors.forbidden(pods, '', 'exceeded quota');
  it.each<[string, (i: number) => Action, Error, number]>([
    ['the first refusal of equal objects', () => create('', { object: unnamed }), quota, 7],
    ['a large batch of refusals', (i) => create(`p${i}`), quota, 15],
    ['a few requests without an answer', (i) => create(`p${i}`), new Error('the connection was reset'), 7],
  ])('creates in growing batches, and stops after %s', async (_, actionOf, error, requests) => {
    const { api, perform } = setup();
    let asked = 0;
    api.intercept = ({ verb }) => {
      if (verb === 'create' && ++asked > 3) throw error;
    };
    await perform(...Array.from({ length: 100 }, (_, i) => actionOf(i)));
    expect(asked).toBe(requests);
  });

  it('ignores errors that mean that the wanted state exists', async () => {
    const { api, names, perform, stored } = setup();
    await stored('a');
    const outcome = await perform(create('a', { ignoreExists: true }), remove('nobody'), create('b'));
    expect(outcome).toMatchObject({ failures: [], conflict: false });
    expect(names()).toEqual(['a', 'b']);
    api.intercept = () => {
      const { status } = statusErrors.forbidden(pods, 'c', 'being terminated');
      throw new StatusError({ ...status, details: { causes: [{ reason: 'NamespaceTerminating' }] } });
    };
    expect(await perform(create('c'))).toMatchObject({ failures: [], conflict: false });
  });

  it('reports a conflict separately from failures', async () => {
    const { client, perform, stored } = setup();
    const old = await stored('a');
    await client.patch({ name: 'a', namespace: 'ns' }, { type: 'merge', body: { metadata: { labels: { x: 'y' } } } });
    expect(await perform({ type: 'update', ref: pods, object: old })).toMatchObject({ conflict: true, failures: [] });
    expect(await perform(remove('a', 'another uid'), b)).toMatchObject({ conflict: true, failures: [], performed: 0 });
    const vanished = { ...old, metadata: { ...old.metadata, name: 'vanished' } };
    expect(await perform({ type: 'update', ref: pods, object: vanished })).toMatchObject({
      conflict: true,
      failures: [],
    });
  });

  it('uses the versions that its own writes produced', async () => {
    const { api, perform, stored } = setup();
    const old = await stored('a');
    const { name, namespace, uid, resourceVersion } = old.metadata;
    const outcome = await perform(
      { type: 'patch', ref: pods, target: { name, namespace, uid }, patch: { metadata: { labels: { x: 'y' } } } },
      { type: 'update-status', ref: pods, object: { ...old, status: { phase: 'Running' } } as Pod },
      { type: 'delete', ref: pods, target: { name, namespace, uid, resourceVersion } },
    );
    expect(outcome).toMatchObject({ conflict: false, failures: [], performed: 3 });
    expect(api.store.list(pods)).toEqual([]);
  });

  it('acts on a missing object only if the server confirms that it is gone', async () => {
    const { names, perform, stored } = setup();
    const a = await stored('a');
    const owner = await stored('owner');
    const gone = (uid: string | undefined) => ({ ref: pods, name: 'owner', namespace: 'ns', uid });
    const removeA = (uid: string | undefined): Action => ({
      type: 'delete',
      ref: pods,
      target: { name: 'a', namespace: 'ns', uid: a.metadata.uid },
      onlyIfGone: [gone(uid)],
    });
    expect(await perform(removeA(owner.metadata.uid))).toMatchObject({ conflict: true });
    expect(await perform(removeA(undefined))).toMatchObject({ conflict: true });
    expect(names()).toEqual(['a', 'owner']);
    expect(await perform(removeA('an earlier life'))).toMatchObject({ conflict: false, performed: 1 });
    expect(names()).toEqual(['owner']);
  });

  it('performs onDone with the created object', async () => {
    const { api, recorder, perform } = setup();
    const onDone = (made: { readonly metadata: { readonly name: string } }): readonly Action[] => [
      {
        type: 'event',
        regarding: pod('set'),
        eventType: 'Normal',
        reason: 'Made',
        message: `Created ${made.metadata.name}`,
      },
    ];
    const object: Pod = { ...pod(''), metadata: { name: '', generateName: 'web-', namespace: 'ns' } };
    await perform({ type: 'create', ref: pods, object, onDone });
    await recorder.flush();
    const [event] = (await api.resource(events).list()).items;
    expect(event?.message).toMatch(/^Created web-[a-z0-9]{5}$/);
  });
});
