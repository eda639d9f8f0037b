import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import type { Machine } from '@trireme/machines';
import type { Cluster } from '../cluster.ts';
import type { Image } from '../image.ts';
import { prepareForPlugin, startMachines } from '../machine-cluster.ts';
import { checkDnsRule, checkNetworkPolicy, checkPodTraffic } from '../pod-traffic.ts';
import { debianPackages } from '../sources/debian.ts';
import { goModule, goProgram } from '../sources/go.ts';
import type { Program } from '../trial.ts';
import { iptablesImage } from './kube-proxy.ts';

const version = '1.20.5';
const source = 'github.com/cilium/cilium';
const module = `${source}@v${version}`;

const agentCapabilities = 'CHOWN KILL NET_ADMIN NET_RAW IPC_LOCK SYS_ADMIN DAC_OVERRIDE FOWNER SETGID SETUID SYSLOG';

/** Simulated machines share the kernel and the control groups of the real one, so nothing may act on those. */
const confined = {
  // The init containers of these two enter the namespaces of a machine's first process.
  sysctlfix: { enabled: false },
  // The agent mounts the root of all control groups, unless another file system is at this path.
  cgroup: { autoMount: { enabled: false }, hostRoot: '/run/no-cgroups' },
  // These attach programs to that root.
  kubeProxyReplacement: false,
  socketLB: { enabled: false },
  // The chart's lists without SYS_MODULE, and without SYS_RESOURCE, which some virtual machines lack.
  securityContext: {
    capabilities: {
      ciliumAgent: agentCapabilities.split(' '),
      cleanCiliumState: ['NET_ADMIN', 'SYS_ADMIN'],
    },
  },
};

const resources = { requests: { cpu: '300m' } };

const values = {
  ...confined,
  // Cilium's own pool contains the addresses of the machines.
  ipam: { mode: 'kubernetes' },
  // Without a request, the operator gets no CPU while the agents compile their programs, and loses its lease.
  operator: { replicas: 1, image: { useDigest: false }, resources },
  resources,
  image: { useDigest: false },
  // The image lacks the programs for these.
  envoy: { enabled: false },
  l7Proxy: false,
  healthChecking: false,
  endpointHealthChecking: { enabled: false },
  hubble: { enabled: false },
};

/** The agent always writes these settings, which hold for the whole kernel. One cannot be undone until a reboot. */
const kernelSettings = ['unprivileged_bpf_disabled', 'timer_migration'].map((name) => `/proc/sys/kernel/${name}`);

export const cilium: Program = {
  name: 'cilium',
  version,
  async run(trial) {
    const chart = trial.given('cilium/install/kubernetes/cilium');
    const built = await images();
    const { machines, startAgents } = await startMachines(trial, 2);
    for (const machine of machines) {
      await prepareForPlugin(machine);
      await coverKernelSettings(machine);
    }
    const cluster = await startAgents('--pod-network=off', '--network-policies=off');
    for (const machine of machines) await requireCovered(cluster, machine.name);
    await cluster.load(...built);
    await trial.check('the nodes are Ready only with the plugin', async () => {
      assert.equal((await cluster.kubectl('get nodes')).match(/NotReady/g)?.length, 2);
      await cluster.install('cilium', chart, values);
      for (const { name } of machines) await cluster.until('condition=Ready', `node/${name}`);
    });
    await checkPodTraffic(trial, cluster);
    await checkNetworkPolicy(trial, cluster, 'Cilium enforces a NetworkPolicy');
    await checkDnsRule(trial, cluster, 'Cilium');
  },
};

/** Mounts plain files over the settings, in the machine's mount namespace. */
async function coverKernelSettings(machine: Machine): Promise<void> {
  const script = 'file=/run/$(basename $0); echo covered >$file; mount --bind $file $0';
  for (const path of kernelSettings) await machine.type(['sh', '-ec', script, path]);
}

/** Throws unless a pod that mounts the settings as Cilium's agent does gets the plain files. */
async function requireCovered(cluster: Cluster, nodeName: string): Promise<void> {
  const name = `settings-${nodeName}`;
  const container = {
    name,
    image: 'trireme.local/busybox',
    command: ['cat', ...kernelSettings.map((path) => `/host${path}`)],
    volumeMounts: [{ name, mountPath: '/host/proc/sys/kernel' }],
  };
  const volumes = [{ name, hostPath: { path: '/proc/sys/kernel' } }];
  const spec = { nodeName, hostNetwork: true, restartPolicy: 'Never', containers: [container], volumes };
  await cluster.apply({ apiVersion: 'v1', kind: 'Pod', metadata: { name }, spec });
  await cluster.until('jsonpath={.status.phase}=Succeeded', `pod/${name}`);
  assert.equal(await cluster.kubectl(`logs ${name}`), 'covered\n'.repeat(kernelSettings.length));
}

async function images(): Promise<readonly Image[]> {
  // The agent compiles its BPF programs when it runs, so its image holds their sources.
  const root = await goModule(module);
  const tags = ['osusergo', 'ipam_provider_operator'];
  const variables = { [`${source}/pkg/version.ciliumVersion`]: version };
  const build = (path: string): Promise<string> => goProgram({ module, package: path, tags, variables });
  const packages = ['clang-19', 'bash', 'iptables', 'iproute2', 'ipset'];
  const scripts = [
    'images/cilium/init-container.sh',
    'plugins/cilium-cni/install-plugin.sh',
    'plugins/cilium-cni/cni-uninstall.sh',
  ];
  const { links } = await iptablesImage();
  const agent: Image = {
    name: `quay.io/cilium/cilium:v${version}`,
    base: await debianPackages({ suite: 'trixie', packages, dependencies: true }),
    shell: true,
    files: {
      '/usr/bin/cilium-agent': await build('./daemon'),
      '/usr/bin/cilium-dbg': await build('./cilium-dbg'),
      '/opt/cni/bin/cilium-cni': await build('./plugins/cilium-cni'),
      '/var/lib/cilium/bpf': join(root, 'bpf'),
    },
    // The files of a module are not executable.
    texts: Object.fromEntries(scripts.map((path) => [`/${basename(path)}`, readFileSync(join(root, path), 'utf8')])),
    links: { ...links, '/usr/bin/clang': 'clang-19' },
  };
  const files = { '/usr/bin/cilium-operator-generic': await build('./operator') };
  return [agent, { name: `quay.io/cilium/operator-generic:v${version}`, files }];
}
