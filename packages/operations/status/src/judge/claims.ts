import type { ClaimStatus } from '../claim-status.ts';
import type { ClusterFacts, Finding } from '../cluster-status.ts';
import { type Check, findingsOf, limits, namesOf, spanText } from './finding.ts';

const { warning, unmeasured, note } = findingsOf('claim');

const explained = ['incomplete', 'too-slow', 'not-restored', 'mount', 'annotation'] as const;
const mixedReasons = ['not-paused', 'no-room', 'too-busy'] as const;

type Trouble =
  | (typeof explained)[number]
  | (typeof mixedReasons)[number]
  | 'failing'
  | 'late'
  | 'unknown'
  | 'new'
  | 'block'
  | 'in-use';

/** One finding for each kind of trouble, however many claims have it. */
export const checkClaims: Check = (facts, nowMs) => {
  const { claims = [], claimsProblem, nodesProblem, members, runtime } = facts;
  if (claimsProblem !== undefined)
    return nodesProblem === undefined ? unmeasured(`The copies of claims (${claimsProblem}).`) : [];
  if (claims.length === 0 || runtime === 'simulated') return [];
  if (members.some(({ health }) => health?.etcd))
    return unmeasured(
      `The copies of ${claimsText(claims)} (on an existing etcd, Trireme makes none: copy the volumes with another program).`,
    );
  const reports = members.flatMap(({ health }) => (health?.backup ? [health.backup] : []));
  if (reports.length === 0) return unmeasured('The copies of claims (no member says whether there is a repository).');
  const intervalMs = Math.max(...reports.map((each) => each.intervalMs));
  // A cluster of `up` is for development.
  const advise = runtime === undefined ? warning : note;
  if (reports.every(({ lastCopyMs }) => lastCopyMs === undefined))
    return advise(
      `The data of ${claimsText(claims)} ${claims.some(({ replicated }) => replicated) ? 'has no backup' : 'is on one disk only'}: the cluster has no repository. Set one: ./trireme backup repository set URL`,
    );
  const byTrouble = Map.groupBy(claims, (claim) =>
    troubleOf(claim, claim.intervalMs || intervalMs, nowOn(facts, claim, nowMs)),
  );
  return [...byTrouble].flatMap(([trouble, all]) => (trouble ? findingOf(trouble, all, nowMs) : []));
};

function nowOn({ nodes }: ClusterFacts, { node }: ClaimStatus, nowMs: number): number {
  return nowMs + (nodes.find(({ name }) => name === node)?.clockOffsetMs ?? 0);
}

function troubleOf(claim: ClaimStatus, intervalMs: number, nowMs: number): Trouble | undefined {
  const { report, problem, lastCopyMs = 0, createdAtMs } = claim;
  if (claim.replicated === 'Block') return 'block';
  if (report === 'unknown') return 'unknown';
  if (problem !== undefined) return explained.find((each) => each === problem) ?? 'failing';
  if (lastCopyMs === 0 && nowMs - createdAtMs <= limits.firstBackupMs) return 'new';
  if (report === 'unlisted') return 'unknown';
  // A node looks for due copies only now and then, and a copy takes time. One from the future says nothing about the present.
  const lateMs = Math.max(limits.backupIntervals * intervalMs, intervalMs + limits.claimCopyMs);
  if (Math.abs(nowMs - lastCopyMs) > lateMs) return 'late';
  return claim.wasInUse ? (mixedReasons.find((each) => each === claim.inUseReason) ?? 'in-use') : undefined;
}

function findingOf(trouble: Trouble, claims: readonly ClaimStatus[], nowMs: number): readonly Finding[] {
  const what = claimsText(claims);
  const oldestMs = Math.min(...claims.map(({ lastCopyMs = 0 }) => lastCopyMs));
  const upTo = claims.length > 1 ? 'up to ' : '';
  const none = claims.length > 1 ? 'not all have a whole copy' : 'there is no whole copy';
  const age = oldestMs === 0 ? none : `the last whole copy is ${upTo}${spanText(nowMs - oldestMs)} old`;
  const nodes = namesOf([...new Set(claims.map(({ node }) => node))].map((name) => ({ name })));
  const retry = `See the cause with: ${saveCommand(claims)}`;
  const mixed = `The last copy of ${what} does not show one instant, so a database in it can be damaged`;
  switch (trouble) {
    case 'new':
      return note(`There is no copy of ${what} yet. The first follows within minutes.`);
    case 'block':
      return note(`There is no backup of ${what}: raw block devices are not copied. Use the program that writes them.`);
    case 'not-paused':
      return note(`${mixed}: trireme.dev/backup-pause allows no pause. Let the database write a dump into its volume.`);
    case 'no-room':
      return warning(
        `${mixed}: the disk of ${nodes} lacks room for the changed files. See how much with: ${saveCommand(claims)}`,
      );
    case 'too-busy':
      return warning(
        `${mixed}: the last changes did not fit into the pause. Allow a longer one with the annotation trireme.dev/backup-pause. ${retry}`,
      );
    case 'in-use':
      return warning(`${mixed}. ${retry}`);
    case 'annotation':
      return warning(`A backup command of ${what} fails, or a backup annotation is not valid. ${retry}`);
    case 'unknown':
      return unmeasured(`The copies of ${what} (no report from ${nodes}).`);
    case 'late':
      return warning(`The copies of ${what} are late: ${age}. Make one now with: ${saveCommand(claims)}`);
    case 'failing':
      return warning(`The copies of ${what} fail: ${age}. ${retry}`);
    case 'incomplete':
      return warning(`The copies of ${what} are incomplete, as ${nodes} cannot read all files: ${age}. ${retry}`);
    case 'mount':
      return warning(
        `The copies of ${what} lack a file system that is mounted inside the volume on ${nodes}. Move its files into the volume, or give it a PersistentVolume of its own. Then run: ${saveCommand(claims)}`,
      );
    case 'too-slow':
      return warning(
        `The copy of ${what} did not end in time: ${age}. The next attempt gets twice the time. For one without a limit: ${saveCommand(claims)}`,
      );
    case 'not-restored':
      return warning(
        `The directory of ${what} is new, and the repository has its former data. Bring that back with: ./trireme backup restore-claim ${claims[0]?.name}. Or go on without it: ${saveCommand(claims)}`,
      );
  }
}

function claimsText(claims: readonly ClaimStatus[]): string {
  return `the ${claims.length === 1 ? 'claim' : 'claims'} ${namesOf(claims)}`;
}

function saveCommand([first]: readonly ClaimStatus[]): string {
  return `./trireme backup save-claim ${first?.name}`;
}
