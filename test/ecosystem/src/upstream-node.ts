import { existsSync, globSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { Machine } from '@trireme/machines';
import { eventually } from '@trireme/programs';
import { name } from './cluster.ts';

/** A kubelet sets these, and no namespace keeps them from the real machine. */
const tunables = {
  'vm/overcommit_memory': 1,
  'vm/panic_on_oom': 0,
  'kernel/panic': 10,
  'kernel/panic_on_oops': 1,
  'kernel/keys/root_maxkeys': 1_000_000,
  'kernel/keys/root_maxbytes': 25_000_000,
};

/** The settings and control groups of the real machine that a kubelet or kube-proxy would change. */
export function machineSettings(): readonly string[] {
  const files = [...Object.keys(tunables), 'net/netfilter/nf_conntrack_max'].map((each) => `/proc/sys/${each}`);
  const groups = globSync('/sys/fs/cgroup/{,*/}{kubepods*,k8s.io}');
  return [...files.filter(existsSync).map((file) => readFileSync(file, 'utf8')), ...groups];
}

export const shellImage = 'trireme.local/busybox:latest';

const containerdConfig = `version = 2
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "${shellImage}"
restrict_oom_score_adj = true
cni.bin_dir = "/usr/lib/cni"
`;

/** Starts containerd with these images, and returns the flags that keep a kubelet inside the simulated machine. */
export async function prepareUpstreamNode(machine: Machine, archives: readonly string[]): Promise<readonly string[]> {
  // The kubelet finds its values in plain files. With --protect-kernel-defaults, it would end and not write another.
  for (const [path, value] of Object.entries(tunables)) {
    const file = `/run/${path.replaceAll('/', '.')}`;
    writeFileSync(machine.path(file), `${value}\n`);
    await machine.type(`mount --bind -o ro ${file} /proc/sys/${path}`);
  }
  // The network of machines removes the groups below this name.
  const group = `/trireme/${name}.${machine.name}`;
  const top = '/sys/fs/cgroup';
  const hierarchies = existsSync(`${top}/cgroup.procs`) ? [top] : globSync(`${top}/*/cgroup.procs`).map(dirname);
  for (const hierarchy of hierarchies) mkdirSync(join(hierarchy, group), { recursive: true });
  await machine.type('sysctl -w net.ipv4.ip_forward=1');
  writeFileSync(machine.path('/run/containerd.toml'), containerdConfig);
  machine.start('containerd --config /run/containerd.toml --log-level warn');
  await eventually('containerd runs', () => machine.type('ctr version'));
  for (const archive of archives) await machine.type(['ctr', '--namespace=k8s.io', 'images', 'import', archive]);
  return [
    ...['--protect-kernel-defaults', '--cgroup-driver=cgroupfs', `--cgroup-root=${group}`, '--oom-score-adj=0'],
    ...['--volume-plugin-dir=/var/lib/kubelet/flex', '--resolv-conf=', `--node-ip=${machine.address}`],
    // The disk and the memory are those of the real machine.
    ...['--fail-swap-on=false', '--eviction-hard=memory.available<100Mi', '--image-gc-high-threshold=100'],
  ];
}

/** The smallest network plugin: a bridge. */
export function addBridge(machine: Machine, subnet: string): void {
  const plugins = [{ type: 'bridge', isDefaultGateway: true, ipam: { type: 'host-local', subnet } }];
  const config = JSON.stringify({ cniVersion: '1.0.0', name: 'pods', plugins });
  writeFileSync(machine.path('/etc/cni/net.d/10-pods.conflist'), config);
}
