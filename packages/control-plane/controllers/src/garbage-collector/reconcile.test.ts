import type { ApiObject } from '@trireme/schema';
import { deployments, namespaces, nodes, pods, replicasets } from '@trireme/schema/resources';
import type { ObjectMeta, OwnerReference } from '@trireme/schema/types/meta/v1';
import { describe, expect, it } from 'vitest';
import type { Plan } from '../controller.ts';
import { createView, describePlan } from '../testing/index.ts';
import { createGarbageCollector } from './reconcile.ts';

const collector = createGarbageCollector();
const served = [deployments, replicasets, pods, nodes];
const deleting = { deletionTimestamp: '2026-01-01T00:00:00Z' };

const own = (kind: string, name: string, more: Partial<OwnerReference> = {}): OwnerReference => ({
  apiVersion: kind === 'Node' || kind === 'ConfigMap' ? 'v1' : 'apps/v1',
  kind,
  name,
  uid: `uid-${name}`,
  controller: true,
  blockOwnerDeletion: true,
  ...more,
});
const object = (kind: string, name: string, metadata: Partial<ObjectMeta> = {}): ApiObject => ({
  apiVersion: kind === 'Pod' || kind === 'Node' ? 'v1' : 'apps/v1',
  kind,
  metadata: {
    name,
    namespace: kind === 'Node' ? undefined : 'ns',
    uid: `uid-${name}`,
    resourceVersion: '1',
    ...metadata,
  },
});
const set = (metadata: Partial<ObjectMeta> = {}) => object('ReplicaSet', 'rs', metadata);
const pod = (metadata: Partial<ObjectMeta> = {}) =>
  object('Pod', 'p', { ownerReferences: [own('ReplicaSet', 'rs')], ...metadata });
const judge = (key: string, ...objects: readonly ApiObject[]): Plan =>
  collector.reconcile(key, createView(objects, served), 0);
const podKey = '/v1/pods|ns/p';
const setKey = 'apps/v1/replicasets|ns/rs';

describe('garbage collector', () => {
  const cases: readonly [string, Plan, readonly string[]][] = [
    ['keeps an object whose owner exists', judge(podKey, set(), pod()), []],
    ['keeps an object without an owner reference', judge(podKey, pod({ ownerReferences: [] })), []],
    ['deletes an object whose owner is gone', judge(podKey, pod()), ['delete pods p']],
    [
      'deletes an object whose owner was created again with another uid',
      judge(podKey, set({ uid: 'new' }), pod()),
      ['delete pods p'],
    ],
    ['ignores an object that is being deleted', judge(podKey, pod(deleting)), []],
    [
      'keeps an object with another owner, and removes the reference to the deleted one',
      judge(podKey, set(), pod({ ownerReferences: [own('ReplicaSet', 'rs'), own('Deployment', 'd')] })),
      [`patch pods p {"metadata":{"ownerReferences":[${JSON.stringify(own('ReplicaSet', 'rs'))}]}}`],
    ],
    [
      'keeps an object whose owner is of an unknown kind',
      judge(podKey, pod({ ownerReferences: [own('ConfigMap', 'c')] })),
      [],
    ],
    [
      'finds cluster-scoped owners',
      judge(podKey, object('Node', 'n'), pod({ ownerReferences: [own('Node', 'n')] })),
      [],
    ],
    [
      'deletes a dependent that a foreground deletion waits for',
      judge(podKey, set({ ...deleting, finalizers: ['foregroundDeletion'] }), pod()),
      ['delete pods p'],
    ],
    [
      'waits in the foreground while a dependent blocks',
      judge(setKey, set({ ...deleting, finalizers: ['foregroundDeletion'] }), pod(deleting)),
      [],
    ],
    [
      'ends a foreground deletion when no dependent blocks it',
      judge(
        setKey,
        set({ ...deleting, finalizers: ['other', 'foregroundDeletion'] }),
        pod({ ownerReferences: [own('ReplicaSet', 'rs', { blockOwnerDeletion: false })] }),
      ),
      ['patch replicasets rs {"metadata":{"finalizers":["other"]}}'],
    ],
    [
      'removes references before an orphaning owner is deleted',
      judge(setKey, set({ ...deleting, finalizers: ['orphan'] }), pod()),
      ['patch pods p {"metadata":{"ownerReferences":null}}'],
    ],
    [
      'releases an orphaning owner when no reference is left',
      judge(setKey, set({ ...deleting, finalizers: ['orphan'] })),
      ['patch replicasets rs {"metadata":{"finalizers":null}}'],
    ],
  ];
  it.each(cases)('%s', (_, plan, expected) => {
    expect(describePlan(plan)).toEqual(expected);
  });

  it('deletes an object only in the version that it has seen, and only if the server confirms that the owner is gone', () => {
    expect(judge(podKey, pod()).actions).toMatchObject([
      {
        target: { name: 'p', namespace: 'ns', uid: 'uid-p', resourceVersion: '1' },
        propagationPolicy: 'Background',
        onlyIfGone: [{ ref: replicasets, name: 'rs', namespace: 'ns', uid: 'uid-rs' }],
      },
    ]);
  });

  it('releases an orphaning workload only if the server confirms that it owns nothing', () => {
    const owner = {
      ...set({ ...deleting, finalizers: ['orphan'] }),
      spec: { selector: { matchLabels: { app: 'a' } } },
    };
    expect(judge(setKey, owner).actions).toMatchObject([
      { onlyWithoutDependents: [{ ref: deployments }, { ref: replicasets }, { ref: pods, labelSelector: 'app=a' }] },
    ]);
  });

  it('asks for every resource before it releases an orphaning owner without a namespace', () => {
    const owner = object('Node', 'n', { ...deleting, finalizers: ['orphan'] });
    expect(judge('/v1/nodes|n', owner).actions).toMatchObject([
      { onlyWithoutDependents: served.map((ref) => ({ ref })) },
    ]);
  });

  it('deletes dependents in the foreground if they have dependents themselves', () => {
    const deployment = object('Deployment', 'd', { ...deleting, finalizers: ['foregroundDeletion'] });
    const middle = set({ ownerReferences: [own('Deployment', 'd')] });
    expect(judge(setKey, deployment, middle, pod()).actions).toMatchObject([{ propagationPolicy: 'Foreground' }]);
    expect(judge(setKey, deployment, middle).actions).toMatchObject([{ propagationPolicy: 'Background' }]);
  });

  /** Pods named by one letter, each owned by the next in the text and the last by the first: 'abc'. */
  const circle = (names: string, foreground: string): readonly ApiObject[] =>
    [...names].map((name, i) => {
      const ownerReferences = [{ ...own('Pod', names[(i + 1) % names.length] ?? ''), apiVersion: 'v1' }];
      const marks = foreground.includes(name) ? { ...deleting, finalizers: ['foregroundDeletion'] } : {};
      return object('Pod', name, { ownerReferences, ...marks });
    });
  const released = (name: string) => `patch pods ${name} {"metadata":{"finalizers":null}}`;

  it.each([
    ['passes the deletion on while the circle is open', 'b', circle('ab', 'a'), ['delete pods b']],
    ['waits for a dependent that is not yet being deleted', 'a', circle('abc', 'ab'), []],
    ['releases each of two', 'a', circle('ab', 'ab'), [released('a')]],
    ['releases each of three', 'b', circle('abc', 'abc'), [released('b')]],
    ['releases an object that owns itself', 'a', circle('a', 'a'), [released('a')]],
    [
      'still waits for a dependent outside the circle',
      'a',
      [...circle('ab', 'ab'), object('Pod', 'x', { ownerReferences: [{ ...own('Pod', 'a'), apiVersion: 'v1' }] })],
      [],
    ],
  ])('deletes owners in a circle: %s', (_, name, objects, expected) => {
    expect(describePlan(judge(`/v1/pods|ns/${name}`, ...objects))).toEqual(expected);
  });

  it('reconciles the dependents of a deleted object, and the owner that waits for the deletion', () => {
    const keysOf = (kind: string, gone: ApiObject, ...left: readonly ApiObject[]) =>
      served
        .filter((ref) => ref.kind === kind)
        .flatMap((ref) => collector.watchServed?.(ref).keys(gone, createView(left, served), undefined));
    expect(keysOf('ReplicaSet', set(), pod())).toEqual([podKey]);
    expect(keysOf('Pod', pod(), set({ ...deleting, finalizers: ['foregroundDeletion'] }))).toEqual([setKey]);
    expect(keysOf('Pod', pod(), set())).toEqual([]);
  });

  it.each([
    ['labels', { labels: { a: 'b' } }, []],
    ['owners', { ownerReferences: [own('ReplicaSet', 'other')] }, [podKey]],
    ['uid', { uid: 'new' }, [podKey]],
    ['deletion', deleting, [podKey]],
  ])('finds the keys for a change of %s', (_, change, keys) => {
    const changed = { ...pod(), metadata: { ...pod().metadata, ...change } };
    const watch = served.filter(({ kind }) => kind === 'Pod').map((ref) => collector.watchServed?.(ref))[0];
    expect(watch?.keys(changed, createView([changed, set()], served), pod())).toEqual(keys);
  });
});

describe('an owner in another namespace', () => {
  const spaces = ['ns', 'other'].map((name) => ({ apiVersion: 'v1', kind: 'Namespace', metadata: { name } }));
  const node = object('Node', 'n', { ownerReferences: [own('ReplicaSet', 'rs')] });
  const warning = (namespace: string): string =>
    `event Warning OwnerRefInvalidNamespace: ownerRef [apps/v1/ReplicaSet, namespace: ${namespace}, name: rs, uid: uid-rs] does not exist in namespace "${namespace}"`;
  it.each<[string, string, readonly ApiObject[], readonly string[]]>([
    ['is reported, and counts as gone', podKey, [set({ namespace: 'other' }), pod()], [warning('ns'), 'delete pods p']],
    ['of an object without a namespace is only reported', '/v1/nodes|n', [set(), node], [warning('')]],
    ['is not one that only has the name', podKey, [set({ namespace: 'other', uid: 'x' }), pod()], ['delete pods p']],
    ['is not one in the same namespace', podKey, [set(), pod()], []],
  ])('%s', (_, key, objects, expected) => {
    const view = createView([...spaces, ...objects], [...served, namespaces]);
    expect(describePlan(collector.reconcile(key, view, 0))).toEqual(expected);
  });
});
