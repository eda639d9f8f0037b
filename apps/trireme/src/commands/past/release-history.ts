import { formatTable } from '@trireme/adapter-terminal';
import { isStatus } from '@trireme/api-machinery';
import { CodedError, counted, escapeControls, hasCode, messageOf } from '@trireme/base';
import { isUninstalled, type RevisionContent, rollbackCommand, rollbackTarget } from '@trireme/helm-releases';
import { listReleases, readContent } from '@trireme/helm-releases/host';
import { compareRevisions, diffObjects } from '@trireme/history-client';
import { type ReleaseEvent, readHistoryStatus, readReleaseEvents } from '@trireme/history-client/host';
import type { HistoryOptions } from './command-options.ts';
import { formatAuthor, formatDiff, formatMoment, labelOf, printJson } from './format-past.ts';
import type { Connection } from './with-connection.ts';

const maxListed = 12;

/** Prints the revisions of one release with their differences, or those of all releases as a table. It needs no history. */
export async function printReleaseHistory(
  { transport, namespace }: Connection,
  name: string | undefined,
  options: HistoryOptions,
): Promise<void> {
  const { since = 0, until = Number.POSITIVE_INFINITY, limit } = options;
  if (name && !namespace)
    throw new CodedError('bad-subject', `read the history of release/${name}: give its namespace with -n`);
  const hasHistory = await readHistoryStatus(transport).then(Boolean, (error: unknown) =>
    hasCode(error, 'no-history') || isStatus(error, 'Forbidden') ? false : Promise.reject(error),
  );
  const all = await readReleaseEvents(transport, { namespace, name }, hasHistory);
  const inPeriod = all.filter(({ time }) => Date.parse(time) > since && Date.parse(time) <= until);
  if (inPeriod.length > limit) console.error(`These are the last ${limit} changes. See more with --limit or --until.`);
  const items = [];
  for (const event of inPeriod.slice(-limit)) {
    const { type, time, author, isKept, revision } = event;
    const isBefore = (each: ReleaseEvent) => each.type === 'revision' && each.revision.number === revision.number - 1;
    const details =
      name && type === 'revision'
        ? await detailsOf(all.slice(0, all.indexOf(event)).findLast(isBefore), event, options)
        : {};
    const status = isKept ? revision.status : 'deleted';
    items.push({
      type,
      time,
      author,
      namespace: revision.namespace,
      name: revision.name,
      revision: revision.number,
      status,
      ...details,
    });
  }
  if (options.output === 'json') return printJson({ items });
  if (items.length === 0)
    return console.error(
      escapeControls(
        `No revisions of ${name ? `release/${name}` : 'Helm releases'}${namespace ? ` in namespace ${namespace}` : ''}.`,
      ),
    );
  const rows = items.map((each) => [
    formatMoment(each.time),
    labelOf({ ...each, kind: 'release' }, !namespace),
    formatAuthor(each.author),
    each.type === 'uninstall' ? 'uninstalled' : `revision ${each.revision} (${each.status})`,
  ]);
  if (!name) return console.log(formatTable(['TIME', 'RELEASE', 'AUTHOR', 'CHANGE'], rows));
  const blocks = items.map((details, at) => {
    const [time, label, author, change] = rows[at] ?? [];
    const [heading, ...diff] = formatDiff(`${time}  ${label} ${change} by ${author}`, details.diff ?? []).split('\n');
    return [heading, ...formatDetails(details), ...diff].join('\n');
  });
  const [release] = await listReleases(transport, { namespace, name });
  const target = release && !isUninstalled(release.latest) && rollbackTarget(release);
  const hints = [
    items.some(({ values, diff }) => values?.length && !diff) &&
      'To see the values, which can hold passwords, add --values.',
    target && `To return to revision ${target.number}: ${rollbackCommand(target)}`,
  ];
  console.log([...blocks, hints.filter(Boolean).join('\n')].join('\n\n').trimEnd());
}

type Details = Partial<
  ReturnType<typeof compareRevisions> &
    Pick<RevisionContent, 'chart' | 'description'> & { diff: ReturnType<typeof diffObjects>; problem: string }
>;

async function detailsOf(
  earlier: ReleaseEvent | undefined,
  event: ReleaseEvent,
  options: HistoryOptions,
): Promise<Details> {
  const read = ({ transport, revision }: ReleaseEvent) => readContent(transport, revision).catch(messageOf);
  const after = await read(event);
  if (typeof after === 'string') return { problem: after };
  const { chart, description } = after;
  const before = event.revision.number === 1 ? { ...after, values: {}, objects: [] } : earlier && (await read(earlier));
  if (typeof before !== 'object') return { chart, description, problem: 'the revision before it is unknown' };
  const diff = options.values && diffObjects({ values: before.values }, { values: after.values });
  return { chart, description, ...compareRevisions(before, after), ...(diff && { diff }) };
}

function formatDetails({ chart, description, objects = [], values = [], diff, problem }: Details): readonly string[] {
  const listed = (title: string, texts: readonly string[]) =>
    texts.length > 0 &&
    `${title}: ${texts.slice(0, maxListed).join(', ')}${texts.length > maxListed ? `, and ${counted(texts.length - maxListed, 'other')}` : ''}`;
  const lines = [
    chart && `chart ${chart}: ${description}`,
    problem,
    listed('objects', objects),
    !diff && listed('values', values),
  ];
  return lines.flatMap((line) => (line ? `  ${escapeControls(line)}` : []));
}
