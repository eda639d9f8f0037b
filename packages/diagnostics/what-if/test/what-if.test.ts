import {
  type Change,
  createCluster,
  type Difference,
  differenceOf,
  exitAfter,
  type Outcome,
  type SimulatedCluster,
  whatIf,
} from '@trireme/cluster/node';
import { nodes, pods } from '@trireme/schema/resources';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';

interface Shape {
  readonly replicas?: number;
  readonly cpu?: string;
  readonly image?: string;
  readonly metadata?: object;
  readonly spec?: object;
  readonly pod?: object;
  readonly container?: object;
}

const object = (apiVersion: string, kind: string, name: string, rest: object, metadata: object = {}) =>
  JSON.stringify({ apiVersion, kind, metadata: { name, ...metadata }, ...rest });
const tolerations = [
  { key: 'node.kubernetes.io/unreachable', operator: 'Exists', effect: 'NoExecute', tolerationSeconds: 50 },
];

function workload(kind: string, name: string, { replicas, cpu = '0', image = name, ...more }: Shape = {}): string {
  const labels = { app: name };
  const containers = [{ name, image, resources: { requests: { cpu } }, ...more.container }];
  const template = { metadata: { labels }, spec: { containers, tolerations, ...more.pod } };
  return object(
    'apps/v1',
    kind,
    name,
    { spec: { replicas, selector: { matchLabels: labels }, template, ...more.spec } },
    more.metadata,
  );
}

const readinessProbe = { httpGet: { port: 80 } };
const web = (replicas: number, more: Shape = {}) => workload('Deployment', 'web', { replicas, cpu: '1', ...more });
const budget = (minAvailable: number) =>
  object('policy/v1', 'PodDisruptionBudget', 'web', {
    spec: { minAvailable, selector: { matchLabels: { app: 'web' } } },
  });
const claim = {
  metadata: { name: 'data' },
  spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } },
};

/** The cluster that the answers are about. It is no copy, and its programs have behaviours that a snapshot does not tell. */
let real: SimulatedCluster;

beforeAll(async () => {
  real = await createCluster({
    time: 'virtual',
    seed: 7,
    capacity: { cpus: 4 },
    store: { heartbeatMs: 2000, electionTimeoutMs: 10_000 },
    images: {
      crash: { program: exitAfter(0, 3) },
      typo: { pullError: { code: 'image-not-found', message: 'typo: not found' } },
      deaf: { serve: () => undefined },
    },
  });
  const manifests = [
    web(2, { pod: { nodeSelector: { 'kubernetes.io/hostname': 'node-1' } } }),
    workload('DaemonSet', 'agent'),
    workload('StatefulSet', 'db', { spec: { volumeClaimTemplates: [claim] } }),
    workload('StatefulSet', 'queue', { metadata: { annotations: { 'trireme.dev/failover': 'true' } } }),
    workload('Deployment', 'crash'),
    workload('Deployment', 'typo'),
    workload('Deployment', 'deaf', { container: { readinessProbe } }),
    workload('Deployment', 'needy', { container: { envFrom: [{ configMapRef: { name: 'settings' } }] } }),
  ];
  await real.apply(manifests.join('\n---\n'));
  await real.sleep(10_000);
});
afterAll(() => real.stop());

/** Predicts the change, really makes it, and compares. Returns the prediction. */
async function agree(
  change: Change,
  expected: readonly string[],
  make: () => Promise<unknown> = () => real.sleep(20_000),
): Promise<Outcome> {
  const before = await real.snapshot();
  const predicted = await whatIf(before, change);
  for (const manifest of change.apply ?? []) await real.apply(manifest);
  await make();
  const happened = differenceOf(before, await real.snapshot());
  expect(effects(predicted)).toEqual(expected);
  expect(facts(predicted)).toEqual(facts(happened));
  expect(predicted.unknowns.join()).not.toMatch(/without your change|come to rest/);
  return predicted;
}

function effects({ pods: changes }: Difference): readonly string[] {
  const lines = changes.map(({ workload: name, effect, after }) =>
    `${name.split('/')[2]} ${effect} ${after?.node ?? ''}`.trim(),
  );
  return [...Map.groupBy(lines.sort(), (line) => line)].map(([line, { length }]) => `${length} ${line}`);
}

/** Everything but the generated names of pods, which reasons contain too. */
const facts = (difference: Difference) => ({
  pods: effects(difference),
  stillPending: difference.stillPending.length,
  workloads: difference.workloads.map(({ reason, ...numbers }) => ({ ...numbers, isRefused: reason !== undefined })),
  nodes: difference.nodes,
});

const cordon = (name: string, unschedulable: boolean) =>
  real.client.resource(nodes).patch({ name }, { type: 'merge', body: { spec: { unschedulable } } });

async function drain(name: string): Promise<void> {
  await cordon(name, true);
  const resource = real.client.resource(pods);
  for (let round = 0; round < 4; round++) {
    const { items } = await resource.list({ fieldSelector: `spec.nodeName=${name}`, labelSelector: 'app!=agent' });
    for (const { metadata } of items) {
      await resource
        .createSubresource(metadata, 'eviction', { apiVersion: 'policy/v1', kind: 'Eviction', metadata })
        .catch((error: Error) => expect(error.message).toContain('disruption budget'));
    }
    await real.sleep(5000);
  }
}

// Each case starts from the result of the one before.
describe('what-if agrees with what then happens', { shuffle: false }, () => {
  it('for a manifest that changes nothing', async () => {
    expect((await agree({ apply: [workload('DaemonSet', 'agent')] }, [])).workloads).toEqual([]);
  });

  it('for a ConfigMap that a pod waits for', async () => {
    await agree({ apply: [object('v1', 'ConfigMap', 'settings', {})] }, ['1 needy starts node-1']);
  });

  it('for a rollout with a slow probe', async () => {
    const slow = web(2, {
      pod: { nodeSelector: { 'kubernetes.io/hostname': 'node-1' } },
      container: { readinessProbe: { ...readinessProbe, initialDelaySeconds: 20 } },
    });
    await agree({ apply: [slow] }, ['2 web restarts node-1'], () => real.sleep(50_000));
  });

  it('for more replicas than fit', async () => {
    const { pods: changes } = await agree({ apply: [workload('Deployment', 'batch', { replicas: 3, cpu: '1' })] }, [
      '1 batch pending',
      '2 batch starts node-1',
    ]);
    expect(changes.find(({ effect }) => effect === 'pending')?.reason).toContain('1 Insufficient cpu');
  });

  it('for a new node', async () => {
    await agree(
      { addNodes: { count: 1, like: 'node-1' } },
      ['1 agent starts node-2', '1 batch starts node-2'],
      async () => {
        await real.addNode();
        await real.sleep(20_000);
      },
    );
  });

  it('for a node selector that the manifest no longer has', async () => {
    await agree({ apply: [web(2)] }, ['2 web moves node-2']);
  });

  it('for a quota that refuses pods', async () => {
    const metadata = { namespace: 'team' };
    await real.apply(object('v1', 'Namespace', 'team', {}));
    await real.apply(object('v1', 'ResourceQuota', 'pods', { spec: { hard: { pods: '0' } } }, metadata));
    const { workloads } = await agree({ apply: [workload('Deployment', 'extra', { metadata })] }, []);
    expect(workloads).toMatchObject([
      { after: { ready: 0, wanted: 1 }, reason: expect.stringContaining('exceeded quota') },
    ]);
  });

  it('for a drain that a budget blocks', async () => {
    const { blocked } = await agree({ apply: [budget(2)], drain: ['node-2'] }, ['1 batch moves node-1'], () =>
      drain('node-2'),
    );
    expect(blocked.map(({ reason }) => reason)).toEqual(
      Array(2).fill('The disruption budget web needs 2 healthy pods and has 2 currently'),
    );
  });

  it('for a larger quota', async () => {
    const quota = object('v1', 'ResourceQuota', 'pods', { spec: { hard: { pods: '2' } } }, { namespace: 'team' });
    await agree({ apply: [quota] }, ['1 extra starts node-1'], () => real.sleep(60_000));
  });

  it('for a pod that preempts another', async () => {
    const urgent = [
      object('scheduling.k8s.io/v1', 'PriorityClass', 'high', { value: 10 }),
      workload('Deployment', 'urgent', { cpu: '2', pod: { priorityClassName: 'high' } }),
    ];
    const { pods: changes } = await agree({ apply: urgent }, ['1 batch pending', '1 urgent starts node-1']);
    expect(changes[0]?.reason).toContain('preempted');
  });

  it('for a drain that a budget lets through pod by pod', async () => {
    const apply = [budget(1), workload('Deployment', 'batch', { replicas: 0, cpu: '1' })];
    const { blocked } = await agree({ apply, drain: ['node-2'] }, ['3 batch stops', '2 web moves node-1'], () =>
      drain('node-2'),
    );
    expect(blocked).toEqual([]);
  });

  it('for a node that dies', async () => {
    await cordon('node-2', false);
    // The taint of the cordon goes a moment later.
    await real.sleep(1000);
    const expected = [
      '1 agent lost node-1',
      '1 crash unready node-2',
      '1 db lost node-1',
      '1 deaf unready node-2',
      '1 extra moves node-2',
      '1 needy moves node-2',
      '1 queue moves node-2',
      '1 typo unready node-2',
      '1 urgent moves node-2',
      '2 web moves node-2',
    ];
    await agree({ kill: ['node-1'] }, expected, async () => {
      real.nodes[0]?.kill();
      real.nodes[0]?.runtime.killAll();
      await real.sleep(150_000);
    });
  });

  it('for the drain of a dead node', async () => {
    const { blocked } = await agree({ drain: ['node-1'] }, [], () => drain('node-1'));
    expect(blocked).toContainEqual({ object: 'default/pod/db-0', reason: expect.stringContaining('its node is down') });
  });
});
