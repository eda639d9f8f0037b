import { fullPodRangesRemedy } from '@trireme/rules/nodes';
import { versionText } from '@trireme/upgrade-api';
import { type Check, findingsOf, namesOf, unknownFor } from './finding.ts';

const mostNodeLines = 5;
const approvalHint = 'its certificate may wait for approval: ./trireme kubectl get csr';

/** Names the members whose facts the other checks lack. */
export const checkMembers: Check = ({ members }) => {
  const listed = members.find(({ leader }) => leader)?.health?.members ?? [];
  const unasked = listed.filter(({ id, name }) => !members.some((each) => each.id === id || each.name === name));
  const all = 'Disks, certificates, alarms and backups';
  return [
    ...unknownFor('member', all, members, ({ health, state, problem, version }) => {
      if (health) return undefined;
      if (state === 'silent') return problem ?? 'no answer';
      return problem ?? (version === versionText(undefined) ? `release ${version}` : 'the metrics lack them');
    }),
    ...unknownFor('member', all, unasked, () => 'the leader lists more members than this machine has found'),
    ...unknownFor('member', 'Some limits', members, ({ health }) =>
      health?.missingMetrics ? `the metrics lack ${health.missingMetrics.join(', ')}` : undefined,
    ),
  ];
};

export const checkNodes: Check = ({ nodes, nodesProblem, podsProblem }) => {
  const { warning, unmeasured } = findingsOf('node');
  if (nodesProblem !== undefined) return unmeasured(`The nodes: they cannot be listed (${nodesProblem}).`);
  const down = nodes.filter(({ ready, podRangeProblem }) => !ready && !podRangeProblem);
  const waiting = nodes.filter(({ ready, podRangeProblem }) => !ready && podRangeProblem);
  const remedy = (name: string) => `Check its machine and its agent, and see: ./trireme why node/${name}`;
  return [
    ...(waiting[0]
      ? warning(`Nodes that wait because ${waiting[0].podRangeProblem}: ${namesOf(waiting)}. ${fullPodRangesRemedy}`)
      : []),
    ...(down.length > mostNodeLines
      ? warning(`Nodes that are not Ready: ${namesOf(down)}. For each: ${remedy('NAME')}`)
      : down.flatMap(({ name, problem }) =>
          warning(
            `Node ${name} is not Ready${problem ? ` (${problem.replaceAll(/\s+/g, ' ').replace(/\.$/, '')})` : ''}. ${remedy(name)}`,
          ),
        )),
    ...unknownFor(
      'node',
      'Clocks and certificates',
      nodes,
      ({ ready, problem, isForeign }) => ready && problem && (isForeign ? `${problem}; ${approvalHint}` : problem),
    ),
    ...(podsProblem === undefined ? [] : unmeasured(`The pods: they cannot be listed (${podsProblem}).`)),
  ];
};

export const checkVersions: Check = ({ members, nodes }) => {
  const { warning } = findingsOf('upgrade');
  const known = [...members, ...nodes.filter(({ isForeign }) => !isForeign)].filter(({ version }) => version);
  const groups = [...new Set(known.map(({ version }) => version))].map((version) => {
    const names = new Set(known.filter((part) => part.version === version).map(({ name }) => name));
    return `${version} on ${namesOf([...names].map((name) => ({ name })))}`;
  });
  if (groups.length > 1)
    return warning(`An upgrade is unfinished: ${groups.join('; ')}. Continue it: ./trireme upgrade`);
  // A member reads the format only after it has become ready.
  const reports = members.filter(({ state, isFinalized }) => state === 'ready' && isFinalized !== undefined);
  return reports.length > 0 && !reports.some(({ isFinalized }) => isFinalized)
    ? warning(
        'An upgrade is not final: the data keeps its older format. Once you need no way back: ./trireme upgrade --finalize',
      )
    : [];
};

export const checkKeeper: Check = ({ name, processes }) =>
  processes.find((process) => process.name === 'up')?.state === 'dead' &&
  processes.some(({ state }) => state === 'running')
    ? findingsOf('process').warning(
        `THESE PROCESSES ARE NOT SUPERVISED: their keeper has ended, so a process that ends is not restarted. Start the keeper: ./trireme up --name ${name}`,
      )
    : [];

/** A member answers while its controllers keep ending, and a node is Ready without its proxy. */
export const checkProcesses: Check = ({ processes }) =>
  processes.flatMap(({ name, state, restarts, lastEnd = 'no cause' }) =>
    name !== 'up' && state === 'waiting' && restarts > 0
      ? findingsOf('process').warning(`The process ${name} keeps ending (${lastEnd}). The cause is in: ./trireme logs`)
      : [],
  );
