import type { ClusterFacts, Finding, MemberStatus } from '../cluster-status.ts';
import { type Check, findingsOf, namesOf, unknownFor } from './finding.ts';

const { error, warning, unmeasured, note } = findingsOf('majority');
const noneReady = error('No member is ready yet. If that lasts, see: ./trireme logs server');

/** Whether the cluster works, and how many failures it survives. */
export const checkMajority: Check = (facts) => {
  const { members } = facts;
  const answering = members.filter(({ state }) => state !== 'silent');
  if (answering.length === 0) return checkSilence(facts);
  if (answering.every(({ readProblem }) => readProblem))
    return error(
      `It is unknown whether the cluster has a majority: a read was refused (${answering[0]?.readProblem}). Use an administrator's certificate: ./trireme kubeconfig`,
    );
  if (answering.some(({ health }) => health?.etcd)) return checkEtcd(members, answering);
  const leaders = members.filter(({ leader }) => leader);
  if (leaders.length > 1)
    return error(
      `Several members lead: ${namesOf(leaders)}. If that lasts, one runs a cluster of its own: stop it, move its data directory aside, and let it join again.`,
    );
  if (!answering.some(({ hasMajority }) => hasMajority)) return noMajority(facts, answering);
  if (!answering.some(({ state }) => state === 'ready')) return noneReady;
  // The margin names the members without a majority, and learners.
  const starting = answering.filter(
    ({ state, hasMajority, isLearner }) => state !== 'ready' && hasMajority && !isLearner,
  );
  return [
    ...checkMargin(facts),
    ...(starting.length > 0
      ? warning(`Not ready: ${namesOf(starting)}. If that lasts, see: ./trireme logs server`)
      : []),
    ...unknownFor('majority', 'The majority', answering, ({ readProblem }) => readProblem),
  ];
};

/** On an existing etcd, one server is enough, and the majority is etcd's. */
function checkEtcd(members: readonly MemberStatus[], answering: readonly MemberStatus[]): readonly Finding[] {
  const remedy = 'See: etcdctl endpoint health';
  if (!answering.some(({ hasMajority }) => hasMajority))
    return error(`etcd has no majority or is out of reach, so the cluster accepts no changes. ${remedy}`);
  if (!answering.some(({ state }) => state === 'ready')) return noneReady;
  const down = members.filter(({ hasMajority }) => !hasMajority);
  const endpoints = answering.flatMap(({ health }) => health?.etcd ?? []);
  const silent = [...new Set(endpoints.flatMap(({ endpoint, isUp }) => (isUp ? [] : [endpoint])))];
  return [
    ...(down.length > 0 ? warning(`Down or cut off: ${namesOf(down)}. ${downRemedy(down)}`) : []),
    ...(silent.length > 0 ? warning(`Members of etcd are down or cut off: ${silent.join(', ')}. ${remedy}`) : []),
    ...unmeasured("The disks, voters, certificates and backups of etcd: use etcd's own metrics."),
  ];
}

function downRemedy([first]: readonly MemberStatus[]): string {
  return `Start or reconnect it. If it is lost for good: ./trireme member remove ${first?.name}`;
}

function checkSilence({ members, nodesProblem }: ClusterFacts): readonly Finding[] {
  const why = members.find(({ problem }) => problem)?.problem ?? 'no answer';
  return nodesProblem === undefined
    ? error(
        `The API answers, but no member reports its state (${why}). Use an administrator's certificate: ./trireme kubeconfig`,
      )
    : error(`No member answers (${why}). Start the servers, or check the way to them.`);
}

function noMajority({ members }: ClusterFacts, answering: readonly MemberStatus[]): readonly Finding[] {
  const silent = members.filter((member) => !answering.includes(member));
  // Metrics need no majority. If they fail too, the failed read says nothing about it.
  if (silent.length === 0 && answering.every(({ problem }) => problem !== undefined))
    return error(
      `It is unknown whether the cluster has a majority: ${namesOf(answering)} answered only in part (${answering[0]?.problem}). Check the load of the servers, and try again.`,
    );
  const start = 'The cluster has no majority and accepts no changes.';
  return silent.length === 0
    ? error(`${start} Check that all members run and reach each other's peer port, and see: ./trireme logs server`)
    : error(`${start} Start ${namesOf(silent)}. If a majority is lost for good, run on a survivor: ./trireme recover`);
}

function checkMargin({ members, isMemberListPartial }: ClusterFacts): readonly Finding[] {
  if (isMemberListPartial) return unmeasured('How many failures the cluster survives: no member lists the others.');
  // The leader knows best. Members that this machine cannot reach may work well, and those that it reaches may be cut off.
  const witness =
    members.find(({ leader, health, hasMajority }) => leader && health && hasMajority !== false) ??
    members.find((each) => each.health && each.hasMajority);
  const seen = (member: MemberStatus) =>
    witness?.health?.members.find(({ id, name }) => (member.id ? id === member.id : name === member.name));
  const works = (member: MemberStatus): boolean =>
    member.hasMajority !== false && (seen(member)?.isReachable ?? member.state !== 'silent');
  const isVoter = (member: MemberStatus): boolean => !(seen(member)?.isLearner ?? member.isLearner);
  // `up` keeps the place of a member that was removed.
  const present = members.filter((member) => !witness || seen(member) || member.state !== 'silent');
  const voters = present.filter(isVoter);
  const down = voters.filter((member) => !works(member));
  const spare = voters.length - down.length - (Math.floor(voters.length / 2) + 1);
  const learners = present.filter((member) => !isVoter(member));
  const joining = learners.length > 0 ? note(`Still joining, and without a vote: ${namesOf(learners)}.`) : [];
  // Such a member answers, and the others reach it. It may only be overloaded, so its removal is no remedy.
  const isSlow = (member: MemberStatus): boolean => member.hasMajority === false && seen(member)?.isReachable === true;
  const margin = down.length > 0 ? checkDown(down, isSlow, spare) : judgeMargin(voters.length, spare);
  return [...margin, ...joining];
}

function checkDown(
  down: readonly MemberStatus[],
  isSlow: (member: MemberStatus) => boolean,
  spare: number,
): readonly Finding[] {
  const [slow, lost] = [down.filter(isSlow), down.filter((member) => !isSlow(member))];
  const risk = spare > 0 ? `The cluster survives ${spare} more.` : 'One more failure costs the majority.';
  return [
    ...(lost.length > 0 ? warning(`Down or cut off: ${namesOf(lost)}. ${risk} ${downRemedy(lost)}`) : []),
    ...(slow.length > 0
      ? warning(
          `No majority confirmed a read through ${namesOf(slow)} in time. If that lasts, check the load and the peer port there, and see: ./trireme logs server --member ${slow[0]?.name}`,
        )
      : []),
  ];
}

function judgeMargin(voterCount: number, spare: number): readonly Finding[] {
  if (voterCount === 1) return note('The cluster has one member, so its API stops when that member does.');
  return spare > 0
    ? []
    : warning('The cluster has two members, and one failure costs the majority. Add a third: ./trireme token');
}
