import { isPortFree } from '@trireme/adapter-system';
import { CodedError } from '@trireme/base';
import { type ClusterPorts, type ClusterSpec, listeningPorts, portsOf } from '../cluster-spec.ts';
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

/** macOS has a server of its own at 5000. */
const firstRegistryPort = 5001;

/** Without `wanted`, returns the first free port that is not the registry port of another cluster. */
export async function chooseRegistryPort(wanted: number | undefined): Promise<number> {
  const known = clusterNames().map((name) => readSpec(name)?.registryPort);
  const usual = Array.from({ length: 100 }, (_, at) => firstRegistryPort + at).filter((port) => !known.includes(port));
  for (const port of wanted ? [wanted] : usual) if (await isPortFree(port)) return port;
  throw new CodedError(
    'port-taken',
    `port ${wanted ?? firstRegistryPort} is in use on this machine. Choose another --registry-port`,
  );
}

async function requireFree(ports: ClusterPorts, whatToDo: string): Promise<void> {
  for (const each of listeningPorts(ports)) {
    if (await isPortFree(each)) continue;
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
  for (let i = 0; i < portBlock; i++) if (!(await isPortFree(port + i))) return false;
  return true;
}
