import { withCommandName } from '@trireme/adapter-terminal';
import { CodedError, counted, escapeControls } from '@trireme/base';
import type { UndeletePlan } from '@trireme/history-client';
import {
  performUndelete,
  prepareReleaseUndelete,
  prepareUndelete,
  prepareUndeleteSince,
  readHistoryStatus,
  type StepResult,
} from '@trireme/history-client/host';
import { confirm } from '../../terminal/confirm.ts';
import type { UndeleteOptions } from './command-options.ts';
import { formatAuthor, formatMoment, printJson } from './format-past.ts';
import { checkPeriod } from './run-changes.ts';
import { type Connection, withConnection } from './with-connection.ts';

/** Exits with 1 if an object of the plan did not return. */
export function runUndelete(object: string | undefined, options: UndeleteOptions): Promise<void> {
  const action = `undelete${object ? ` ${object}` : ''}`;
  const isJson = options.output === 'json';
  return withConnection(action, options, async (connection) => {
    const plan = await prepare(connection, action, object, options);
    // The objects of the steps hold the values of Secrets.
    const shown = { ...plan, steps: plan.steps.map(({ label, notes }) => ({ label, notes })) };
    const isFinal = options.dryRun || plan.steps.length === 0;
    const text = `${options.since === undefined ? '' : 'First in this period: '}${formatPlan(plan)}`;
    if (!isJson) console.log(text);
    else if (isFinal) printJson(shown);
    else if (!options.yes) console.error(text);
    if (isFinal) return;
    if (!options.yes && !(await confirm(`\nCreate ${counted(plan.steps.length, 'object')}?`)))
      throw new CodedError('not-confirmed', `${action}: nothing was changed. To go on without a question, add --yes`);
    const results = await performUndelete(connection, plan);
    if (isJson) printJson({ ...shown, results });
    else console.log(formatResults(results));
    if (results.some(({ problem }) => problem)) process.exitCode = 1;
  });
}

async function prepare(
  connection: Connection,
  action: string,
  object: string | undefined,
  options: UndeleteOptions,
): Promise<UndeletePlan> {
  const refusal = (problem: string) => new CodedError('bad-subject', `${action}: ${problem}`);
  const { ref, name, namespace } =
    object === undefined
      ? { ...connection, ref: undefined, name: undefined }
      : await connection.findWithReleases(object);
  const [since, until] = [options.since, options.until].map((ms) =>
    ms === undefined ? undefined : new Date(ms).toISOString(),
  );
  if (name && (since || until || options.allNamespaces))
    throw refusal('--since, --until and -A are for all deletions of a period. Leave out the name, or these flags');
  if (!name && (!since || (object && !ref)))
    throw refusal(
      `name one object as KIND/NAME${since ? '' : ', or give --since'}. List the deletions with: ./trireme history ${object ?? ''}`.trim(),
    );
  await readHistoryStatus(connection.transport);
  if (name)
    return await (ref
      ? prepareUndelete(connection, { ref, name, namespace })
      : prepareReleaseUndelete(connection, { name, namespace: namespace ?? '' }));
  await checkPeriod(connection, options);
  return await prepareUndeleteSince(connection, {
    since,
    until,
    namespace,
    group: ref?.group,
    resource: ref?.resource,
  });
}

function formatPlan({ label, deleted, steps, leftOut, lost, toRestore }: UndeletePlan): string {
  const reasons = [...Map.groupBy(leftOut, ({ reason }) => reason)].map(([reason, all]) => {
    const labels = all.slice(0, 3).map((each) => each.label);
    return [
      reason,
      `${labels.join(', ')}${all.length > labels.length ? `, and ${all.length - labels.length} more` : ''}`,
    ] as const;
  });
  return [
    escapeControls(`${label} was deleted at ${formatMoment(deleted.time)} by ${formatAuthor(deleted.author)}.`),
    ...section(
      'Will be created',
      steps.map((step) => [step.label, step.notes.join('; ')]),
    ),
    ...section('Left out', reasons),
    ...section(
      'Cannot return',
      lost.map((each) => [each.label, each.reason]),
    ),
    ...section(
      'Created again in the meantime, with a new volume',
      toRestore.map((each) => [each.label, each.reason]),
    ),
    ...(steps.length === 0 ? ['\nThere is nothing to create.'] : []),
  ].join('\n');
}

function formatResults(results: readonly StepResult[]): string {
  const failed = results.filter(({ problem }) => problem);
  return [
    `\nCreated ${counted(results.length - failed.length, 'object')}.`,
    ...section(
      'Differs from the plan',
      results.filter(({ notes }) => notes.length > 0).map(({ label, notes }) => [label, notes.join('; ')]),
    ),
    ...section(
      'Failed; the same command creates what is missing',
      failed.map(({ label, problem = '' }) => [label, problem]),
    ),
  ].join('\n');
}

function section(title: string, rows: readonly (readonly [string, string])[]): readonly string[] {
  const width = Math.max(...rows.map(([first, second]) => (second ? first.length : 0)));
  const lines = rows.map(([first, second]) =>
    escapeControls(withCommandName(`  ${first.padEnd(width)}  ${second}`)).trimEnd(),
  );
  return rows.length === 0 ? [] : [`\n${title}:`, ...lines];
}
