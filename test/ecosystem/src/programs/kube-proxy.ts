import assert from 'node:assert/strict';
import { join } from 'node:path';
import { startCluster } from '../cluster.ts';
import type { Image } from '../image.ts';
import { checkPodTraffic } from '../pod-traffic.ts';
import { condaPackages } from '../sources/conda.ts';
import { debianPackages } from '../sources/debian.ts';
import type { Program } from '../trial.ts';

const version = '1.34.3';
const image = `registry.k8s.io/kube-proxy:v${version}`;

/** The parts of an image with a shell, iptables and nft. */
export async function iptablesImage(): Promise<Omit<Image, 'name'>> {
  const base = await debianPackages({
    suite: 'trixie',
    packages: ['iptables', 'nftables'],
    dependencies: true,
  });
  const names = ['iptables', 'ip6tables'].flatMap((name) => [name, `${name}-save`, `${name}-restore`]);
  return {
    base,
    shell: true,
    links: Object.fromEntries(names.map((name) => [`/usr/sbin/${name}`, 'xtables-nft-multi'])),
  };
}

export const kubeProxy: Program = {
  name: 'kube-proxy',
  version,
  async run(trial) {
    const programs = { '/kube-proxy': join(await condaPackages(`kubernetes-node=${version}`), 'bin/kube-proxy') };
    const built = { ...(await iptablesImage()), name: image, programs };
    const cluster = await startCluster(trial, { nodes: 2, flags: ['--service-proxy=off', '--network-policies=off'] });
    await cluster.load(built);
    await cluster.kubectl(
      'create clusterrolebinding kube-proxy --clusterrole=system:node-proxier --serviceaccount=kube-system:default',
    );
    const server = await cluster.kubectl(
      'get endpointslice kubernetes -o jsonpath={.endpoints[0].addresses[0]}:{.ports[0].port}',
    );
    await cluster.apply(daemonSet(server));
    await checkPodTraffic(trial, cluster);
    await trial.check('only kube-proxy has rules for Services', async () => {
      const address = await cluster.kubectl('get service server -o jsonpath={.spec.clusterIP}');
      const rules = await cluster.kubectl('exec -n kube-system daemonset/kube-proxy -- nft list ruleset');
      const tables = rules.split(/^table /m).filter((table) => table.includes(address));
      assert.deepEqual(
        tables.map((table) => table.split(' ', 2).join(' ')),
        ['ip kube-proxy'],
      );
    });
  },
};

/** Upstream has no manifest: each installer writes its own. */
function daemonSet(server: string): object {
  const [host, port] = server.split(':');
  const labels = { app: 'kube-proxy' };
  // The size of the connection table is a setting of the whole machine.
  const command = ['/kube-proxy', '--proxy-mode=nftables', '--conntrack-max-per-core=0'];
  const env = [
    { name: 'KUBERNETES_SERVICE_HOST', value: host },
    { name: 'KUBERNETES_SERVICE_PORT', value: port },
  ];
  const containers = [{ name: 'kube-proxy', image, command, env, securityContext: { privileged: true } }];
  return {
    apiVersion: 'apps/v1',
    kind: 'DaemonSet',
    metadata: { name: 'kube-proxy', namespace: 'kube-system' },
    spec: {
      selector: { matchLabels: labels },
      template: { metadata: { labels }, spec: { hostNetwork: true, containers } },
    },
  };
}
