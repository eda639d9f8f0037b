import assert from 'node:assert/strict';
import { canRunContainers } from '@trireme/programs';
import type { Node } from '@trireme/schema/types/core/v1';
import { expect, it } from 'vitest';
import { startCluster } from './cluster.ts';
import { checkNetworkPolicy, checkPodTraffic } from './pod-traffic.ts';
import { runTrial, type Trial } from './trial.ts';

/** A network plugin of a few lines. Like Calico, it gives a node another range than that of its Node. */
function plugin(prefix: string, addresses: readonly string[]): object {
  const ipam = { type: 'host-local', subnet: `${prefix}.10$n.0/24` };
  const network = { cniVersion: '1.0.0', name: 'own', plugins: [{ type: 'bridge', isDefaultGateway: true, ipam }] };
  const routes = addresses.map(
    (via, at) => `[ $n = ${at + 1} ] || ip route replace ${prefix}.10${at + 1}.0/24 via ${via}`,
  );
  const script = [
    'n=$(hostname | tr -dc 0-9)',
    ...routes,
    'cat >/cni/20-own.conflist <<END',
    JSON.stringify(network),
    'END',
    'sleep 3600',
  ];
  const container = {
    name: 'c',
    image: 'trireme.local/busybox',
    command: ['sh', '-ec', script.join('\n')],
    securityContext: { capabilities: { add: ['NET_ADMIN'] } },
    volumeMounts: [{ name: 'cni', mountPath: '/cni' }],
  };
  const labels = { app: 'plugin' };
  const volumes = [{ name: 'cni', hostPath: { path: '/etc/cni/net.d' } }];
  const spec = { hostNetwork: true, tolerations: [{ operator: 'Exists' }], containers: [container], volumes };
  return {
    apiVersion: 'apps/v1',
    kind: 'DaemonSet',
    metadata: { name: 'plugin' },
    spec: { selector: { matchLabels: labels }, template: { metadata: { labels }, spec } },
  };
}

async function run(trial: Trial): Promise<void> {
  const cluster = await startCluster(trial, { nodes: 2, flags: ['--pod-network=off'] });
  assert.equal((await cluster.kubectl('get nodes')).match(/NotReady/g)?.length, 2);
  const prefix = (await cluster.get<Node>('node/node-1')).spec?.podCIDR?.split('.', 2).join('.') ?? '';
  await cluster.apply(plugin(prefix, await cluster.nodeAddresses()));
  await checkPodTraffic(trial, cluster);
  await checkNetworkPolicy(trial, cluster, 'policies apply');
  const routes = await cluster.kubectl('exec daemonset/plugin -- ip route');
  assert.doesNotMatch(routes, new RegExp(`^${prefix}\\.\\d\\.0/24`, 'm'));
}

it.runIf(canRunContainers('a network plugin on real nodes'))(
  'a plugin replaces the built-in network',
  async () => {
    const outcome = await runTrial({ name: 'plugin', version: '', run }, { log: console.error });
    expect(outcome).toEqual({ result: 'passed', checks: expect.objectContaining({ length: 3 }) });
  },
  600_000,
);
