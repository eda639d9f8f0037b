import type { JsonObject } from '@trireme/base';
import type { ApiObject } from '@trireme/schema';
import type { Pod } from '@trireme/schema/types/core/v1';
import type { PodDisruptionBudget, PodDisruptionBudgetSpec } from '@trireme/schema/types/policy/v1';
import { describe, expect, it, test } from 'vitest';
import type { Action, ApiAnswer, Plan } from '../controller.ts';
import { createView, describePlan } from '../testing/index.ts';
import { createDisruptionController } from './reconcile.ts';
import { createDisruptionConditionController } from './reconcile-condition.ts';

const nowMs = Date.parse('2026-01-01T00:10:00Z');
const labels = { app: 'web' };

const budget = (spec: PodDisruptionBudgetSpec, status: PodDisruptionBudget['status'] = {}): PodDisruptionBudget => ({
  apiVersion: 'policy/v1',
  kind: 'PodDisruptionBudget',
  metadata: { name: 'web', namespace: 'ns', generation: 2 },
  spec: { selector: { matchLabels: labels }, ...spec },
  status,
});

const workload = (kind: string, name: string, replicas: number, owner?: object): ApiObject =>
  ({
    apiVersion: 'apps/v1',
    kind,
    metadata: { name, namespace: 'ns', uid: `${name}-uid`, ...(owner && { ownerReferences: [owner] }) },
    spec: { replicas },
  }) as unknown as ApiObject;

const ownedBy = (kind: string, name: string, apiVersion = 'apps/v1') => ({
  apiVersion,
  kind,
  name,
  uid: `${name}-uid`,
  controller: true,
});

const pod = (name: string, ready: boolean, owner?: object, more: Partial<Pod['metadata']> = {}): Pod => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name, namespace: 'ns', labels, ...(owner && { ownerReferences: [owner as never] }), ...more },
  spec: { containers: [] },
  status: { phase: 'Running', conditions: [{ type: 'Ready', status: ready ? 'True' : 'False' }] },
});

const resource = (name: string, kind: string) => ({ name, kind, namespaced: true });
const server: Readonly<Record<string, JsonObject>> = {
  '/apis/batch/v1': { resources: [resource('jobs', 'Job')] },
  '/apis/example.com/v1': { resources: [resource('proxies', 'Proxy'), resource('proxies/scale', 'Scale')] },
  '/apis/example.com/v1/namespaces/ns/proxies/p/scale': { metadata: { uid: 'p-uid' }, spec: { replicas: 4 } },
};

function answered(action: Action): readonly Action[] {
  if (action.type !== 'ask') return [action];
  const answers = action.requests.map(
    ({ path }): ApiAnswer =>
      server[path] ? { ok: true, body: server[path] } : { ok: false, reason: 'NotFound', message: '' },
  );
  return action.onAnswers(answers).flatMap(answered);
}

function reconcile(...objects: readonly ApiObject[]): Plan {
  const plan = createDisruptionController().reconcile('ns/web', createView(objects), nowMs);
  return { ...plan, actions: plan.actions.flatMap(answered) };
}

function writtenStatus(plan: Plan): PodDisruptionBudget['status'] {
  const [write] = plan.actions.filter(({ type }) => type === 'update-status');
  return write?.type === 'update-status' ? (write.object as PodDisruptionBudget).status : undefined;
}

const replicaSet = ownedBy('ReplicaSet', 'rs');
const custom = ownedBy('Proxy', 'p', 'example.com/v1');
const threeReady = [pod('a', true, replicaSet), pod('b', true, replicaSet), pod('c', true, replicaSet)];
const ofDeployment = [workload('Deployment', 'web', 4), workload('ReplicaSet', 'rs', 3, ownedBy('Deployment', 'web'))];

test.each<[string, PodDisruptionBudgetSpec, readonly ApiObject[], object]>([
  ['a number of pods', { minAvailable: 2 }, threeReady, { expectedPods: 3, desiredHealthy: 2, disruptionsAllowed: 1 }],
  [
    'a share of a Deployment',
    { minAvailable: '50%' },
    [...threeReady, ...ofDeployment],
    { expectedPods: 4, desiredHealthy: 2, disruptionsAllowed: 1 },
  ],
  [
    'unavailable pods of a ReplicaSet',
    { maxUnavailable: 1 },
    [...threeReady, workload('ReplicaSet', 'rs', 3)],
    { expectedPods: 3, desiredHealthy: 2, disruptionsAllowed: 1 },
  ],
  [
    'a custom resource beside a ReplicaSet',
    { maxUnavailable: 3 },
    [...threeReady, workload('ReplicaSet', 'rs', 3), pod('d', true, custom), pod('e', true, custom)],
    { expectedPods: 7, desiredHealthy: 4, disruptionsAllowed: 1 },
  ],
  ['no pods', { minAvailable: 0 }, [], { expectedPods: 0, disruptionsAllowed: 0 }],
  [
    'pods that are not ready or end',
    { minAvailable: 1 },
    [pod('a', false), pod('b', true, undefined, { deletionTimestamp: '2026-01-01T00:09:00Z' })],
    { expectedPods: 2, currentHealthy: 0, desiredHealthy: 1, disruptionsAllowed: 0 },
  ],
])('counts with %s', (_, spec, objects, expected) => {
  const status = writtenStatus(reconcile(budget(spec), ...objects));
  expect(status).toMatchObject({ ...expected, observedGeneration: 2 });
  const allows = (status?.disruptionsAllowed ?? 0) > 0;
  expect(status?.conditions).toEqual([
    expect.objectContaining({
      type: 'DisruptionAllowed',
      status: allows ? 'True' : 'False',
      reason: allows ? 'SufficientPods' : 'InsufficientPods',
    }),
  ]);
  expect(reconcile(budget(spec, status), ...objects).actions).toEqual([]);
});

describe('an evicted pod', () => {
  const evictedAt = (time: string) => budget({ minAvailable: 1 }, { disruptedPods: { a: time, gone: time } });

  it('counts as unavailable before it is marked for deletion', () => {
    const plan = reconcile(evictedAt('2026-01-01T00:09:00Z'), ...threeReady);
    expect(writtenStatus(plan)).toMatchObject({ currentHealthy: 2, disruptedPods: { a: '2026-01-01T00:09:00Z' } });
    expect(plan.requeueAfterMs).toBe(60_001);
  });

  it('is not assumed for a name that every JavaScript object inherits', () => {
    const plan = reconcile(evictedAt('2026-01-01T00:09:00Z'), ...threeReady, pod('constructor', true));
    expect(writtenStatus(plan)).toMatchObject({ currentHealthy: 3 });
  });

  it('counts again if it is not deleted', () => {
    const plan = reconcile(evictedAt('2026-01-01T00:07:00Z'), ...threeReady);
    expect(writtenStatus(plan)).toMatchObject({ currentHealthy: 3 });
    expect(writtenStatus(plan)?.disruptedPods).toBeUndefined();
    expect(plan.requeueAfterMs).toBeUndefined();
  });
});

it('forbids evictions if the number of pods is unknown', () => {
  const ofJob = pod('a', true, ownedBy('Job', 'pi', 'batch/v1'));
  const plan = reconcile(budget({ maxUnavailable: 1 }, { disruptionsAllowed: 1 }), ofJob);
  expect(describePlan(plan)).toEqual([
    'event Warning CalculateExpectedPodCountFailed: Failed to calculate the number of expected pods: jobs.batch does not implement the scale subresource',
    'update-status poddisruptionbudgets web',
  ]);
  expect(writtenStatus(plan)).toMatchObject({ disruptionsAllowed: 0, conditions: [{ reason: 'SyncFailed' }] });
  expect(reconcile(budget({ maxUnavailable: 1 }, writtenStatus(plan)), ofJob).actions).toEqual([]);
});

test.each([
  [{ name: 'deleted' }, 'found no controllers for pod "a"'],
  [{ uid: 'earlier' }, 'found no controllers for pod "a"'],
  [{ kind: 'Other' }, 'no matches for kind "Other" in group "example.com"'],
])('forbids evictions for a custom resource with %j', (change, message) => {
  const plan = reconcile(budget({ maxUnavailable: 1 }), pod('a', true, { ...custom, ...change }));
  expect(writtenStatus(plan)).toMatchObject({ disruptionsAllowed: 0, conditions: [{ message }] });
  expect(plan.requeueAfterMs).toBe(30_000);
});

it('reports pods without a controller', () => {
  const [event] = describePlan(reconcile(budget({ maxUnavailable: 1 }), pod('a', true)));
  expect(event).toMatch(
    /^event Warning UnmanagedPods: .*\(selector: &LabelSelector{MatchLabels:map\[string\]string{app: web,},MatchExpressions:\[\]LabelSelectorRequirement{},}\)/,
  );
});

it('reconciles the budgets that selected the pod before or select it now', () => {
  const [, watch] = createDisruptionController().watches;
  const view = createView([budget({})]);
  const other = pod('a', true, undefined, { labels: {} });
  expect(watch?.keys(other, view, pod('a', true))).toEqual(['ns/web']);
  expect(watch?.keys(other, view, undefined)).toEqual([]);
});

test.each([
  ['2026-01-01T00:09:00Z', 'EvictionByEvictionAPI', [], 60_000],
  ['2026-01-01T00:08:00Z', 'EvictionByEvictionAPI', ['update-status pods a'], undefined],
  ['2026-01-01T00:00:00Z', 'TerminationByKubelet', [], undefined],
])('the condition from %s with reason %s', (lastTransitionTime, reason, actions, requeueAfterMs) => {
  const target = { type: 'DisruptionTarget', status: 'True', reason, lastTransitionTime };
  const marked: Pod = { ...pod('a', true), status: { phase: 'Running', conditions: [target] } };
  const view = createView([marked]);
  const plan = createDisruptionConditionController().reconcile('ns/a', view, nowMs);
  expect([describePlan(plan), plan.requeueAfterMs]).toEqual([actions, requeueAfterMs]);
});
