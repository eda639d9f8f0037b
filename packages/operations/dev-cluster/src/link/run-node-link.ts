import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, writeFileSync } from 'node:fs';
import { json } from 'node:stream/consumers';
import { finished } from 'node:stream/promises';
import { readResolvConf } from '@trireme/adapter-node-os';
import { thisProgram } from '@trireme/adapter-supervisor';
import { createSystemWorld, mustRun, parseAddress } from '@trireme/adapter-system';
import { sleep, type World } from '@trireme/ports';
import { relayDns } from '../daemon/dns-relay.ts';
import { endAgents, endCommands } from '../down/end-processes.ts';
import { stopPods } from '../down/stop-pods.ts';
import { homeOf } from '../home.ts';
import { pathsOfNode, writeRegistryRoute } from '../node-plan.ts';
import { createLink, type Link } from './link.ts';
import { homeInNode, type KeeperTarget, type NodeOrder, tokenInNode } from './node-order.ts';
import { dial, forward } from './sockets.ts';

/** Makes a container look like a machine. Can be repeated. Arguments: the servers' address, the node's netns file, its id, egress. */
const prepareScript = `
mount --make-rshared /
# The parameters of modules belong to the engine's machine.
mount -o remount,bind,ro /sys || true
# A group of cgroup v2 passes controllers on only if it has no processes.
if [ -f /sys/fs/cgroup/cgroup.controllers ]; then
  mkdir -p /sys/fs/cgroup/init
  for pid in $(cat /sys/fs/cgroup/cgroup.procs); do echo "$pid" >/sys/fs/cgroup/init/cgroup.procs || true; done 2>/dev/null
fi
ip address replace "$1/32" dev lo
mkdir -p "$(dirname "$2")"
ln -sfn /proc/1/ns/net "$2"
echo "$3" >/etc/machine-id
# As for direct nodes, a cloud's metadata service is closed. Podman has its host in 169.254.1.0/24.
nft -f - <<END
table ip trireme_container {}
flush table ip trireme_container
table ip trireme_container {
  chain uplink {
    type filter hook postrouting priority filter
    oifname eth0 ip daddr 169.254.0.0/16 ip daddr != 169.254.1.0/24 th dport != 53 drop
  }
}
END
if [ "$4" = off ]; then
  ip route flush exact 0.0.0.0/0
  ip route add default dev eth0
  echo 'nameserver 127.0.0.1' >/etc/resolv.conf
fi
`;

/** Runs in the container of a node, with a link to the keeper as standard input and output. Ends when the link or its work ends. */
export async function runNodeLink(): Promise<void> {
  const world = createSystemWorld();
  process.env.TRIREME_HOME = homeInNode;
  const accept = async (target: string) => {
    const { host, port } = parseAddress(target);
    return await dial(host, port);
  };
  const link = createLink({ input: process.stdin, output: process.stdout, side: 'node', accept });
  const channel = await link.open('order' satisfies KeeperTarget);
  const order = (await json(channel.iterator({ destroyOnReturn: false }))) as NodeOrder;
  const { spec, node, work } = order;
  const home = homeOf(spec.name);
  const paths = pathsOfNode(home, spec.name, node.name);
  // An engine does not always tell an earlier link that its keeper has gone. That link ends with its agent.
  await (work.type === 'stop-pods' ? endAgents(world.time, home) : endCommands(world.time, home, ['agent']));
  const values = [spec.controlPlaneHost, paths.netnsPath, order.machineId, spec.egress ?? 'on'];
  await mustRun('sh', ['-es', ...values], { stdin: prepareScript });
  await standInForKeeper(world, link, order);
  if (work.type === 'stop-pods') {
    channel.end(JSON.stringify(await stopPods(world.time, home, { ...spec, nodes: [node] }, work)));
    await finished(channel);
    await link.closed;
    process.exit();
  }
  writeRegistryRoute(paths, order.registry);
  writeFileSync(tokenInNode, work.token, { mode: 0o600 });
  const self = thisProgram();
  // Not the whole environment: engines add the proxy variables of their user.
  const { PATH, HOME, TRIREME_ROOT, TRIREME_HOME, MALLOC_ARENA_MAX } = process.env;
  const env = { PATH, HOME, TRIREME_ROOT, TRIREME_HOME, MALLOC_ARENA_MAX, ...work.env };
  const agent = spawn(self.node, [...self.args, 'agent', ...work.flags], { env, stdio: ['ignore', 2, 2] });
  void link.closed.then(() => agent.kill());
  const [code] = (await once(agent, 'exit')) as [number | null];
  process.exit(code ?? 1);
}

/** Each node has the servers' address itself, and serves there what the keeper's machine serves to a direct node. */
async function standInForKeeper({ time, logger }: World, link: Link, { spec, ranges }: NodeOrder): Promise<void> {
  const { controlPlaneHost: host, port, pullProxyPort = 0 } = spec;
  const serve = async (at: number, target: KeeperTarget, tries = 100): Promise<unknown> =>
    forward(host, at, () => link.open(target)).catch(async (error: unknown) => {
      if (tries === 0) throw error;
      await sleep(time, 50);
      return serve(at, target, tries - 1);
    });
  await serve(port, 'api');
  await serve(pullProxyPort, 'pulls');
  if (spec.egress === 'off' || !(await relayDns({ host, port: 53 }, ranges, logger))) return;
  // Docker's resolver is on the node's loopback, which pods cannot reach. The agent then reads this file.
  mkdirSync('/run/systemd/resolve', { recursive: true });
  writeFileSync('/run/systemd/resolve/resolv.conf', relayResolvConf(host, (await readResolvConf()).searches));
}

/** The agent takes the search domains of pods from the same file as their server. */
export function relayResolvConf(host: string, searches: readonly string[]): string {
  return `nameserver ${host}\nsearch ${searches.join(' ')}\n`;
}
