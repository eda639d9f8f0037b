import { ask } from '../load/ask.ts';
import { connectGrpc, type Endpoint } from '../load/connection.ts';
import { sleep } from '../load/window.ts';
import type { Cluster } from '../run/contender.ts';
import type { Child, Command, Workshop } from '../run/processes.ts';
import { lastLines } from '../run/processes.ts';

/** Members that serve the Kubernetes API. */
export interface ApiCluster extends Cluster {
  /** Process ids of each member. */
  memberPids(): readonly (readonly number[])[];
  /** From the start of the last member to the moment when all were ready. */
  readonly startMs: number;
}

/** A member: the port of its API server, and its processes in the order of their start. */
export interface ApiMember {
  readonly name: string;
  readonly port: number;
  readonly processes: readonly { readonly command: Command; readonly logFile: string }[];
  /** Processes that start when the API server is ready. */
  readonly clients?: ApiMember['processes'];
}

export type Credentials = NonNullable<Endpoint['tls']>;

const readyMs = 120_000;
/** Our members end their other process before themselves. */
const endMs = 15_000;

/**
 * Runs members as processes. `first` have to be ready before the others are planned. `readCredentials` rejects until the
 * members have written them.
 */
export async function startApiCluster(
  workshop: Workshop,
  readCredentials: () => Promise<Credentials>,
  first: readonly ApiMember[],
  planOthers: () => Promise<readonly ApiMember[]> = async () => [],
): Promise<ApiCluster> {
  const children = new Map<ApiMember, Child[]>();
  let startMs = 0;
  const endpointOf = async ({ port }: ApiMember): Promise<Endpoint> => ({
    ...{ host: '127.0.0.1', port },
    tls: await readCredentials(),
  });
  const start = async (members: readonly ApiMember[]): Promise<void> => {
    const beganMs = performance.now();
    const run = (processes: ApiMember['processes'] = []) =>
      processes.map(({ command, logFile }) => workshop.run(command, logFile));
    for (const member of members) children.set(member, run(member.processes));
    await Promise.all(members.map((member) => waitReady(member, children.get(member) ?? [], endpointOf)));
    startMs = performance.now() - beganMs;
    for (const member of members) children.get(member)?.push(...run(member.clients));
  };
  const stop = async (): Promise<void> => {
    // API servers before their stores.
    for (const member of children.keys())
      for (const child of [...(children.get(member) ?? [])].reverse()) await child.stop(endMs);
  };
  await start(first);
  const others = await planOthers();
  if (others.length > 0) await start(others);
  const members = [...first, ...others];
  const pidsOf = (member: ApiMember): readonly number[] =>
    (children.get(member) ?? []).filter(({ ended }) => ended === undefined).map(({ pid }) => pid);
  return {
    members: () =>
      Promise.all(
        members.map(async (member) => ({
          ...{ name: member.name, pid: pidsOf(member)[0] ?? 0 },
          endpoint: await endpointOf(member),
        })),
      ),
    memberPids: () => members.map(pidsOf),
    pids: () => members.flatMap(pidsOf),
    async restart() {
      await stop();
      await start(members);
    },
    async revive(name) {
      await start(members.filter((member) => member.name === name));
    },
    // API servers compact the history of their stores themselves.
    compact: async () => undefined,
    stop,
    get startMs() {
      return startMs;
    },
  };
}

async function waitReady(
  member: ApiMember,
  children: readonly Child[],
  endpointOf: (member: ApiMember) => Promise<Endpoint>,
): Promise<void> {
  const { name, processes } = member;
  const untilMs = performance.now() + readyMs;
  while (performance.now() < untilMs) {
    const ended = children.findIndex((child) => child.ended !== undefined);
    if (ended >= 0)
      throw new Error(`${name} ended with ${children[ended]?.ended}: ${await lastLines(processes[ended]?.logFile)}`);
    if (await isReady(() => endpointOf(member))) return;
    await sleep(20);
  }
  throw new Error(`start ${name}: not ready in ${readyMs} ms: ${await lastLines(processes.at(-1)?.logFile)}`);
}

async function isReady(find: () => Promise<Endpoint>): Promise<boolean> {
  try {
    const endpoint = await find();
    const connection = await connectGrpc(endpoint, () => performance.now(), 2_000);
    try {
      return (await ask(connection, endpoint, 'GET', '/readyz')) === 200;
    } finally {
      connection.close();
    }
  } catch {
    return false;
  }
}
