import type { Finding } from '../cluster-status.ts';
import type { BackupHealth } from '../member-health.ts';
import { type Check, findingsOf, limits, namesOf, spanText } from './finding.ts';

const { warning, unmeasured, note } = findingsOf('backup');

interface Reporting extends BackupHealth {
  readonly name: string;
  readonly startedAtMs: number;
  /** On the member's clock. */
  readonly nowMs: number;
}

/** The steps whose problems stop backups or copies. */
const stopping = ['save', 'open', 'copy', 'owner'];

/** Each member keeps backups of its own. The repository and the rehearsals are the cluster's. */
export const checkBackups: Check = ({ members }, nowMs) => {
  const measured = members.filter(({ health }) => health && !health.etcd);
  const reporting = measured.flatMap(({ name, clockOffsetMs = 0, health: { backup, startedAtMs = 0 } = {} }) =>
    backup ? [{ ...backup, name, startedAtMs, nowMs: nowMs + clockOffsetMs }] : [],
  );
  if (reporting.length === 0) return measured.length > 0 ? unmeasured('Backups: no member reports them.') : [];

  const withRepository = reporting.filter(({ repository }) => repository);
  const unchecked =
    withRepository.length > 0 && withRepository.every(({ isUnchecked }) => isUnchecked)
      ? unmeasured('The repository (it has not answered since the start of the servers).')
      : [];
  return [...unchecked, ...checkProblems(reporting), ...checkSchedule(reporting), ...checkRehearsal(reporting)];
};

const causeOf = ({ problems = [] }: Reporting, wanted: string): string | undefined =>
  problems.find(({ step }) => step === wanted)?.cause;

/** Members with the same problem share a line. */
function checkProblems(members: readonly Reporting[]): readonly Finding[] {
  const texts: readonly (readonly [string, (names: string, cause: string) => string])[] = [
    ['save', (names, cause) => `Backups of ${names} fail: ${cause}`],
    ['open', (names, cause) => `Backups of ${names} do not reach the repository: cannot ${cause}`],
    ['copy', (names, cause) => `Backups of ${names} do not reach the repository: ${cause}`],
    ['owner', (_, cause) => `The repository does not protect this cluster: ${cause}`],
    ['flags', (names, cause) => `The backup settings of ${names} differ: ${cause}`],
    [
      'rotate',
      () => 'The key of the backups is half rotated. Finish that, and keep the passphrase: ./trireme backup rotate-key',
    ],
  ];
  return texts.flatMap(([step, text]) =>
    [...Map.groupBy(members, (member) => causeOf(member, step))].flatMap(([cause, some]) =>
      cause === undefined ? [] : warning(text(namesOf(some), cause)),
    ),
  );
}

function checkSchedule(members: readonly Reporting[]): readonly Finding[] {
  const scheduled = members.filter(({ intervalMs }) => intervalMs > 0);
  if (scheduled.length === 0)
    return members.some(({ repository }) => repository)
      ? warning('Scheduled backups are off, so none reaches the repository. Set --backup-interval on a server')
      : note('Scheduled backups are off. Take one with: ./trireme backup save');
  const unexplained = scheduled.filter((member) => stopping.every((step) => causeOf(member, step) === undefined));
  const late = unexplained.flatMap(checkAge);
  const isStale = scheduled.every((each) => each.nowMs - each.lastMs > limits.backupIntervals * each.intervalMs);
  if (late.length > 0 || !isStale || unexplained.length < scheduled.length) return late;
  return note(`There is no recent backup yet. One follows some minutes after the start of ${namesOf(scheduled)}.`);
}

function checkAge(member: Reporting): readonly Finding[] {
  const { name, nowMs, intervalMs, lastMs, lastCopyMs, failedSaves, failedCopies, repository } = member;
  // Failures count since the start, so they matter only while a backup is due. With `repository`, a member names its problems.
  const isLate = (atMs: number, failures: number, sinceMs = 0): boolean =>
    failures > 0 && !repository
      ? nowMs - atMs > intervalMs
      : nowMs - Math.max(member.startedAtMs, sinceMs) > limits.firstBackupMs &&
        nowMs - atMs > limits.backupIntervals * intervalMs;
  const age = (atMs: number): string => (atMs === 0 ? 'there is none' : `the newest is ${spanText(nowMs - atMs)} old`);
  const remedy = `The cause is in: ./trireme logs server --member ${name}`;
  if (isLate(lastMs, failedSaves))
    return warning(`Backups of ${name} ${failedSaves > 0 ? 'fail' : 'are late'}: ${age(lastMs)}. ${remedy}`);
  return lastCopyMs !== undefined && isLate(lastCopyMs, failedCopies, repository?.sinceMs)
    ? warning(`Backups of ${name} do not reach the repository: ${age(lastCopyMs)} there. ${remedy}`)
    : [];
}

/** The member that has heard of the latest rehearsal counts. */
function checkRehearsal(members: readonly Reporting[]): readonly Finding[] {
  const knowing = members.flatMap((member) => (member.repository ? [{ member, ...member.repository }] : []));
  const newest = knowing.toSorted((a, b) => a.rehearsedMs - b.rehearsedMs).at(-1);
  if (!newest)
    return members.some(({ lastCopyMs }) => lastCopyMs !== undefined)
      ? unmeasured('Whether the backups in the repository can be restored (the servers run an older release).')
      : [];
  const { member, rehearsedMs, rehearsalDueMs } = newest;
  const last = `${spanText(member.nowMs - rehearsedMs)} ago`;
  const problem = causeOf(member, 'rehearse');
  const again = './trireme backup check';
  if (problem !== undefined)
    return warning(`The rehearsal of a restore failed ${last}: ${problem}. When that is mended, run: ${again}`);
  if (member.nowMs - rehearsalDueMs > limits.rehearsalDelayMs)
    return warning(
      `The rehearsal of a restore is overdue: ${rehearsedMs ? `the last was ${last}` : 'there was none'}. Run: ${again}`,
    );
  return note(
    rehearsedMs
      ? `The last rehearsal of a restore passed ${last}.`
      : `The first rehearsal of a restore follows an hour after the repository was set. To do it now: ${again}`,
  );
}
