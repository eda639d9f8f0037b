import { cpSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { detectHost, ensureBusyboxArchive } from '@trireme/adapter-containerd';
import { ensureCgroup, readCgroupHierarchies } from '@trireme/adapter-node-os';
import { createCa, generateKeyPair, type Issued, issue, kubeconfig } from '@trireme/pki';
import { eventually } from '@trireme/programs';
import type { Machine } from '../machine.ts';

// A stand-in for k3s, from upstream's programs. It has the units, paths, CAs and ranges of k3s, and direct routes in place of flannel.

const data = '/var/lib/rancher/k3s';
const tls = `${data}/server/tls`;

export interface K3sOptions {
  /** The directory with kube-apiserver, kube-controller-manager, kube-scheduler, kubelet, kube-proxy, kubectl and helm. */
  readonly programs: string;
  /** The path of kine. Default: the machine's etcd. */
  readonly kine: string | undefined;
  /** Names the control groups. */
  readonly clusterName: string;
}

function write(machine: Machine, path: string, content: string | object): void {
  mkdirSync(dirname(machine.path(path)), { recursive: true });
  writeFileSync(machine.path(path), typeof content === 'string' ? content : JSON.stringify(content), { mode: 0o700 });
}

/** Makes m1 the server and m2 an agent. Both have the image example.test/base:1, which no registry has. */
export async function installK3s(m1: Machine, m2: Machine, options: K3sOptions): Promise<void> {
  await writeCredentials(m1, m2);
  await Promise.all([installNode(m1, 'k3s', options), installNode(m2, 'k3s-agent', options)]);
}

async function writeCredentials(m1: Machine, m2: Machine): Promise<void> {
  const valid = { validDays: 30, nowMs: Date.now() };
  const keep = (name: string, pair: Issued): Issued => {
    write(m1, `${tls}/${name}.crt`, pair.certificatePem);
    write(m1, `${tls}/${name}.key`, pair.privateKeyPem);
    return pair;
  };
  const caOf = async (name: string) =>
    keep(name, await createCa({ ...valid, subject: { commonName: `k3s-${name}@1` } }));
  const [serverCa, clientCa] = [await caOf('server-ca'), await caOf('client-ca')];
  const names = {
    dns: ['kubernetes', 'localhost', 'k3s.example', 'shop.example'],
    ips: ['127.0.0.1', '10.43.0.1', m1.address],
  };
  keep(
    'serving-kube-apiserver',
    await issue(serverCa, { ...valid, subject: { commonName: 'k3s' }, usages: ['server'], names }),
  );
  write(m1, `${tls}/service.key`, (await generateKeyPair('rsa')).privateKeyPem);
  const login = async (commonName: string, group: string, host = m1.address): Promise<string> =>
    kubeconfig({
      ...{
        clusterName: 'default',
        userName: 'default',
        server: `https://${host}:6443`,
        caPem: serverCa.certificatePem,
      },
      credentials: await issue(clientCa, {
        ...valid,
        subject: { commonName, organizations: [group] },
        usages: ['client'],
      }),
    });
  write(m1, '/etc/rancher/k3s/k3s.yaml', await login('system:admin', 'system:masters', '127.0.0.1'));
  for (const machine of [m1, m2]) {
    write(machine, `${data}/agent/kubelet.kubeconfig`, await login(`system:node:${machine.name}`, 'system:nodes'));
    write(machine, `${data}/agent/kubeproxy.kubeconfig`, await login('system:kube-proxy', 'proxies'));
  }
}

async function installNode(
  machine: Machine,
  unit: string,
  { programs, kine = '', clusterName }: K3sOptions,
): Promise<void> {
  const host = await detectHost();
  const cgroupRoot = `/trireme/${clusterName}.k3s/${machine.name}`;
  await ensureCgroup(await readCgroupHierarchies(), cgroupRoot);
  write(machine, `${data}/agent/kubelet.json`, {
    ...{ apiVersion: 'kubelet.config.k8s.io/v1beta1', kind: 'KubeletConfiguration' },
    // The kernel and the control groups are those of the real machine.
    ...{ protectKernelDefaults: true, cgroupRoot, enforceNodeAllocatable: [], oomScoreAdj: 0 },
    ...{
      failSwapOn: false,
      failCgroupV1: false,
      imageGCHighThresholdPercent: 100,
      localStorageCapacityIsolation: false,
    },
    evictionHard: { 'memory.available': '1Mi' },
    containerRuntimeEndpoint: 'unix:///run/k3s/containerd/containerd.sock',
    resolvConf: '',
  });
  const ipam = { type: 'host-local', subnet: `10.42.${machine.address.at(-1)}.0/24`, dataDir: '/run/k3s/ipam' };
  const plugins = [{ type: 'bridge', bridge: 'cni0', isDefaultGateway: true, ipam }];
  write(machine, `${data}/agent/etc/cni/net.d/10-flannel.conflist`, { cniVersion: '1.0.0', name: 'cbr0', plugins });
  write(
    machine,
    `${data}/agent/etc/containerd/config.toml`,
    `version = 2
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "trireme.local/pause:latest"
restrict_oom_score_adj = true
cni = { bin_dir = "${host.cniBin}", conf_dir = "${data}/agent/etc/cni/net.d" }`,
  );
  const containerd = (await machine.type('which containerd')).trim();
  write(machine, `${data}/data/current/bin/containerd`, `#!/bin/sh\nexec ${containerd} "$@"`);
  write(machine, `/usr/local/bin/${unit}-uninstall.sh`, `#!/bin/sh\nrm -rf ${data} /var/lib/kubelet`);
  write(
    machine,
    `/etc/systemd/system/${unit}.service`,
    `[Unit]\nDescription=Stand-in\n[Service]\nKillMode=process\nExecStart=sh /usr/local/bin/k3s ${programs} ${machine.address.at(-1)} ${kine}`,
  );
  cpSync(`${import.meta.dirname}/k3s.sh`, machine.path('/usr/local/bin/k3s'));
  mkdirSync(machine.path('/usr/local/sbin'), { recursive: true });
  for (const name of ['kubectl', 'helm']) symlinkSync(`${programs}/${name}`, machine.path(`/usr/local/sbin/${name}`));
  const archive = await ensureBusyboxArchive({ directory: machine.path(data), busyboxPath: host.busybox ?? '' });
  await machine.type(`systemctl enable --now ${unit}`);
  const images = 'ctr -a /run/k3s/containerd/containerd.sock -n k8s.io images';
  await eventually('containerd', () => machine.type(`${images} import ${archive.slice(machine.path('').length)}`));
  await machine.type(`${images} tag trireme.local/busybox:latest example.test/base:1`);
}
