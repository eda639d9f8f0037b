import assert from 'node:assert/strict';
import { chmodSync, mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Machine } from '@trireme/machines';
import { eventually } from '@trireme/programs';
import type { Cluster } from '../cluster.ts';
import type { Image } from '../image.ts';
import { prepareForPlugin, startMachines } from '../machine-cluster.ts';
import { checkDnsRule, checkNetworkPolicy, checkPodTraffic, networkGuide } from '../pod-traffic.ts';
import { debianPackages } from '../sources/debian.ts';
import type { Program, Trial } from '../trial.ts';
import { ingressOf, webServer } from '../web-server.ts';
import { iptablesImage } from './kube-proxy.ts';

const version = '3.32.1';

export const calico: Program = {
  name: 'calico',
  version,
  async run(trial) {
    const manifest = trial.given('calico/manifests/calico-vxlan.yaml');
    const built = await images(trial);
    const { machines, startAgents } = await startMachines(trial, 2);
    const [first] = machines as [Machine];
    for (const machine of machines) await prepareForPlugin(machine);
    const cluster = await startAgents('--pod-network=off', '--network-policies=off');
    await cluster.load(...built);
    await trial.check('the nodes are Ready only with the plugin, installed as in the network guide', async () => {
      assert.equal((await cluster.kubectl('get nodes')).match(/NotReady/g)?.length, 2);
      await cluster.kubectl(/kubectl (.*CALICO_IPV4POOL_CIDR.*)/.exec(readFileSync(networkGuide, 'utf8'))?.[1] ?? '');
      await cluster.kubectl(['apply', '-f', manifest]);
      await cluster.until('jsonpath={.status.numberReady}=2', '-n kube-system daemonset/calico-node');
      await cluster.until('condition=Available', '-n kube-system deployment/calico-kube-controllers');
      for (const { name } of machines) await cluster.until('condition=Ready', `node/${name}`);
    });
    // The manifest uses the tunnel only between subnets.
    await cluster.kubectl('patch ippool default-ipv4-ippool --type=merge --patch={"spec":{"vxlanMode":"Always"}}');
    await checkPodTraffic(trial, cluster);
    await trial.check("Calico's tunnel is the route to the other node's pods", async () => {
      const address = await cluster.kubectl('get pods -l app=server -o jsonpath={..podIP}');
      assert.match(await first.type(`ip route get ${address}`), /dev vxlan\.calico/);
    });
    await trial.check("Calico's rules come before the node's, which accept all packets of pods", async () => {
      for (const machine of machines) for (const chain of ['FORWARD', 'INPUT']) await checkOrder(machine, chain);
    });
    await checkNetworkPolicy(trial, cluster, 'Calico enforces a NetworkPolicy');
    await trial.check('each machine serves an Ingress to the other', () => checkIngress(cluster, machines));
    await checkDnsRule(trial, cluster, 'Calico');
    await trial.check("check host takes Calico's routes for the cluster's", async () => {
      assert.match((await first.run('./trireme check host')).stdout, /^ranges +ok/m);
    });
    await trial.check("a pod with an address of Calico's default pool gets a warning", () => checkOtherPool(cluster));
  },
};

/** Calico chooses its backend of iptables itself. */
async function checkOrder({ run }: Machine, chain: string): Promise<void> {
  const rules = await eventually('the chain has the rules of both', async () => {
    const listings = await Promise.all(['nft', 'legacy'].map((backend) => run(`iptables-${backend} -S ${chain}`)));
    return listings.find(({ stdout }) => stdout.includes('-j cali-') && stdout.includes('-j TRIREME'))?.stdout;
  });
  assert.doesNotMatch(rules, /-j TRIREME.*-j cali-/s);
}

async function checkIngress(cluster: Cluster, machines: readonly Machine[]): Promise<void> {
  await cluster.apply(...webServer('shop', 'the shop'), ingressOf('shop', 'shop.test'));
  for (const [index, { type }] of machines.entries()) {
    const get = `busybox timeout 5 wget -Y off -qO- --header=Host:shop.test http://${machines.at(index - 1)?.address}`;
    assert.equal(await eventually('the page', () => type(get)), 'the shop');
  }
}

async function checkOtherPool({ apply, kubectl }: Cluster): Promise<void> {
  const spec = { cidr: '192.168.0.0/16', blockSize: 26, nodeSelector: 'all()' };
  await apply({ apiVersion: 'crd.projectcalico.org/v1', kind: 'IPPool', metadata: { name: 'other' }, spec });
  const annotation = 'cni.projectcalico.org/ipv4pools=["other"]';
  await kubectl(`run stray --image=trireme.local/busybox --annotations=${annotation} -- sleep 3600`);
  const warned = () =>
    kubectl('get events --field-selector=reason=PodIPOutOfRange -o jsonpath={..involvedObject.name}');
  assert.equal(await eventually('the event', async () => (await warned()) || undefined), 'stray');
}

async function images(trial: Trial): Promise<readonly Image[]> {
  const programs = (directory: string, ...names: readonly string[]) =>
    Object.fromEntries(names.map((name) => [join(directory, name), trial.given(`calico/bin/${name}`)]));
  const scripts = trial.given('calico/node/filesystem');
  const status = join(trial.directory, 'status');
  mkdirSync(status);
  chmodSync(status, 0o777);
  const packages = ['runit', 'iptables', 'nftables', 'ipset', 'iproute2', 'conntrack', 'dash'];
  return [
    {
      name: `quay.io/calico/cni:v${version}`,
      files: programs('/opt/cni/bin', 'calico', 'install'),
      links: { '/opt/cni/bin/calico-ipam': 'calico' },
    },
    {
      name: `quay.io/calico/kube-controllers:v${version}`,
      files: { ...programs('/usr/bin', 'kube-controllers', 'check-status'), '/status': status },
      user: '999',
      entrypoint: ['kube-controllers'],
    },
    // Without the program mountns, which would mount the root of the real machine's control groups. Only eBPF needs that.
    {
      ...(await iptablesImage()),
      name: `quay.io/calico/node:v${version}`,
      // The nft of trixie writes sets at which that of a machine with bookworm crashes.
      base: await debianPackages({ suite: 'bookworm', packages, dependencies: true }),
      files: {
        ...programs('/usr/bin', 'calico-node'),
        // This replaces a link of Debian's runit.
        '/etc/service': join(scripts, 'etc/service'),
        '/etc': join(scripts, 'etc'),
        '/usr/sbin': join(scripts, 'sbin'),
      },
      // That clean-up acts on the same root, and a static build lacks its library.
      env: { FELIX_USAGEREPORTINGENABLED: 'false', FELIX_DebugSkipCTLBCleanup: 'true' },
      command: ['start_runit'],
    },
  ];
}
