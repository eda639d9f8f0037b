import { createServer } from 'node:net';
import { CodedError } from '@trireme/base';
import { type ClusterSpec, portsOf } from '../cluster-spec.ts';
import { clusterNames, homeOf, readSpec } from '../home.ts';
import { hasKeeper } from '../keeper-lock.ts';
import { processStatuses } from '../process-statuses.ts';

const firstPort = 6443;
const portStep = 1000;
/**
 * The number of ports that a cluster reserves: the shared port, those of up to 7 members (see `portsOf`), the pull proxy and the
 * DNS relay.
 */
const portBlock = 40;
const pullProxyOffset = 31;

export type ClusterPorts = Pick<ClusterSpec, 'port' | 'members' | 'pullProxyPort'>;

/** The ports of a new cluster: from the wanted port on, or the first free block that no other cluster on this machine uses. */
export async function choosePorts(wanted: number | undefined, members: number): Promise<ClusterPorts> {
  const port = wanted ?? (await firstFreePort());
  const ports = { port, members: portsOf(port, members), pullProxyPort: port + pullProxyOffset };
  await requireFree(ports, `A cluster at --port ${port} needs it. Choose another --port, or leave it out`);
  return ports;
}

/** The ports of an existing cluster. Throws if it is stopped and a port is in use, because its servers could not start. */
export async function keepPorts(spec: ClusterSpec): Promise<ClusterPorts> {
  const home = homeOf(spec.name);
  const runs = (await hasKeeper(home)) || processStatuses(home).some(({ state }) => state === 'running');
  if (!runs)
    await requireFree(
      spec,
      `Cluster ${spec.name} needs it. Stop the program that listens there, and run ./trireme up again`,
    );
  return spec;
}

async function requireFree({ port, members, pullProxyPort }: ClusterPorts, whatToDo: string): Promise<void> {
  const ofMembers = members.flatMap(({ apiPort, peerPort, etcdPort }) => [apiPort, peerPort, etcdPort]);
  for (const each of [port, ...ofMembers, pullProxyPort]) {
    if (each === undefined || (await isFree(each))) continue;
    throw new CodedError('port-taken', `port ${each} is in use on this machine. ${whatToDo}`);
  }
}

async function firstFreePort(): Promise<number> {
  // A stopped cluster keeps its ports.
  const known = clusterNames().map((name) => readSpec(name)?.port ?? 0);
  for (let port = firstPort; port < 60_000; port += portStep) {
    if (known.some((each) => Math.abs(each - port) < portBlock)) continue;
    if (await isBlockFree(port)) return port;
  }
  throw new CodedError('no-free-port', 'find a port for the API: no block is free. Choose one with --port');
}

async function isBlockFree(port: number): Promise<boolean> {
  for (let i = 0; i < portBlock; i++) if (!(await isFree(port + i))) return false;
  return true;
}

function isFree(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const probe = createServer();
    probe.once('error', () => resolve(false));
    probe.listen(port, '127.0.0.1', () => probe.close(() => resolve(true)));
  });
}
