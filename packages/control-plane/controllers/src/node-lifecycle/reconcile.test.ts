import type { ApiObject } from '@trireme/schema';
import type { Lease } from '@trireme/schema/types/coordination/v1';
import type { Node, NodeCondition, Pod, Taint, Toleration } from '@trireme/schema/types/core/v1';
import { describe, expect, it } from 'vitest';
import { createPodGarbageCollector } from '../pod-gc/reconcile.ts';
import { createTaintEvictionController, evictionTimeMs } from '../taint-eviction/reconcile.ts';
import { createView, describePlan } from '../testing/index.ts';
import { createNodeLifecycleController } from './reconcile.ts';
import { taintsFor } from './taints.ts';

const startMs = Date.parse('2026-01-02T00:00:00Z');
const at = (ms: number): string => `${new Date(startMs + ms).toISOString().slice(0, 19)}Z`;
const ready = (status: 'True' | 'False' | 'Unknown'): NodeCondition => ({ type: 'Ready', status, reason: 'r' });
const node = (name: string, conditions: readonly NodeCondition[], taints?: readonly Taint[]): Node => ({
  apiVersion: 'v1',
  kind: 'Node',
  metadata: { name, uid: `uid-${name}` },
  spec: taints ? { taints } : {},
  status: { conditions },
});
const lease = (name: string, renewTime: string): Lease => ({
  apiVersion: 'coordination.k8s.io/v1',
  kind: 'Lease',
  metadata: { name, namespace: 'kube-node-lease' },
  spec: { renewTime },
});
const pod = (name: string, nodeName: string | undefined, more: Partial<Pod['metadata']> = {}, spec = {}): Pod => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name, namespace: 'ns', uid: `uid-${name}`, resourceVersion: '4', ...more },
  spec: { containers: [], ...(nodeName ? { nodeName } : {}), ...spec },
  status: { phase: 'Running', conditions: [{ type: 'Ready', status: 'True' }] },
});

describe('a silent node', () => {
  it('is lost after 40 s without a new heartbeat, whatever its own clock shows', () => {
    const controller = createNodeLifecycleController();
    // The node's clock is a day behind; only that its lease changes counts.
    const look = (ms: number, renewTime: string) =>
      controller.reconcile('a', createView([node('a', [ready('True')]), lease('a', renewTime)]), startMs + ms);
    expect(look(0, 't0').requeueAfterMs).toBe(40_000);
    expect(look(30_000, 't1').requeueAfterMs).toBe(40_000);
    expect(describePlan(look(69_999, 't1'))).toEqual([]);
    expect(describePlan(look(70_000, 't1'))[0]).toBe('update-status nodes a');
    expect(describePlan(look(70_001, 't2'))).toEqual([]);
  });

  it('gets Unknown conditions, taints, and pods that are not ready', () => {
    const controller = createNodeLifecycleController();
    const objects = [
      node('a', [ready('True'), { type: 'MemoryPressure', status: 'False' }]),
      node('b', [ready('True')]),
      pod('p', 'a'),
      pod('q', 'b'),
    ];
    controller.reconcile('a', createView(objects), startMs);
    const plan = controller.reconcile('a', createView(objects), startMs + 40_000);
    const [status] = plan.actions;
    const conditions = status?.type === 'update-status' ? (status.object as Node).status?.conditions : [];
    expect(conditions?.map((each) => `${each.type} ${each.status} ${each.reason}`)).toEqual([
      'Ready Unknown NodeStatusUnknown',
      'MemoryPressure Unknown NodeStatusUnknown',
      'DiskPressure Unknown NodeStatusNeverUpdated',
      'PIDPressure Unknown NodeStatusNeverUpdated',
    ]);
    const added = at(40_000);
    expect(describePlan(plan).slice(1)).toEqual([
      `patch nodes a {"spec":{"taints":[{"key":"node.kubernetes.io/unreachable","effect":"NoSchedule","timeAdded":"${added}"},{"key":"node.kubernetes.io/unreachable","effect":"NoExecute","timeAdded":"${added}"}]}}`,
      'event Normal NodeNotReady: Node a status is now: NodeNotReady',
      `patch pods p {"status":{"conditions":[{"type":"Ready","status":"False","lastTransitionTime":"${added}"}]}}`,
      'event Warning NodeNotReady: Node is not ready',
    ]);
  });

  it('does not evict when every node is silent', () => {
    const controller = createNodeLifecycleController();
    const view = createView([node('a', [ready('True')])]);
    controller.reconcile('a', view, startMs);
    const [, taint] = describePlan(controller.reconcile('a', view, startMs + 40_000));
    expect(taint).toContain('NoSchedule');
    expect(taint).not.toContain('NoExecute');
  });

  it('has a longer grace period if it has never reported', () => {
    const controller = createNodeLifecycleController();
    const view = createView([node('a', [])]);
    expect(controller.reconcile('a', view, startMs).requeueAfterMs).toBe(60_000);
    expect(describePlan(controller.reconcile('a', view, startMs + 59_000))).toEqual([]);
    expect(describePlan(controller.reconcile('a', view, startMs + 60_000))[0]).toBe('update-status nodes a');
  });
});

describe('taints', () => {
  const mine = { key: 'mine', effect: 'NoSchedule' } as const;
  const texts = (conditions: readonly NodeCondition[], before: readonly Taint[] = [], unschedulable = false) => {
    const tainted = node('a', conditions, before);
    const cordoned = unschedulable ? { ...tainted, spec: { ...tainted.spec, unschedulable } } : tainted;
    return taintsFor(cordoned, true, at(0)).map(({ key, effect, timeAdded }) =>
      [key, effect, timeAdded].join(' ').trim(),
    );
  };
  const earlier = { key: 'node.kubernetes.io/unreachable', effect: 'NoExecute', timeAdded: at(-60_000) } as const;
  it.each([
    ['of other programs stay', [ready('True')], [mine], ['mine NoSchedule']],
    ['are removed when the node is ready again', [ready('True')], [earlier, mine], ['mine NoSchedule']],
    [
      'that remain keep their time',
      [ready('Unknown')],
      [earlier],
      [`${earlier.key} NoExecute ${earlier.timeAdded}`, `${earlier.key} NoSchedule ${at(0)}`],
    ],
    [
      'follow pressure conditions',
      [ready('True'), { type: 'DiskPressure', status: 'True' }],
      [],
      [`node.kubernetes.io/disk-pressure NoSchedule ${at(0)}`],
    ],
    [
      'change with the condition',
      [ready('False')],
      [earlier],
      [`node.kubernetes.io/not-ready NoSchedule ${at(0)}`, `node.kubernetes.io/not-ready NoExecute ${at(0)}`],
    ],
  ] as const)('%s', (_, conditions, before, expected) => {
    expect(texts(conditions, before)).toEqual(expected);
  });

  it('show that a node is cordoned', () => {
    expect(texts([ready('True')], [], true)).toEqual([`node.kubernetes.io/unschedulable NoSchedule ${at(0)}`]);
  });
});

describe('tolerations', () => {
  const taint: Taint = { key: 'k', value: 'v', effect: 'NoExecute', timeAdded: at(0) };
  const other: Taint = { key: 'l', effect: 'NoExecute', timeAdded: at(10_000) };
  const all = (tolerationSeconds?: number): Toleration => ({
    operator: 'Exists',
    ...(tolerationSeconds === undefined ? {} : { tolerationSeconds }),
  });
  it.each([
    ['not tolerated', [taint], [], 5000],
    ['tolerated without a limit', [taint], [all()], undefined],
    ['tolerated for some time', [taint], [all(300)], 300_000],
    [
      'tolerated for the shortest of several times',
      [taint],
      [all(300), { key: 'k', operator: 'Exists', tolerationSeconds: 20 }],
      20_000,
    ],
    ['until the first of several taints', [taint, other], [all(300)], 300_000],
    ['one of several not tolerated', [taint, other], [{ key: 'k', operator: 'Exists' }], 5000],
  ] as const)('%s', (_, taints, tolerations, expected) => {
    const due = evictionTimeMs(taints, tolerations, startMs + 5000);
    expect(due === undefined ? undefined : due - startMs).toBe(expected);
  });

  it('count from the arrival of a pod that comes after the taint', () => {
    const late = pod('p', 'a', { creationTimestamp: at(400_000) }, { tolerations: [all(300)] });
    const view = createView([node('a', [], [taint]), late]);
    const plan = createTaintEvictionController().reconcile('ns/p', view, startMs + 401_000);
    expect(plan).toEqual({ actions: [], requeueAfterMs: 299_000 });
  });

  it('leave a node two minutes to return after the whole cluster was off', () => {
    const controller = createTaintEvictionController();
    const lost = { ...taint, key: 'node.kubernetes.io/unreachable' };
    const view = createView([node('a', [], [lost]), pod('p', 'a', {}, { tolerations: [all(300)] })]);
    const bootMs = startMs + 86_400_000;
    expect(controller.reconcile('ns/p', view, bootMs)).toEqual({ actions: [], requeueAfterMs: 120_000 });
    expect(describePlan(controller.reconcile('ns/p', view, bootMs + 120_000))).toContain('delete pods p');
  });

  it('delete the pod with an event and a condition', () => {
    const controller = createTaintEvictionController();
    const tainted = node('a', [], [taint]);
    const tolerant = pod('p', 'a', {}, { tolerations: [all(300)] });
    const early = controller.reconcile('ns/p', createView([tainted, tolerant]), startMs + 100_000);
    expect([early.requeueAfterMs, describePlan(early)]).toEqual([200_000, []]);
    expect(describePlan(controller.reconcile('ns/p', createView([tainted, tolerant]), startMs + 300_000))).toEqual([
      'event Normal TaintManagerEviction: Marking for deletion Pod ns/p',
      expect.stringContaining('"reason":"DeletionByTaintManager"'),
      'delete pods p',
    ]);
  });
});

describe('pods that no kubelet can delete', () => {
  const look = (
    objects: readonly ApiObject[],
    ms = 0,
    collector = createPodGarbageCollector({ terminatedPodThreshold: 1 }),
  ) => collector.reconcile('ns/p', createView(objects), startMs + ms);
  const deleting = { deletionTimestamp: at(0) };

  it('are deleted some time after their node', () => {
    const collector = createPodGarbageCollector();
    expect(look([pod('p', 'gone')], 0, collector).requeueAfterMs).toBe(40_000);
    const plan = look([pod('p', 'gone')], 40_000, collector);
    expect(describePlan(plan)).toEqual([expect.stringContaining('"phase":"Failed"'), 'delete pods p']);
    expect(plan.actions).toMatchObject([{ onlyIfGone: [{ name: 'gone' }] }, { onlyIfGone: [{ name: 'gone' }] }]);
    look([pod('p', 'gone'), node('gone', [])], 41_000, collector);
    expect(look([pod('p', 'gone')], 42_000, collector).requeueAfterMs).toBe(40_000);
  });

  it('end with the generation that the collector saw', () => {
    const collector = createPodGarbageCollector();
    const orphan = pod('p', 'gone', { generation: 3 });
    look([orphan], 0, collector);
    expect(look([orphan], 40_000, collector).actions[0]).toMatchObject({
      patch: {
        status: {
          observedGeneration: 3,
          conditions: expect.arrayContaining([
            expect.objectContaining({ type: 'DisruptionTarget', observedGeneration: 3 }),
          ]),
        },
      },
    });
    expect(look([pod('p', undefined, { ...deleting, generation: 2 })]).actions[0]).toMatchObject({
      patch: { status: { observedGeneration: 2 } },
    });
  });

  it('are checked on an existing node only if it was missing before, which resets its time', () => {
    const collector = createPodGarbageCollector();
    const keysWith = (...objects: ApiObject[]) =>
      collector.watches[0]?.keys(pod('p', 'a'), createView(objects), undefined);
    expect(keysWith(node('a', []))).toEqual([]);
    expect(keysWith()).toHaveLength(1);
    look([pod('p', 'a')], 0, collector);
    expect(keysWith(node('a', []))).toHaveLength(1);
  });

  it('get the same time if they are created for a node that is known to be missing', () => {
    const collector = createPodGarbageCollector();
    look([pod('p', 'gone')], 0, collector);
    const replacement = pod('p', 'gone', { creationTimestamp: at(41_000) });
    expect(look([replacement], 42_000, collector)).toEqual({ actions: [], requeueAfterMs: 39_000 });
  });

  it('are deleted if they have no node, or if their node is out of service', () => {
    expect(look([pod('p', undefined, deleting)]).actions).toMatchObject([
      { subresource: 'status', patch: { status: { phase: 'Failed' } } },
      { type: 'delete', gracePeriodSeconds: 0 },
    ]);
    expect(describePlan(look([pod('p', undefined)]))).toEqual([]);
    const out = node('a', [ready('Unknown')], [{ key: 'node.kubernetes.io/out-of-service', effect: 'NoExecute' }]);
    expect(describePlan(look([pod('p', 'a', deleting), out]))).toHaveLength(2);
    expect(describePlan(look([pod('p', 'a', deleting), node('a', [ready('Unknown')])]))).toEqual([]);
  });

  it('are deleted if the API server has marked them without a grace period and failed to remove them', () => {
    const marked = { ...deleting, deletionGracePeriodSeconds: 0 };
    const objects = [pod('p', 'a', marked), node('a', [ready('Unknown')])];
    expect(look(objects)).toEqual({ actions: [], requeueAfterMs: 2000 });
    expect(describePlan(look(objects, 2000))).toEqual(['delete pods p']);
    expect(describePlan(look([pod('p', 'a', { ...marked, finalizers: ['a/b'] }), node('a', [])], 2000))).toEqual([]);
  });

  it('are deleted from the oldest if too many have ended', () => {
    const ended = (name: string, ms: number): Pod => ({
      ...pod(name, 'a', { creationTimestamp: at(ms) }),
      status: { phase: 'Succeeded' },
    });
    const objects = [ended('newest', 9000), ended('oldest', 0), ended('middle', 5000), pod('runs', 'a')];
    const collector = createPodGarbageCollector({ terminatedPodThreshold: 1 });
    expect(describePlan(collector.reconcile('terminated', createView(objects), startMs))).toEqual([
      'delete pods oldest',
      'delete pods middle',
    ]);
  });
});
