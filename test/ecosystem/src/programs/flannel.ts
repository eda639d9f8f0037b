import assert from 'node:assert/strict';
import { join } from 'node:path';
import type { Image } from '../image.ts';
import { prepareForPlugin, startMachines } from '../machine-cluster.ts';
import { checkNetworkPolicy, checkPodTraffic } from '../pod-traffic.ts';
import { debianPackages } from '../sources/debian.ts';
import { goProgram } from '../sources/go.ts';
import type { Program } from '../trial.ts';
import { iptablesImage } from './kube-proxy.ts';

const version = '0.28.11';
const module = `github.com/flannel-io/flannel@v${version}`;
/** Later manifests ask for CNI 1.0.0, which the packaged plugin `flannel` lacks. */
const manifestVersion = '0.28.4';
/** Only the backend for Tencent's cloud uses it. Go's proxies lack some of its thousands of versions. */
const cloudSdk = 'github.com/tencentcloud/tencentcloud-sdk-go/tencentcloud/vpc';

async function images(): Promise<readonly Image[]> {
  const edits = [`-replace=${cloudSdk}=${cloudSdk}@v1.3.75`];
  const programs = { '/opt/bin/flanneld': await goProgram({ module, package: '.', cgo: true, edits }) };
  // The CNI plugin `flannel` was one of CNI's own plugins until 0.9.
  const plugins = await debianPackages({ suite: 'bullseye', packages: ['containernetworking-plugins'] });
  const files = { '/flannel': join(plugins, 'usr/lib/cni/flannel') };
  return [
    { ...(await iptablesImage()), name: `ghcr.io/flannel-io/flannel:v${manifestVersion}`, programs },
    { name: 'ghcr.io/flannel-io/flannel-cni-plugin:v1.9.1-flannel1', files, shell: true },
  ];
}

export const flannel: Program = {
  name: 'flannel',
  version,
  async run(trial) {
    const manifest = trial.given(`flannel-${manifestVersion}/Documentation/kube-flannel.yml`);
    const built = await images();
    // The manifest names 10.244.0.0/16, which a cluster of `up` on this machine may have.
    const { machines, startAgents } = await startMachines(trial, 2);
    for (const machine of machines) await prepareForPlugin(machine);
    const cluster = await startAgents('--pod-network=off');
    await cluster.load(...built);
    await trial.check('the nodes are Ready only with the plugin', async () => {
      assert.equal((await cluster.kubectl('get nodes')).match(/NotReady/g)?.length, 2);
      await cluster.kubectl(['apply', '-f', manifest]);
      for (const node of ['node-1', 'node-2']) await cluster.until('condition=Ready', `node/${node}`);
    });
    await checkPodTraffic(trial, cluster);
    await trial.check("flannel's tunnel is the only route to the other node's pods", async () => {
      const routes = await cluster.kubectl(
        'exec -n kube-flannel daemonset/kube-flannel-ds -c kube-flannel -- ip route',
      );
      assert.deepEqual(
        routes.match(/^10\.244\.\d+\.0\/24 via .*/gm)?.map((line) => /dev (\S+)/.exec(line)?.[1]),
        ['flannel.1'],
      );
    });
    await checkNetworkPolicy(trial, cluster, "the built-in policies apply to flannel's pods");
  },
};
