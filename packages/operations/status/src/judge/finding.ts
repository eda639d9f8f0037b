import { formatDuration } from '@trireme/adapter-terminal';
import { dayMs } from '@trireme/base';
import type { ClusterFacts, Finding } from '../cluster-status.ts';

/** Judges one aspect of a cluster. `nowMs`: the clock of the machine that collected the facts. */
export type Check = (facts: ClusterFacts, nowMs: number) => readonly Finding[];

/** `status` and the alert rules share these limits. */
export const limits = {
  freeDiskBytes: 2 * 2 ** 30,
  freeDiskShare: 0.1,
  quotaShare: 0.8,
  fsyncMs: 100,
  /** How long a repair of damaged data is reported. */
  repairMs: dayMs,
  clockOffsetMs: 5000,
  /** Members and nodes renew their certificates earlier than this. */
  certificateMs: 30 * dayMs,
  caMs: 180 * dayMs,
  /** A backup is old after this many intervals. */
  backupIntervals: 2,
  /** A member takes its first backup some minutes after its start. */
  firstBackupMs: 15 * 60_000,
  /** With a short interval, the copy of a claim is late only this long after it was due. */
  claimCopyMs: 60_000,
  /** A rehearsal is overdue this long after it was due. */
  rehearsalDelayMs: dayMs,
} as const;

const mostCauses = 5;

/** Creates the findings of one topic: `const { warning } = findingsOf('disk')`. */
export function findingsOf(topic: Finding['topic']): Record<Finding['level'], (message: string) => Finding[]> {
  const of = (level: Finding['level']) => (message: string) => [{ level, topic, message }];
  return { error: of('error'), warning: of('warning'), unmeasured: of('unmeasured'), note: of('note') };
}

/** 'a, b, c, d, e and 7 more' */
export function namesOf(parts: readonly { readonly name: string }[]): string {
  const shown = parts.slice(0, 5).map(({ name }) => name);
  return shown.join(', ') + (parts.length > shown.length ? ` and ${parts.length - shown.length} more` : '');
}

/** One line for each cause: 'SUBJECT of a, b (CAUSE).' A part without a cause was checked. */
export function unknownFor<Part extends { readonly name: string }>(
  topic: Finding['topic'],
  subject: string,
  parts: readonly Part[],
  causeOf: (part: Part) => string | false | undefined,
): readonly Finding[] {
  const groups = [...Map.groupBy(parts, causeOf)].filter(([cause]) => cause);
  // Causes that name their node differ for each.
  const rest = groups.slice(mostCauses).flatMap(([, group]) => group);
  return [...groups.slice(0, mostCauses), ...(rest.length > 0 ? [['other causes', rest] as const] : [])].flatMap(
    ([cause, group]) => findingsOf(topic).unmeasured(`${subject} of ${namesOf(group)} (${cause}).`),
  );
}

export function spanText(ms: number): string {
  return Math.abs(ms) < 2 * dayMs ? formatDuration(Math.abs(ms)) : `${Math.floor(Math.abs(ms) / dayMs)} days`;
}
