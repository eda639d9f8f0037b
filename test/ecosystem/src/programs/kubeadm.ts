import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Machine } from '@trireme/machines';
import { eventually } from '@trireme/programs';
import type { Cluster } from '../cluster.ts';
import { writeImage } from '../image.ts';
import { prepareForPlugin, startMachines } from '../machine-cluster.ts';
import { checkPodTraffic } from '../pod-traffic.ts';
import { condaPackages } from '../sources/conda.ts';
import { needPrograms, type Program, type Trial } from '../trial.ts';
import { addBridge, machineSettings, prepareUpstreamNode, shellImage } from '../upstream-node.ts';

const version = '1.34.3';
const examples = join(import.meta.dirname, '../../../../examples/kubeadm');
/** The size of the connection table is a setting of the whole machine. */
const proxyConfig = `---
apiVersion: kubeproxy.config.k8s.io/v1alpha1
kind: KubeProxyConfiguration
mode: nftables
conntrack: { maxPerCore: 0 }
`;
/** As in the unit of kubeadm's packages. */
const kubeletFlags = [
  '--bootstrap-kubeconfig=/etc/kubernetes/bootstrap-kubelet.conf',
  '--kubeconfig=/etc/kubernetes/kubelet.conf',
  '--config=/var/lib/kubelet/config.yaml',
];

/** Follows docs/guides/upstream-kubelet.md. node-1 has the server and an agent, node-2 has Kubernetes' kubelet. */
export const kubeadm: Program = {
  name: 'kubeadm',
  version,
  async run(trial) {
    needPrograms('curl', 'ctr');
    const bin = join(await condaPackages(`kubernetes-node=${version}`), 'bin');
    const programs = { '/usr/local/bin/kube-proxy': join(bin, 'kube-proxy'), '/usr/sbin/nft': '/usr/sbin/nft' };
    const proxyImage = { name: `registry.k8s.io/kube-proxy:v${version}`, programs };
    const proxy = await writeImage(proxyImage, trial.directory);
    const shell = await writeImage({ name: shellImage, shell: true, command: ['sleep', '86400'] }, trial.directory);
    const before = machineSettings();
    const prepare = async () => ['--enable-bootstrap-token-auth=true'];
    const { machines, startAgents } = await startMachines(trial, 2, { prepare, agents: 1 });
    const [first, second] = machines as [Machine, Machine];
    for (const machine of machines) {
      await prepareForPlugin(machine);
      await machine.type(['ln', '-sf', join(bin, 'kubeadm'), join(bin, 'kubelet'), '/usr/local/bin']);
    }
    const cluster = await startAgents();
    const { kubectl, until } = cluster;
    const flags = await prepareUpstreamNode(second, [proxy, shell]);
    const kubelet = `kubelet ${[...kubeletFlags, ...flags].map((flag) => `'${flag}'`).join(' ')}`;
    const systemctl = `#!/bin/sh\ncase $1 in start | restart) ${kubelet} >/var/log/kubelet.log 2>&1 & esac\n`;
    writeFileSync(second.path('/usr/local/bin/systemctl'), systemctl, { mode: 0o755 });
    trial.defer(async (failed) => failed && trial.log((await second.run('tail -n 40 /var/log/kubelet.log')).stdout));
    await trial.check('kubeadm prepares the cluster, and joins a machine with a token', async () => {
      writeFileSync(first.path('/run/kubeadm.yaml'), readFileSync(join(examples, 'config.yaml'), 'utf8') + proxyConfig);
      await kubectl(['apply', '-f', join(examples, 'objects.yaml')]);
      const access = `--kubeconfig ${cluster.kubeconfig}`;
      const init = (phase: string) => first.type(`kubeadm init phase ${phase} --config /run/kubeadm.yaml ${access}`);
      for (const phase of ['bootstrap-token', 'upload-config all']) await init(phase);
      const manifest = await init('addon kube-proxy --print-manifest');
      await kubectl('apply -f -', { input: manifest.replace('kubernetes.io/os: linux', 'proxy: kube-proxy') });
      const line = await first.type(`kubeadm token create --print-join-command ${access}`);
      await second.type(`${line.trim()} --ignore-preflight-errors=SystemVerification`);
      await until('jsonpath={.spec.podCIDR}', 'node/node-2');
      await kubectl('label node node-2 proxy=kube-proxy');
      const rangeOf = ({ name }: Machine) => kubectl(`get node ${name} -o jsonpath={.spec.podCIDR}`);
      addBridge(second, await rangeOf(second));
      await second.type(`ip route add ${await rangeOf(first)} via ${first.address}`);
      await until('condition=Ready', 'node/node-2');
    });
    await checkPodTraffic(trial, cluster);
    await checkKubelet(trial, cluster);
    await trial.check('a removed node is refused', async () => {
      const pair = '/var/lib/kubelet/pki/kubelet-client-current.pem';
      const ask = () =>
        second.type(`curl -sS --cacert /etc/kubernetes/pki/ca.crt --cert ${pair} https://${first.address}:6443/api`);
      assert.match(await ask(), /APIVersions/);
      await cluster.trireme('node remove node-2');
      assert.match(await ask(), /removed from the cluster/);
    });
    await trial.check('the real machine is unchanged', async () => assert.deepEqual(machineSettings(), before));
  },
};

async function checkKubelet(trial: Trial, { kubectl }: Cluster): Promise<void> {
  const inPod = (script: string, input = '') =>
    kubectl(['exec', '-i', 'deployment/server', '--', 'sh', '-c', script], { input });
  await trial.check("exec works once the kubelet's certificate is approved", async () => {
    await assert.rejects(inPod('true'));
    const requests = await kubectl('get csr --field-selector spec.signerName=kubernetes.io/kubelet-serving -o name');
    await kubectl(['certificate', 'approve', ...requests.trim().split('\n')]);
    assert.equal(await eventually('exec', () => inPod('tee /proc/1/fd/1', 'hello\n')), 'hello\n');
    await assert.rejects(inPod('exit 3'), /exit code 3/);
  });
  await trial.check('so do logs', async () => assert.match(await kubectl('logs deployment/server'), /hello/));
  await trial.check('its pod reaches a Service on the other node by name', () =>
    eventually('ask the Service', () => inPod('timeout 5 wget -q -O - http://client/cgi-bin/peer')),
  );
  await trial.check('the API reaches its pod, and shows its usage', async () => {
    await kubectl('get --raw /api/v1/namespaces/default/services/server:80/proxy/cgi-bin/peer');
    await eventually('top', () => kubectl('top node node-2'));
  });
}
