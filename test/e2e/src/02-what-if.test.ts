import { eventually } from '@trireme/programs';
import type { Pod } from '@trireme/schema/types/core/v1';
import type { Outcome } from '@trireme/what-if';
import { describe, expect } from 'vitest';
import { clusterName, kubectl, trireme } from './run.ts';
import { it, type Space } from './space.ts';

function deployment(name: string, script: string, cpu = '0'): object {
  const labels = { app: name, test: 'what-if' };
  const container = { name, image: 'busybox:1.36', command: ['sh', '-c', script], resources: { requests: { cpu } } };
  // It keeps a crashing container from being ready for a moment.
  const probe = script === 'exit 3' && { readinessProbe: { exec: { command: ['false'] } } };
  const spec = { terminationGracePeriodSeconds: 0, containers: [{ ...container, ...probe }] };
  return {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { name },
    spec: { selector: { matchLabels: labels }, template: { metadata: { labels }, spec } },
  };
}

const budget = {
  apiVersion: 'policy/v1',
  kind: 'PodDisruptionBudget',
  metadata: { name: 'guarded' },
  spec: { minAvailable: 1, selector: { matchLabels: { app: 'guarded' } } },
};

async function predict({ namespace }: Space, args: readonly string[], items: readonly object[] = []) {
  const input = JSON.stringify({ apiVersion: 'v1', kind: 'List', items });
  const done = await trireme(['what-if', ...args, '-n', namespace, '-o', 'json'], { input });
  expect(done.code, done.stderr).toBe(0);
  const { pods, blocked } = JSON.parse(done.stdout) as Outcome;
  const own = pods.filter(({ workload }) => workload.startsWith(`${namespace}/`));
  return {
    effects: own.map(({ effect }) => effect),
    newPods: own.map(({ workload, after }) => `${workload.split('/')[2]} ${after?.state} ${after?.node}`),
    blocked: blocked
      .filter(({ object }) => object.startsWith(`${namespace}/`))
      .map(({ object }) => object.split('/')[2]),
  };
}

function stateOf({ spec, status }: Pod): string {
  const [container] = status?.containerStatuses ?? [];
  if (container?.ready) return 'ready';
  if (container?.restartCount && !container.state?.running) return 'unready';
  return !spec.nodeName && status?.conditions?.length ? 'pending' : 'starting';
}

/** Waits until exactly these pods are new, and returns the names of all pods. */
function untilNew(space: Space, known: readonly string[], expected: readonly string[]): Promise<readonly string[]> {
  return eventually('the expected pods', async () => {
    const { items } = await space.getJson<{ items: Pod[] }>('pods');
    const fresh = items.filter(({ metadata }) => !known.includes(metadata.name));
    expect(fresh.map((pod) => `${pod.metadata.labels?.app} ${stateOf(pod)} ${pod.spec.nodeName}`)).toEqual(expected);
    expect(new Set(items.map(({ metadata }) => metadata.labels?.app)).size).toBe(items.length);
    return items.map(({ metadata }) => metadata.name);
  });
}

describe.skipIf(process.env.E2E_SKIP)('what-if', () => {
  it('predicts a manifest and a drain', async ({ space, onTestFinished }) => {
    onTestFinished(async () => void (await space.kubectl('uncordon node-1 node-2')));
    await space.kubectl('cordon node-1');
    await space.apply(
      deployment('crash', 'exit 3'),
      deployment('guarded', 'sleep 3600'),
      deployment('web', 'sleep 3600'),
      budget,
    );
    const first = await untilNew(space, [], ['crash unready node-2', 'guarded ready node-2', 'web ready node-2']);

    const change = [deployment('huge', 'sleep 3600', '4000'), deployment('web', 'sleep 7200')];
    const applied = await predict(space, ['-f', '-', '--name', clusterName], change);
    expect(applied.effects).toEqual(['pending', 'restarts']);
    expect((await space.kubectl('get deployments -o name')).trim().split('\n')).toHaveLength(3);
    await space.apply(...change);
    const second = await untilNew(space, first, applied.newPods);

    await space.kubectl('uncordon node-1');
    const drained = await predict(space, ['drain', 'node-2', '--kubeconfig', process.env.E2E_KUBECONFIG ?? '']);
    expect(drained.effects).toEqual(['unready', 'moves']);
    // kubectl would retry the blocked pod for ever, so that one gets a single eviction.
    await space.kubectl('drain node-2 --pod-selector test=what-if,app!=guarded');
    await untilNew(space, second, drained.newPods);
    const [name] = drained.blocked;
    const input = JSON.stringify({ apiVersion: 'policy/v1', kind: 'Eviction', metadata: { name } });
    const refusal = await kubectl(
      ['create', '--raw', `/api/v1/namespaces/${space.namespace}/pods/${name}/eviction`, '-f', '-'],
      { input },
    );
    expect(refusal.stderr).toContain('disruption budget');
  });
});
