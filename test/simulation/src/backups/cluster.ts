import { utf8 } from '@trireme/base';
import { createApiClient } from '@trireme/client';
import { volumeBackupPath } from '@trireme/membership';
import type { HttpRequest, HttpResponse, HttpTransport } from '@trireme/ports';
import { volumesDirectoryAnnotation } from '@trireme/rules/volumes';
import type { Node } from '@trireme/schema/types/core/v1';
import { answerNode, backupPaths, type CopyList } from '@trireme/server';
import { type Machine, never, type Process, unreachable } from './machine.ts';
import { answerWithObjects, jsonAnswer } from './object-api.ts';
import { host, resticOf } from './repository.ts';
import type { Server } from './server.ts';
import type { StoreTruth } from './store-truth.ts';
import { type VolumeTruth, volumePathOf } from './volume-truth.ts';
import type { World } from './world.ts';

/** A running agent. */
export interface Agent {
  readonly process: Process;
  /** The API of its kubelet. */
  answer(request: HttpRequest): Promise<HttpResponse>;
}

/** A database with one claim, in a namespace of its own. A tool outside the cluster keeps creating its objects. */
export interface Workload {
  readonly namespace: string;
  /** `stopped`: scaled to 0. `deleted`: the tool leaves it alone. */
  state: 'running' | 'stopped' | 'deleted';
}

export interface RunningPod {
  readonly uid: string;
  readonly namespace: string;
  readonly volume: string;
  readonly process: Process;
}

/** The processes of one seed, and the truth about their data. */
export interface Cluster {
  readonly world: World;
  readonly servers: Map<Machine, Server>;
  readonly agents: Map<Machine, Agent>;
  readonly pods: Set<RunningPod>;
  readonly workloads: readonly Workload[];
  readonly store: StoreTruth;
  readonly volumes: VolumeTruth;
  /** Grows when objects may have changed. It stands in for watches. */
  changes: number;
}

export const claimName = 'data';

export function reaches(from: Machine, to: Machine): boolean {
  return from === to || !(from.isCutOff || to.isCutOff);
}

/** The server that a machine talks to: the leader if it can, because a read through the leader takes the fewest events. */
export function serverFor({ servers }: Cluster, from: Machine): Server | undefined {
  const reached = [...servers].flatMap(([machine, server]) => (reaches(from, machine) ? [server] : []));
  return reached.find(({ store }) => store.isLeader()) ?? reached[0];
}

/** The voters, as the server with the newest data knows them. */
export function votersOf({ servers }: Cluster) {
  const [newest] = [...servers.values()]
    .map(({ store }) => store.status())
    .toSorted((a, b) => b.revision - a.revision || b.appliedIndex - a.appliedIndex);
  return newest?.members.filter(({ isLearner }) => !isLearner) ?? [];
}

/** The API, as a process reaches it. */
export function connect(cluster: Cluster, from: Process): HttpTransport {
  const send = async (request: HttpRequest): Promise<HttpResponse> => {
    const server = serverFor(cluster, from.machine);
    if (!server) throw unreachable('the API');
    return server.process.serve(() => answer(cluster, server, from.machine, request));
  };
  const stopIfDead = () => (from.isAlive() ? undefined : never());
  return { request: (request) => (from.isAlive() ? send(request).finally(stopIfDead) : never()) };
}

export function clientOf(cluster: Cluster, from: Process) {
  return createApiClient(connect(cluster, from), { time: from.time });
}

export function nodeOf({ agents }: Cluster, machine: Machine): Node {
  const isReady = agents.has(machine) && !machine.isCutOff;
  const conditions = [
    { type: 'Ready', status: isReady ? 'True' : 'Unknown' },
    { type: 'DiskPressure', status: 'False' },
  ];
  const annotations = { [volumesDirectoryAnnotation]: volumePathOf(machine, '').slice(0, -1) };
  return {
    apiVersion: 'v1',
    kind: 'Node',
    metadata: { name: machine.name, annotations, labels: { 'kubernetes.io/hostname': machine.name } },
    spec: {},
    status: {
      conditions,
      nodeInfo: { kubeletVersion: `v1.36.0+trireme-${machine.disk.versions.node.replace('+', '-')}` },
    },
  } as unknown as Node;
}

async function answer(cluster: Cluster, server: Server, from: Machine, request: HttpRequest): Promise<HttpResponse> {
  const { world, agents } = cluster;
  const { process, store, keeper } = server;
  const { path, method } = request;
  if (path === backupPaths.copies) return jsonAnswer(200, await listCopies(world, server));
  if (path === volumeBackupPath) {
    const local = { request: (own: HttpRequest) => answer(cluster, server, from, own) };
    const backups = { keeper, host, volumeIntervalMs: world.intervalMs };
    const certificate = { commonName: `system:node:${from.name}`, organizations: ['system:nodes'], fingerprint: '' };
    return answerNode(backups, createApiClient(local, process), { peer: { address: '', certificate } });
  }
  const [isOfNodes, name, proxied = ''] = /^\/api\/v1\/nodes(?:\/(\w+)\/proxy(.*)|\?.*|)$/.exec(path) ?? [];
  if (!isOfNodes) {
    if (method !== 'GET') cluster.changes += 1;
    return answerWithObjects(store.kv, request, process.time.now());
  }
  if (name === undefined) {
    await store.kv.range({ key: utf8('/') });
    return jsonAnswer(200, { metadata: {}, items: world.machines.map((machine) => nodeOf(cluster, machine)) });
  }
  const agent = [...agents].find(([machine]) => machine.name === name && reaches(process.machine, machine))?.[1];
  if (!agent) throw unreachable(name);
  return agent.process.serve(() => agent.answer({ ...request, path: proxied }));
}

async function listCopies(world: World, { process, keeper }: Server): Promise<CopyList> {
  const access = await keeper.access();
  if (!access) return { snapshots: [] };
  const all = await resticOf(world, process, access).snapshots(host, { withIncomplete: true });
  const { whole = [], incomplete = [] } = Object.groupBy(all, (copy) => (copy.isIncomplete ? 'incomplete' : 'whole'));
  return { url: access.url, snapshots: whole, incomplete, intervalMs: world.intervalMs, canFillVolumes: true };
}
