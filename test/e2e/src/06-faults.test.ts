import { eventually, waitLimit } from '@trireme/programs';
import type { Deployment } from '@trireme/schema/types/apps/v1';
import type { Node, Pod } from '@trireme/schema/types/core/v1';
import { beforeAll, describe, expect, it } from 'vitest';
import { pidOf, status } from './cluster-state.ts';
import { applyHello, getJson, mustKubectl } from './run.ts';
import { startWriters } from './writers.ts';

/** All pods of the deployment are ready, and so is the deployment. */
const allReady = async (): Promise<true | undefined> => {
  const deployment = await getJson<Deployment>('deployment', 'hello');
  const pods = (await getJson<{ items: readonly Pod[] }>('pods', '-A')).items;
  const ongoing = pods.filter((pod) => !['Succeeded', 'Failed'].includes(pod.status?.phase ?? ''));
  const ready = ongoing.every((pod) =>
    pod.status?.conditions?.some((each) => each.type === 'Ready' && each.status === 'True'),
  );
  return ready && ongoing.length >= 3 && deployment.status?.readyReplicas === 3 ? true : undefined;
};

/** Starts a new pod, since old pods can still look ready when the cluster no longer works. */
async function runsNewPodOn(node: string): Promise<void> {
  const name = `after-fault-${node}`;
  const overrides = JSON.stringify({ spec: { nodeName: node } });
  await mustKubectl(['run', name, '--image=busybox:1.36', '--overrides', overrides, '--', 'sleep', '3600']);
  await mustKubectl(['wait', `pod/${name}`, '--for=condition=Ready', waitLimit]);
  expect(await mustKubectl(['exec', name, '--', 'hostname'])).toBe(`${name}\n`);
  await mustKubectl(['delete', 'pod', name, '--now']);
}

describe.skipIf(process.env.E2E_SKIP)('faults', () => {
  beforeAll(applyHello);

  it('kill -9 of the leader during many writes loses no acknowledged write', async () => {
    const writers = startWriters({ clients: 10 });
    const morePuts = async (): Promise<void> => {
      const before = writers.acknowledged();
      await expect.poll(writers.acknowledged).toBeGreaterThan(before + 500);
    };
    await morePuts();
    const leader = (await status()).members.find((member) => member.leader);
    const pid = await pidOf(`server-${leader?.ordinal}`);
    process.kill(pid, 'SIGKILL');
    await morePuts();
    const outcome = await writers.stop();
    expect(outcome.lost).toEqual([]);
    // The store's tests on virtual time check how long this takes.
    console.log(
      `${outcome.acknowledged.length} writes acknowledged; the longest pause was ${outcome.longestPauseMs.toFixed(0)} ms`,
    );
    await eventually('all members ready again', async () =>
      (await status()).members.every((member) => member.state === 'ready') ? true : undefined,
    );
    await eventually('all pods ready', allReady);
  });

  it('kill -9 of a kubelet touches no container', async () => {
    const startsOf = async (): Promise<unknown> =>
      (await getJson<{ items: readonly Pod[] }>('pods', '-l', 'app=hello')).items
        .map((pod) => [
          pod.metadata.name,
          pod.status?.containerStatuses?.[0]?.containerID,
          pod.status?.containerStatuses?.[0]?.restartCount,
        ])
        .sort();
    const before = await startsOf();
    process.kill(await pidOf('agent-1'), 'SIGKILL');
    await eventually('the kubelet is back', async () => {
      const found = (await status()).processes.find((each) => each.name === 'agent-1');
      return found?.state === 'running' && found.restarts > 0 ? true : undefined;
    });
    await eventually('node Ready', nodesReady);
    await eventually('all pods ready', allReady);
    expect(await startsOf()).toEqual(before);
    await runsNewPodOn('node-1');
  });

  it("kill -9 of one node's containerd, and every pod is Ready again", async () => {
    process.kill(await pidOf('node-2/containerd'), 'SIGKILL');
    await eventually('containerd is back', async () => {
      const found = (await status()).processes.find((each) => each.name === 'node-2/containerd');
      return found?.state === 'running' && found.restarts > 0 ? true : undefined;
    });
    await eventually('nodes Ready', nodesReady);
    await eventually('all pods ready', allReady);
    await runsNewPodOn('node-2');
  });
});

async function nodesReady(): Promise<true | undefined> {
  const nodes = (await getJson<{ items: readonly Node[] }>('nodes')).items;
  const ready = nodes.filter((node) =>
    node.status?.conditions?.some((each) => each.type === 'Ready' && each.status === 'True'),
  );
  return ready.length === 2 ? true : undefined;
}
