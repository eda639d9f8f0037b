import { identityOf } from './checks/results.ts';
import { describeChange, describeObject } from './describe-change.ts';
import type { Violation } from './journal.ts';
import type { RequestLog } from './request-log.ts';

const shownLines = 8;

/** The last writes to the object of a violation, each with its time and its author. */
export function writesOf(
  { changes }: RequestLog,
  { object, atMs = Number.POSITIVE_INFINITY }: Violation,
): readonly string[] {
  const own = changes.filter(
    (change) =>
      change.atMs <= atMs && [describeObject(change.object), identityOf(change.object)].includes(object ?? ''),
  );
  // Controllers write the status of a workload many times, which would hide the writes that matter.
  const shown = own.filter((change) => change.request() || !/: (status\S*=\S* ?)*$/.test(describeChange(change)));
  return shown.slice(-shownLines).map((change) => {
    const request = change.request();
    const note = request?.isUnguarded ? ' (without a resourceVersion)' : '';
    return `${seconds(change.atMs)} ${request ? `the ${request.author}` : 'another client'} ${describeChange(change)}${note}`;
  });
}

/** The last writes of the operator that the API has refused, and its denied reads. Repetitions are counted. */
export function refusalsOf({ requests }: RequestLog): readonly string[] {
  const refused = requests.filter(
    ({ author, status, verb }) => author === 'operator' && status >= 400 && !(verb === 'get' && status === 404),
  );
  return [...Map.groupBy(refused, ({ text, status }) => `${text}: ${status}`)]
    .slice(-shownLines)
    .map(([text, all]) => `${seconds(all[0]?.atMs ?? 0)} ${text}${all.length > 1 ? `, ${all.length} times` : ''}`);
}

/** A paragraph of a report, or nothing without lines. */
export function section(title: string, lines: readonly string[]): readonly string[] {
  return lines.length > 0 ? [`${title}:\n${lines.join('\n')}`] : [];
}

function seconds(ms: number): string {
  return (ms / 1000).toFixed(3).padStart(8);
}
