import { isRunning, type ProcessState, readProcessTable } from '@trireme/adapter-supervisor';
import type { Progress } from '@trireme/adapter-terminal';
import { getCondition } from '@trireme/api-machinery';
import { CodedError } from '@trireme/base';
import type { MemberReport } from '@trireme/membership';
import { probe } from '@trireme/membership/node';
import { awaitsNetworkPlugin } from '@trireme/rules/nodes';
import type { Node } from '@trireme/schema/types/core/v1';
import { adminTransport } from '../admin-client.ts';
import { type ClusterSpec, presentNodes } from '../cluster-spec.ts';
import { type Home, homeOf } from '../home.ts';
import type { Keeper } from './start-keeper.ts';

const pollMs = 50;
const answerTimeoutMs = 1000;

interface Wait {
  readonly keeper: Keeper;
  /** Counts from the call, without earlier work such as installing packages. */
  readonly timeoutMs: number;
}

/**
 * Resolves when every member reports that it is ready and every node's Ready condition is True. Does not wait for nodes without
 * the built-in controllers.
 */
export async function waitUntilReady(spec: ClusterSpec, progress: Progress, wait: Wait): Promise<void> {
  const deadlineMs = performance.now() + wait.timeoutMs;
  const home = homeOf(spec.name);
  const stage = (title: string, part: 'server' | 'agent', wanted: number, count: () => Promise<number>) =>
    progress.stage(`${wanted} ${title}`, async (note) => {
      for (;;) {
        const ready = await count();
        const dying = crashingProcesses(home, part);
        note(
          [`${ready} of ${wanted}`, ...dying.map((each) => `${each.name} keeps ending (${each.lastEnd})`)].join(', '),
        );
        if (ready === wanted) return;
        await wait.keeper.check();
        if (performance.now() > deadlineMs) throw timeoutError(spec.name, title, dying[0]?.name ?? `${part}-1`);
        await new Promise((resolve) => setTimeout(resolve, pollMs));
      }
    });
  const members = spec.members.map(({ apiPort }) => adminTransport(home, apiPort));
  const cluster = adminTransport(home, spec.port);
  try {
    await stage('control-plane member(s) ready', 'server', spec.members.length, async () => {
      const reports = await Promise.all(
        members.map((member) => probe<MemberReport>(member, '/trireme/v1/status', answerTimeoutMs)),
      );
      return reports.filter((report) => report?.ready).length;
    });
    const wanted = presentNodes(spec).length;
    if (wanted === 0) return;
    if (spec.disableControllerManager) {
      // The user's controller manager assigns the pod ranges of nodes, and it can only be started after `up` has
      // returned.
      progress.line(`  - ${wanted} node(s) become Ready when your controller manager runs`);
      return;
    }
    const hasPlugin = spec.podNetwork === 'off' && spec.runtime === 'containerd';
    await stage(hasPlugin ? 'node(s) started' : 'node(s) Ready', 'agent', wanted, async () => {
      const list = await probe<{ items: readonly Node[] }>(cluster, '/api/v1/nodes', answerTimeoutMs);
      const nodes = new Map((list?.items ?? []).map((node) => [node.metadata.name, node]));
      return spec.nodes.filter(
        ({ name, removed }, index) =>
          !removed && isReady(nodes.get(name), startTimeOf(home, spec, `agent-${index + 1}`), hasPlugin),
      ).length;
    });
    if (hasPlugin) progress.line('  - nodes are Ready when your network plugin runs');
  } finally {
    for (const transport of [...members, cluster]) await transport.close?.();
  }
}

/** Processes that end again and again, which the progress line names. */
function crashingProcesses(home: Home, part: 'server' | 'agent'): readonly ProcessState[] {
  const { processes = [] } = readProcessTable(home.daemonTable) ?? {};
  return processes.filter(({ name, quickDeaths }) => name.startsWith(part) && quickDeaths > 2);
}

/** The start of an agent by the clock of its node; undefined while it does not run. */
function startTimeOf(home: Home, { engine }: ClusterSpec, name: string): number | undefined {
  const found = readProcessTable(home.daemonTable)?.processes.find((each) => each.name === name && isRunning(each));
  return found?.startedAtMs && found.startedAtMs - (engine?.clockLagMs ?? 0);
}

/** Ignores a Ready condition from before the agent's start, because the node may have been stopped since. */
function isReady(node: Node | undefined, agentStartedMs: number | undefined, hasPlugin: boolean): boolean {
  if (agentStartedMs === undefined) return false;
  const ready = getCondition(node?.status?.conditions, 'Ready');
  // The API's times are whole seconds.
  return (
    (ready?.status === 'True' || (hasPlugin && awaitsNetworkPlugin(node))) &&
    Date.parse(ready?.lastHeartbeatTime ?? '') >= Math.floor(agentStartedMs / 1000) * 1000
  );
}

/** `suspect` is the process whose log probably shows the reason, such as 'server-2'. */
function timeoutError(clusterName: string, what: string, suspect: string): CodedError {
  const [part, ordinal] = suspect.split('-');
  const log = `./trireme logs ${part} --${part === 'server' ? 'member' : 'node'} ${ordinal} --name ${clusterName}`;
  return new CodedError(
    'timeout',
    `not all ${what} in time; the cluster keeps trying. See ./trireme status --name ${clusterName} and ${log}`,
  );
}
