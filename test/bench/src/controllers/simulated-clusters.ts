import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ApiClient } from '@trireme/client';
import { freePorts } from '@trireme/programs';
import { nodes, serviceaccounts } from '@trireme/schema/resources';
import { createToken, memberDirectory, startOurMembers } from '../api/our-members.ts';
import { childrenOf } from '../load/process-sample.ts';
import { sleep } from '../load/window.ts';
import { connectAdministrator } from '../run/administrator.ts';
import type { Workshop } from '../run/processes.ts';
import { profileEnvironment } from '../run/profile.ts';
import type { Release } from '../run/release.ts';
import { bundleTrireme } from '../store/ours.ts';

/** A ready cluster with real kubelets and simulated containers. */
export interface SimulatedCluster {
  readonly client: ApiClient;
  /** A client of each API server. */
  readonly servers: readonly ApiClient[];
  /** Process ids by the part of the cluster. */
  readonly parts: Readonly<Record<string, readonly number[]>>;
  stop(): Promise<void>;
}

/** What one side of the benchmark runs. */
export interface Subject {
  /** Absent: this clone. */
  readonly release?: Release;
  /** Directory for CPU profiles. */
  readonly profile?: string | undefined;
}

export type StartCluster = (workshop: Workshop, nodes: number, subject: Subject) => Promise<SimulatedCluster>;

const startMs = 300_000;

/** Three members and a process for each node, with TLS and synced writes. */
export const startProcesses: StartCluster = async (workshop, nodeCount, { release, profile }) => {
  const env = profileEnvironment(profile);
  const trireme = release?.command ?? bundleTrireme([]);
  const members = await startOurMembers(workshop, [], { count: 3, flags: [], env, program: trireme });
  const addresses = (await members.members()).map(({ endpoint }) => `${endpoint.host}:${endpoint.port}`);
  const kubeconfig = join(memberDirectory(workshop, 0), 'admin.kubeconfig');
  const token = await createToken(trireme, memberDirectory(workshop, 0), 'agent');
  const agents = (await freePorts(nodeCount)).map((port, index) => {
    const name = `node-${index + 1}`;
    const directory = join(workshop.directory, name);
    const args = [
      ...[...trireme.args, 'agent', '--runtime', 'simulated', '--join', addresses[0] ?? ''],
      ...['--node-name', name, '--node-ip', '127.0.0.1', '--kubelet-port', String(port)],
      ...['--data-dir', directory, '--log-dir', join(directory, 'logs'), '--eviction-hard', 'memory.available<100Mi'],
    ];
    const agentEnv = { ...env, TRIREME_EGRESS: 'off', TRIREME_TOKEN: token };
    return workshop.run({ ...trireme, args, env: agentEnv }, `${directory}.log`);
  });
  const client = connectAdministrator(kubeconfig, `https://${addresses[0]}`);
  for (const untilMs = performance.now() + startMs; !(await isReady(client, nodeCount)); await sleep(200)) {
    const ended = agents.find((agent) => agent.ended)?.ended;
    if (ended) throw new Error(`start the nodes: an agent ended with ${ended}`);
    if (performance.now() > untilMs) throw new Error(`start the nodes: not ready in ${startMs} ms`);
  }
  return {
    client,
    servers: addresses.map((address) => connectAdministrator(kubeconfig, `https://${address}`)),
    parts: {
      'API servers and store': members.pids(),
      'controllers and scheduler': members.pids().flatMap(childrenOf),
      ...(nodeCount > 0 && { kubelets: agents.map(({ pid }) => pid) }),
    },
    async stop() {
      await Promise.all(agents.map((agent) => agent.stop()));
      await members.stop();
    },
  };
};

/** The controllers create the ServiceAccount, and remove the taint of a node once it is ready. */
async function isReady(client: ApiClient, nodeCount: number): Promise<boolean> {
  const accounts = await client.resource(serviceaccounts).list({ namespace: 'default' });
  const { items } = await client.resource(nodes).list();
  return accounts.items.length > 0 && items.filter(({ spec }) => !spec?.taints?.length).length === nodeCount;
}

/** One member and all nodes in one process, as `createCluster` starts them on the real clock. */
export const startOneProcess: StartCluster = async (workshop, nodeCount, { release, profile }) => {
  const [kubeconfig, log] = [join(workshop.directory, 'kubeconfig'), join(workshop.directory, 'cluster.log')];
  const args = [join(import.meta.dirname, 'cluster-process.ts'), String(nodeCount), kubeconfig, release?.root ?? ''];
  const child = workshop.run({ program: process.execPath, args, env: profileEnvironment(profile) }, log, {
    pipe: true,
  });
  const ended = await new Promise<string | undefined>((resolve) => {
    child.onMessage(() => resolve(undefined));
    child.onEnd(resolve);
  });
  if (ended) throw new Error(`start the cluster: it ended with ${ended}: ${readFileSync(log, 'utf8').slice(-1000)}`);
  const client = connectAdministrator(kubeconfig);
  return { client, servers: [client], parts: { cluster: [child.pid] }, stop: () => child.stop() };
};
