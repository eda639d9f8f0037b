import { eventually, run } from '@trireme/programs';
import type { Pod } from '@trireme/schema/types/core/v1';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { networkNamespaceOf, nodeAddresses, pidOf, podsOf, status } from './cluster-state.ts';
import { claim, shell, webServer, workload } from './manifests.ts';
import { type OutsideClient, startOutsideTraffic } from './outside-traffic.ts';
import { requestPage } from './page-requests.ts';
import { inNamespace } from './space.ts';

/** Each instance continues the numbers on its volume. Two at the same time would write a number twice. */
const counter = shell(
  'n=$(tail -n 1 /data/numbers); while n=$((n + 1)); do echo $n >> /data/numbers; sleep 0.05; done',
  {
    readinessProbe: { exec: { command: ['test', '-s', '/data/numbers'] }, periodSeconds: 1 },
    volumeMounts: [{ name: 'data', mountPath: '/data' }],
  },
);

/** In Kubernetes, a deleted pod has to serve until all nodes know of it. A file stands for the usual sleep in preStop. */
const web = webServer('echo "version $VERSION from $(hostname)" > /www/index.html', {
  lifecycle: { preStop: { exec: { command: ['sh', '-c', 'while [ -e /tmp/hold ]; do sleep 0.2; done'] } } },
});

const failuresOf = (clients: readonly OutsideClient[]): readonly string[] =>
  clients.flatMap(({ way, node, failures }) => failures.map((failure) => `${way} at ${node}: ${failure}`));

describe.skipIf(process.env.E2E_SKIP)('under constant requests to load balancers, an Ingress and a Gateway', () => {
  const space = inNamespace('node-faults');
  let clients: readonly OutsideClient[] = [];
  const allSee = (text?: string) => Promise.all(clients.map(({ seen }) => seen(text)));
  const stopClients = () => Promise.all(clients.map(({ stop }) => stop()));

  beforeAll(async () => {
    await space.kubectl(`create namespace ${space.namespace}`);
    const set = { replicas: 2, podManagementPolicy: 'Parallel', volumeClaimTemplates: [claim('data')] };
    const updateStrategy = { rollingUpdate: { maxSurge: '100%', maxUnavailable: 0 } };
    await space.apply(
      workload('StatefulSet', 'counter', { containers: [counter] }, set),
      workload('DaemonSet', 'web', { terminationGracePeriodSeconds: 300, containers: [web] }, { updateStrategy }),
    );
    clients = await startOutsideTraffic(space);
  });
  afterAll(async () => {
    await stopClients();
    const counts = clients.map(
      ({ way, node, pages, failures }) => `${way} at ${node}: ${pages.length} pages, ${failures.length} failed`,
    );
    console.log(counts.join('\n'));
    await space.kubectl(`delete namespace ${space.namespace} --wait=false`);
  });

  it('restarts of the proxies fail no request, and clients with affinity keep their pod', async () => {
    await allSee();
    const restarts = [...(await nodeAddresses())].map(async ([node, host], index) => {
      const old = await pidOf(`${node}/proxy`);
      process.kill(old, index === 0 ? 'SIGKILL' : 'SIGTERM');
      await eventually('a new proxy', async () => (await pidOf(`${node}/proxy`)) !== old || undefined);
      await eventually('its rules', () => requestPage({ host, port: 10256, path: '/healthz' }));
    });
    await Promise.all(restarts);
    await allSee();
    expect(failuresOf(clients)).toEqual([]);
    const sticky = clients.filter(({ way }) => way === 'sticky-balancer');
    expect(sticky.map(({ pages }) => new Set(pages).size)).toEqual([1, 1]);
  });

  it('a rollout fails no request', async () => {
    const old = await podsOf(space, 'web');
    const names = old.map(({ metadata }) => metadata.name);
    await Promise.all(names.map((name) => space.kubectl(`exec ${name} -- touch /tmp/hold`)));
    await space.kubectl('set env daemonset/web VERSION=2');
    await allSee('version 2');
    for (const node of (await nodeAddresses()).keys()) await expect.poll(() => routedPods(node, old)).toEqual([]);
    await allSee();
    // The container can end before the command reports its success.
    await Promise.allSettled(names.map((name) => space.kubectl(`exec ${name} -- rm /tmp/hold`)));
    await space.until('delete', `pod ${names.join(' ')}`);
    await allSee('version 2');
    expect(failuresOf(clients)).toEqual([]);
  });

  it('a crash of a node fails only its own requests, and a stateful set keeps its data and runs each ordinal once', async () => {
    await space.until('jsonpath={.status.readyReplicas}=2', 'statefulset/counter');
    const counters = await podsOf(space, 'counter');
    const crashed = counters[0]?.spec.nodeName ?? '';
    const server = (await podsOf(space, 'web')).find(({ spec }) => spec.nodeName === crashed)?.metadata.name;
    const numbers = async (): Promise<readonly number[]> =>
      (await space.kubectl('exec counter-0 -- cat /data/numbers')).trim().split('\n').map(Number);
    const before = await numbers();

    // Kubelet, containerd with its shims, and both proxies. The containers survive them: the next kubelet has to end them.
    const processes = (await run('ip', ['netns', 'pids', networkNamespaceOf(crashed)])).stdout.trim().split('\n');
    expect(processes.length).toBeGreaterThanOrEqual(5);
    // Short-lived ones, such as probes, may have ended already.
    await run('kill', ['-9', ...processes]);

    await space.until('jsonpath={.status.containerStatuses[0].restartCount}=1', `pod counter-0 ${server}`);
    await space.until('condition=Ready', `pod counter-0 ${server}`);
    const after = await numbers();
    expect(after.length).toBeGreaterThan(before.length);
    expect(after).toEqual(after.map((_, index) => index + 1));
    const uids = (list: readonly Pod[]): unknown => list.map(({ metadata }) => metadata.uid);
    expect(uids(await podsOf(space, 'counter'))).toEqual(uids(counters));

    await allSee();
    expect(failuresOf(clients.filter(({ node }) => node === crashed))).not.toEqual([]);
    // With the policy Cluster, other nodes send connections to a lost pod until the API reports the loss, as kube-proxy does.
    const spared = clients.filter(
      ({ node, way }) => node !== crashed && way !== 'balancer' && way !== 'sticky-balancer',
    );
    // Ingress and Gateway try another pod, unless the lost one had begun its answer.
    for (const { way, failures } of spared) expect(failures, way).toBeOneOf([[], ['aborted']]);
  });

  it('the processes that serve HTTP end with the last Ingress and Gateway', async () => {
    await stopClients();
    const serving = async () => (await status()).processes.filter(({ name }) => name.endsWith('/http-proxy'));
    expect(await serving()).toHaveLength(2);
    await space.kubectl('delete ingress/web gateway/web');
    await expect.poll(serving).toEqual([]);
  });
});

/** The names of the pods whose addresses are in the service rules of the node. */
async function routedPods(node: string, pods: readonly Pod[]): Promise<readonly string[]> {
  const { stdout } = await run('ip', ['netns', 'exec', networkNamespaceOf(node), 'nft', 'list table ip trireme']);
  const addresses = new Set(stdout.match(/(\d+\.){3}\d+/g));
  expect(addresses.size).toBeGreaterThan(0);
  return pods.filter((pod) => addresses.has(pod.status?.podIP ?? '')).map(({ metadata }) => metadata.name);
}
