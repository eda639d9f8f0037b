import { selectorOf, splitObjectKey } from '@trireme/api-machinery';
import { isPodActive, isPodReady } from '@trireme/rules/pods';
import type { ApiObject } from '@trireme/schema';
import { controllerrevisions, pods, statefulsets } from '@trireme/schema/resources';
import type { ControllerRevision, StatefulSet } from '@trireme/schema/types/apps/v1';
import type { Pod } from '@trireme/schema/types/core/v1';
import { describe, expect, it } from 'vitest';
import { nothing, type Plan, type View } from '../controller.ts';
import { createView, describePlan } from '../testing/index.ts';
import { claim } from './claim.ts';
import type { OwnerKind } from './owner-kind.ts';
import { createPod, deletePod, podFromTemplate } from './pods.ts';
import { expiredRevisions, revisionHistory } from './revisions.ts';
import { watchOwned } from './watch-owned.ts';

// The smallest controller of pods with an order, to show that the toolkit has what one needs.
const kind: OwnerKind<StatefulSet> = {
  ref: statefulsets,
  selectorOf: ({ spec }) => selectorOf(spec.selector),
};

function reconcileOrdered(key: string, view: View): Plan {
  const { name, namespace } = splitObjectKey(key);
  const set = view.get(statefulsets, name, namespace);
  if (!set) return nothing;
  const claimed = claim(kind, set, pods, view);
  const revisions = claim(kind, set, controllerrevisions, view);
  const ownership = [...claimed.actions, ...revisions.actions];
  if (ownership.length > 0) return { actions: ownership };
  const { template, revisionHistoryLimit = 10, replicas = 1 } = set.spec;
  const { collisionCount } = set.status ?? {};
  const options = { template, collisionCount, hashLabel: 'controller.kubernetes.io/hash' };
  const history = revisionHistory(kind, set, revisions.owned, view, options);
  const inUse = new Set(claimed.owned.map(({ metadata }) => metadata.labels?.['controller-revision-hash'] ?? ''));
  const actions = [...history.actions, ...expiredRevisions(history, inUse, revisionHistoryLimit)];
  const byOrdinal = new Map(claimed.owned.map((pod) => [Number(pod.metadata.name.split('-').at(-1)), pod]));
  for (let ordinal = 0; ordinal < replicas; ordinal++) {
    const pod = byOrdinal.get(ordinal);
    if (!pod) {
      const made = podFromTemplate(kind, set, template);
      const labels = { ...made.metadata.labels, 'controller-revision-hash': history.current.metadata.name };
      const metadata = { ...made.metadata, name: `${name}-${ordinal}`, labels };
      return { actions: [...actions, createPod(set, { ...made, metadata })] };
    }
    if (!isPodActive(pod) || !isPodReady(pod)) return { actions };
  }
  const last = [...byOrdinal].toSorted(([a], [b]) => b - a)[0];
  return { actions: last && last[0] >= replicas ? [...actions, deletePod(set, last[1])] : actions };
}

const set = (replicas: number, image = 'a'): StatefulSet => ({
  apiVersion: 'apps/v1',
  kind: 'StatefulSet',
  metadata: { name: 'db', namespace: 'ns', uid: 'set-uid' },
  spec: {
    replicas,
    revisionHistoryLimit: 1,
    serviceName: 'db',
    selector: { matchLabels: { app: 'db' } },
    template: { metadata: { name: '', labels: { app: 'db' } }, spec: { containers: [{ name: 'db', image }] } },
  },
});

/** Performs creates, updates and deletes, and makes every pod ready, until a plan is empty. */
function settle(objects: readonly ApiObject[]): { readonly objects: readonly ApiObject[]; readonly log: string[] } {
  const stored = new Map(objects.map((object) => [`${object.kind}/${object.metadata.name}`, object]));
  const log: string[] = [];
  for (let round = 0; round < 20; round++) {
    const plan = reconcileOrdered('ns/db', createView([...stored.values()]));
    if (plan.actions.length === 0) return { objects: [...stored.values()], log };
    log.push(...describePlan(plan).map((line) => line.replace(/db-[a-z0-9]{5,}/, 'db-HASH')));
    for (const action of plan.actions) {
      if (action.type === 'delete') stored.delete(`${action.ref.kind}/${action.target.name}`);
      if (action.type !== 'create' && action.type !== 'update') continue;
      const { object } = action;
      const status = { phase: 'Running', conditions: [{ type: 'Ready', status: 'True' }] };
      const shown = object.kind === 'Pod' ? { ...(object as Pod), status } : object;
      stored.set(`${object.kind}/${object.metadata.name}`, shown);
    }
  }
  throw new Error('the set does not settle');
}

const revisionsIn = (objects: readonly ApiObject[]): readonly ControllerRevision[] =>
  objects.filter((object): object is ControllerRevision => object.kind === 'ControllerRevision');

describe('an ordered set on the toolkit', () => {
  it('creates pods in order with one revision, and deletes from the end', () => {
    const grown = settle([set(2)]);
    expect(grown.log).toEqual(['create controllerrevisions db-HASH', 'create pods db-0', 'create pods db-1']);
    const [revision] = revisionsIn(grown.objects);
    expect(revision).toMatchObject({
      revision: 1,
      metadata: { labels: { app: 'db', 'controller.kubernetes.io/hash': expect.any(String) } },
      data: { spec: { template: { $patch: 'replace' } } },
    });
    expect(JSON.stringify(revision?.data)).toBe(
      '{"spec":{"template":{"$patch":"replace","metadata":{"labels":{"app":"db"},"name":""},' +
        '"spec":{"containers":[{"image":"a","name":"db"}]}}}}',
    );
    expect(settle([set(1), ...grown.objects.slice(1)]).log).toEqual(['delete pods db-1']);
  });

  it('numbers a template anew when it returns, and keeps the revisions that pods use', () => {
    const { objects } = settle([set(1)]);
    const changed = settle([set(1, 'b'), ...objects.slice(1)]);
    const back = settle([set(1, 'a'), ...changed.objects.slice(1)]);
    const numbers = revisionsIn(back.objects).map(({ revision, data }) => [
      JSON.stringify(data).includes('"a"'),
      revision,
    ]);
    expect(numbers).toEqual([
      [true, 3],
      [false, 2],
    ]);
    const third = settle([set(1, 'c'), ...back.objects.slice(1)]);
    // One unused revision may stay, and the pod still runs the first template.
    expect(revisionsIn(third.objects).map(({ revision }) => revision)).toEqual([3, 2, 4]);
    const fourth = settle([set(1, 'd'), ...third.objects.slice(1)]);
    expect(revisionsIn(fourth.objects).map(({ revision }) => revision)).toEqual([3, 4, 5]);
  });

  it('counts a collision where another object has the name of the revision', () => {
    const first = revisionsIn(settle([set(1)]).objects)[0] as ControllerRevision;
    const metadata = { name: first.metadata.name, namespace: 'ns', labels: {} };
    const history = revisionHistory(kind, set(1), [], createView([{ ...first, metadata, data: {} } as ApiObject]), {
      template: set(1).spec.template,
      hashLabel: 'hash',
    });
    expect(history.collisionCount).toBe(1);
    expect(history.current.metadata.name).not.toBe(first.metadata.name);
  });
});

it('reconciles present and former controllers, and for an orphan each owner that may adopt it', () => {
  const watch = watchOwned(kind, pods);
  const view = createView([set(1)]);
  const owned = (name: string, apiVersion = 'apps/v1'): Pod => ({
    ...podFromTemplate(kind, { ...set(1), metadata: { name, namespace: 'ns' } }, undefined),
    metadata: {
      name: 'p',
      namespace: 'ns',
      labels: { app: 'db' },
      ownerReferences: [{ apiVersion, kind: 'StatefulSet', name, uid: 'u', controller: true }],
    },
  });
  const orphan: Pod = { ...owned('x'), metadata: { name: 'p', namespace: 'ns', labels: { app: 'db' } } };
  expect(watch.keys(owned('new'), view, owned('old'))).toEqual(['ns/new', 'ns/old']);
  expect(watch.keys(owned('other', 'example.com/v1'), view, undefined)).toEqual([]);
  expect(watch.keys(orphan, view, undefined)).toEqual(['ns/db']);
  expect(watch.keys({ ...orphan, metadata: { ...orphan.metadata, labels: {} } }, view, undefined)).toEqual([]);
});
