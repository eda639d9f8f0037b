import { escapeControls } from '@trireme/base';
import type { Blame, BlamedWrite } from '@trireme/blame';
import { formatExplanation } from '@trireme/why';
import { formatAuthor, formatDiff, formatMoment, labelOf } from '../past/format-past.ts';

const outcomes = { cleared: 'not the cause', cures: 'reverting it helps too', untested: 'not tried' } as const;
const maxOthers = 6;

export function formatBlame({ explanation, verdict, since, write, release, others, lastWrites, notes }: Blame): string {
  const label = (each: BlamedWrite): string => labelOf(each, each.namespace !== explanation.object.namespace);
  const heading = (each: BlamedWrite): string =>
    `${formatMoment(each.time)}  ${label(each)} ${each.type} by ${formatAuthor(each.author)}`;
  const findings = [
    ...(verdict === 'fine' ? ['There is nothing to blame.'] : []),
    ...(since ? [`The trouble began at ${formatMoment(since.time)}, in revision ${since.revision}.`] : []),
    ...(verdict === 'confirmed'
      ? ['This write caused it. A copy of the cluster without it does not have the trouble.']
      : []),
    ...(verdict === 'likely' ? ['This write is the likely cause.'] : []),
    ...notes,
  ];
  const considered = others
    .slice(0, maxOthers)
    .map((each) => `  ${heading(each)}${each.fields[0] ? `, ${each.fields[0]}` : ''} (${outcomes[each.outcome]})`);
  const writers = lastWrites.map(
    ({ object, manager, time }) => `  ${formatMoment(time)}  ${object.kind.toLowerCase()}/${object.name} by ${manager}`,
  );
  const block = (lines: readonly string[]): string => lines.map((line) => escapeControls(line)).join('\n');
  return [
    formatExplanation(explanation).trimEnd(),
    block(findings),
    ...(write ? [formatDiff(`${heading(write)}, revision ${write.revision}`, write.diff)] : []),
    ...(considered.length > 0 ? [block(['Other writes:', ...considered])] : []),
    ...(writers.length > 0 ? [block(['Last writes:', ...writers])] : []),
    ...(release ? [block(releaseLines(release))] : []),
  ].join('\n\n');
}

function releaseLines({ name, revision, changes, rollback }: NonNullable<Blame['release']>): readonly string[] {
  return [
    `Helm made the write, in revision ${revision} of release/${name}${changes.length > 0 ? ':' : '.'}`,
    ...changes.slice(0, maxOthers).map((change) => `  ${change}`),
    ...(changes.length > maxOthers ? [`  and ${changes.length - maxOthers} more`] : []),
    ...(rollback ? [`Prefer a rollback to a revert, because Helm then knows of it: ${rollback}`] : []),
  ];
}

/** What a revert does: 'delete networkpolicy/deny'. */
export function revertText(write: BlamedWrite): string {
  const label = labelOf(write);
  return { created: `delete ${label}`, deleted: `undelete ${label}`, updated: `set these fields of ${label} back` }[
    write.type
  ];
}
