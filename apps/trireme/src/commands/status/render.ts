import { formatBytes, formatDuration, formatTable } from '@trireme/adapter-terminal';
import { counted, escapeControls } from '@trireme/base';
import type { ClusterStatus, Finding, NodeStatus } from '@trireme/status';
import { isFault } from '@trireme/why/problems';
import { claimTable } from './claim-table.ts';
import { replicatedTable } from './replicated-table.ts';

const shownProblems = 5;

const labels: Record<Finding['level'], string> = {
  error: 'Error',
  warning: 'Warning',
  unmeasured: 'Unknown',
  note: 'Note',
};

const verdicts: Record<ClusterStatus['verdict'], string> = {
  healthy: 'the cluster is healthy.',
  'partly-measured': 'the cluster works, but its health is unknown: not every check could run.',
  'at-risk': 'the cluster works, but needs attention.',
  failed: 'THE CLUSTER DOES NOT WORK, or cannot be checked from here.',
};

export function renderStatus(status: ClusterStatus, nowMs: number): string {
  const members = formatTable(
    ['MEMBER', 'ADDRESS', 'STATE', 'LEADER', 'TERM', 'REVISION', 'DATA', 'VERSION'],
    status.members.map((member) => [
      member.name,
      member.address,
      member.state,
      member.leader ? 'yes' : '',
      String(member.term ?? ''),
      String(member.revision ?? ''),
      member.dataBytes === undefined ? '' : formatBytes(member.dataBytes),
      member.version ?? '',
    ]),
  );
  const nodes = formatTable(
    ['NODE', 'STATE', 'ADDRESS', 'POD-CIDR', 'PODS', 'ROUTES', 'VERSION'],
    status.nodes.map((node) => [
      node.name,
      node.ready ? 'Ready' : 'NotReady',
      node.address,
      node.podCidr,
      String(node.pods ?? '?'),
      routesText(node),
      node.version ?? '',
    ]),
  );
  const processes = formatTable(
    ['PROCESS', 'STATE', 'PID', 'MEMORY', 'AGE', 'RESTARTS', 'LAST-END'],
    status.processes.map((process) => [
      process.name,
      process.state,
      String(process.pid ?? ''),
      process.memoryBytes === undefined ? '' : formatBytes(process.memoryBytes),
      process.startedAtMs === undefined ? '' : formatDuration(nowMs - process.startedAtMs),
      String(process.restarts),
      process.lastEnd ?? '',
    ]),
  );
  const simulated =
    status.runtime === 'simulated' ? '\nThe nodes are simulated: no real containers run on them.\n' : '';
  const driver = status.driver
    ? `\nThe nodes are containers of ${status.driver}. Use localhost in place of their ADDRESS.\n`
    : '';
  const egress = status.egress === 'off' ? '\nEgress is off: pods, DNS and image pulls stay inside the cluster.\n' : '';
  const findings = status.findings.map(({ level, message }) => `${labels[level]}: ${message}\n`).join('');
  const tables = [
    members,
    etcdTable(status),
    status.nodesProblem === undefined && nodes,
    localhostTable(status),
    claimTable(status, nowMs),
    replicatedTable(status),
    status.processes.length > 0 && processes,
    objectLines(status)
      .map((line) => escapeControls(line))
      .join('\n'),
  ];
  const heading = `Cluster ${status.name} at ${status.server}\n${driver}${simulated || egress}`;
  return `${heading}\n${tables.filter(Boolean).join('\n\n')}\n\n${findings}Verdict: ${verdictText(status)}\n`;
}

function verdictText({ verdict, objects, objectsProblem }: ClusterStatus): string {
  if (verdict !== 'healthy') return verdicts[verdict];
  const faults = objects?.problems.filter(isFault).length;
  if (faults) return `the cluster works, but its objects have ${counted(faults, 'problem')}.`;
  return objectsProblem || objects?.unread.length || objects?.unchecked?.length
    ? 'members and nodes are healthy, but not all objects were checked.'
    : verdicts.healthy;
}

function objectLines({ objects, objectsProblem, nodes }: ClusterStatus): readonly string[] {
  // The findings report these nodes.
  const reported = new Set(
    nodes.filter(({ ready, hasDiskPressure }) => !ready || hasDiskPressure).map(({ name }) => name),
  );
  const faults = (objects?.problems ?? [])
    .filter(isFault)
    .filter(({ cause: { object } }) => object.kind !== 'Node' || !reported.has(object.name));
  const missing = objectsProblem
    ? [`the objects (${objectsProblem})`]
    : [...(objects?.unread ?? []), ...(objects?.unchecked ?? [])];
  const some = (lines: readonly string[]): readonly string[] =>
    lines.length > shownProblems
      ? [...lines.slice(0, shownProblems), `and ${lines.length - shownProblems} more`]
      : lines;
  const lines = [
    ...some(
      faults.map(({ cause: { object, message, isGuess } }) => {
        const name = [object.namespace, object.kind.toLowerCase(), object.name].filter(Boolean).join('/');
        return `Problem: ${name} ${message}${isGuess ? ' (a guess)' : ''}`;
      }),
    ),
    ...some(missing.map((each) => `Not checked: ${each}`)),
  ];
  return lines.length > 0 ? [...lines, 'See all problems and their causes with: ./trireme why -A'] : [];
}

function localhostTable({ localhostPorts = [] }: ClusterStatus): string | false {
  const rows = localhostPorts.map(({ service, servicePort, localPort, problem = '' }) => [
    service,
    String(servicePort),
    localPort ? `localhost:${localPort}` : 'none',
    problem,
  ]);
  return rows.length > 0 && formatTable(['SERVICE', 'PORT', 'ANSWERS-AT', 'NOTE'], rows);
}

/** For a cluster on an existing etcd, as its first answering server sees it. */
function etcdTable({ members }: ClusterStatus): string | undefined {
  const rows = members
    .find(({ health }) => health?.etcd)
    ?.health?.etcd?.map(({ endpoint, isUp, isLeader, sizeBytes }) => [
      endpoint,
      isUp ? 'healthy' : 'down',
      isLeader ? 'yes' : '',
      sizeBytes === undefined ? '' : formatBytes(sizeBytes),
    ]);
  return rows && formatTable(['ETCD', 'STATE', 'LEADER', 'DATA'], rows);
}

/** '1 direct, 2 vxlan' */
function routesText({ routes }: NodeStatus): string {
  const used = Object.entries(routes ?? {}).filter(([, count]) => count > 0);
  return used.map(([path, count]) => `${count} ${path}`).join(', ');
}
