import { formatTable } from '@trireme/adapter-terminal';
import { CodedError, escapeControls } from '@trireme/base';
import { requestJson } from '@trireme/client';
import {
  changedFields,
  compareMoments,
  diffObjects,
  formatField,
  type ObjectDifference,
} from '@trireme/history-client';
import { readChanges, readHistoryStatus } from '@trireme/history-client/host';
import { type Change, type ChangeQuery, forgetSecretPath } from '@trireme/history-client/wire';
import { confirm } from '../../terminal/confirm.ts';
import type { ChangesOptions, ConfirmedOptions, HistoryOptions } from './command-options.ts';
import { formatAuthor, formatDiff, formatMoment, labelOf, printJson } from './format-past.ts';
import { printReleaseHistory } from './release-history.ts';
import { type Connection, withConnection } from './with-connection.ts';

const warn = (text: string): void => console.error(`Warning: ${escapeControls(text)}.`);

/** Prints the last changes, oldest first: of one object as diffs, of several as a table. */
export function runHistory(object: string | undefined, options: HistoryOptions): Promise<void> {
  return withConnection(`read the history${object ? ` of ${object}` : ''}`, options, async (connection) => {
    const found = object === undefined ? undefined : await connection.findWithReleases(object);
    if (options.values && (found?.ref || !found?.name))
      throw new CodedError('bad-options', '--values is for one Helm release. Write: release/NAME');
    if (found && !found.ref) return await printReleaseHistory(connection, found.name, options);
    const query = await queryOf(connection, object, options);
    const noise = { hasStatus: options.status };
    const changes: Change[] = [];
    let hasMore = false;
    for await (const change of readChanges(connection.transport, { ...query, limit: 100 }, warn)) {
      const { before, after } = change;
      if (isHidden(change, object, options) || (before && after && changedFields(before, after, noise).length === 0))
        continue;
      hasMore = changes.length === options.limit;
      if (hasMore) break;
      changes.unshift(change);
    }
    if (hasMore) console.error(`These are the last ${options.limit} changes. See more with --limit or --until.`);
    if (options.output === 'json') return printJson({ items: changes });
    if (changes.length === 0) return console.error(`No changes${scopeOf(object, query)} that you may see.`);
    const hasNamespace = query.namespace === undefined;
    if (query.name === undefined) {
      const rowOf = (change: Change) => [
        formatMoment(change.time),
        labelOf(change, hasNamespace),
        formatAuthor(change.author),
        summaryOf(change, options),
      ];
      return console.log(formatTable(['TIME', 'OBJECT', 'AUTHOR', 'CHANGE'], changes.map(rowOf)));
    }
    const diffs = changes.map(({ time, type, author, before, after, ...change }) => {
      const heading = `${formatMoment(time)}  ${labelOf(change, hasNamespace)} ${type} by ${formatAuthor(author)}`;
      return formatDiff(heading, before && after ? diffObjects(before, after, noise) : []);
    });
    console.log(diffs.join('\n\n'));
  });
}

function summaryOf({ type, before, after }: Change, options: ChangesOptions): string {
  const fields = before && after ? changedFields(before, after, { hasStatus: options.status }) : [];
  if (!fields[0]) return type;
  return `${formatField(fields[0])}${fields.length > 1 ? `, and ${fields.length - 1} more` : ''}`;
}

export function runDiff(object: string | undefined, options: ChangesOptions): Promise<void> {
  return withConnection(`compare ${object ?? 'two moments'}`, options, async (connection) => {
    const query = await queryOf(connection, object, options);
    const noise = { hasStatus: options.status };
    const changes: Change[] = [];
    for await (const change of readChanges(connection.transport, query, warn))
      if (!isHidden(change, object, options)) changes.push(change);
    const differences: readonly ObjectDifference[] = compareMoments(changes, noise);
    if (options.output === 'json') return printJson({ since: query.since, until: query.until, items: differences });
    if (differences.length === 0) return console.error(`No differences${scopeOf(object, query)} that you may see.`);
    const diffs = differences.map(({ type, authors, before, after, ...difference }) => {
      const heading = `${labelOf(difference, query.namespace === undefined)} ${type} by ${authors.map(formatAuthor).join(', ') || 'unknown'}`;
      const hunks = (before && after) || query.name ? diffObjects(before, after, noise) : [];
      return `${formatDiff(heading, hunks)}${hunks.length > 0 ? '\n' : ''}`;
    });
    console.log(diffs.join('\n').trimEnd());
  });
}

/** Warns of the parts of the period that the history does not cover. True if the period begins before the history. */
export async function checkPeriod(connection: Connection, { since, until }: ChangesOptions): Promise<boolean> {
  if (since !== undefined && until !== undefined && since >= until)
    throw new CodedError(
      'bad-options',
      `--since (${formatMoment(since)}) must be before --until (${formatMoment(until)})`,
    );
  const { oldest, gaps } = await readHistoryStatus(connection.transport);
  const isCut = since !== undefined && since < Date.parse(oldest);
  if (isCut) console.error(`The history begins at ${formatMoment(oldest)}.`);
  for (const gap of gaps) {
    if (Date.parse(gap.until) > (since ?? 0) && Date.parse(gap.since) < (until ?? Number.POSITIVE_INFINITY))
      console.error(`The changes from ${formatMoment(gap.since)} to ${formatMoment(gap.until)} are unknown.`);
  }
  return isCut;
}

async function queryOf(
  connection: Connection,
  object: string | undefined,
  options: ChangesOptions,
): Promise<ChangeQuery> {
  const { since, until } = options;
  const isCut = await checkPeriod(connection, options);
  const { ref, name, namespace } = object
    ? await connection.find(object)
    : { ...connection, ref: undefined, name: undefined };
  const textOf = (ms: number | undefined) => (ms === undefined ? undefined : new Date(ms).toISOString());
  const period = { since: isCut ? undefined : textOf(since), until: textOf(until) };
  return {
    group: ref?.group,
    resource: ref?.resource,
    name,
    namespace,
    ...period,
    objects: true,
    hideStatus: !options.status,
  };
}

/** What controllers keep follows from what people change, and would bury it. */
function isHidden(
  { ownerUid, resource, group }: Change,
  object: string | undefined,
  { owned }: ChangesOptions,
): boolean {
  return !object && !owned && (ownerUid !== undefined || (group === '' && resource === 'endpoints'));
}

function scopeOf(object: string | undefined, { namespace }: ChangeQuery): string {
  return escapeControls(`${object ? ` of ${object}` : ''}${namespace ? ` in namespace ${namespace}` : ''}`);
}

export function runForget(object: string, options: ConfirmedOptions): Promise<void> {
  const action = `forget ${object}`;
  return withConnection(action, options, async ({ transport, find }) => {
    const { ref, name, namespace } = await find(object);
    if (ref.group !== '' || ref.kind !== 'Secret' || !name || !namespace)
      throw new CodedError('bad-subject', `${action}: only the past of one Secret can be removed. Write: secret/NAME`);
    await readHistoryStatus(transport);
    const label = escapeControls(`secret/${name} in namespace ${namespace}`);
    if (!options.yes && !(await confirm(`Remove the past of ${label} for good?`)))
      throw new CodedError('not-confirmed', `${action}: nothing was changed. To go on without a question, add --yes`);
    const answer = await requestJson(transport, { method: 'DELETE', path: forgetSecretPath(namespace, name) });
    if (options.output === 'json') return printJson(answer);
    console.log(`The history has forgotten ${label}. Backups keep their copies.`);
  });
}
