import { createSystemTime } from '@trireme/adapter-system';
import { StatusError } from '@trireme/api-machinery';
import { CodedError, escapeControls, hasCode, messageOf } from '@trireme/base';
import { readAt, readHistoryStatus } from '@trireme/history-client/host';
import { accessOf, connect } from '@trireme/target';
import { type Explanation, formatExplanation, formatProblems } from '@trireme/why';
import { askWhy, parseSubject, scanForProblems, watchWhy } from '@trireme/why/host';
import type { ProblemReport } from '@trireme/why/problems';
import type { ClusterOptions } from '../options/index.ts';
import { printJson } from '../past/format-past.ts';

export interface WhyOptions extends ClusterOptions {
  readonly namespace?: string;
  readonly allNamespaces?: boolean;
  readonly to?: string;
  /** Milliseconds since the epoch. */
  readonly at?: number;
  readonly watch?: boolean;
  readonly output: 'text' | 'json';
}

type Answer = Explanation | ProblemReport;

/** `object`: 'KIND/NAME' for one object, 'KIND' for all of a kind, undefined for all. */
export async function runWhy(object: string | undefined, options: WhyOptions): Promise<void> {
  const { to, at, allNamespaces } = options;
  const subject = object?.includes('/') ? parseSubject(object) : undefined;
  const action = object === undefined ? 'find problems' : `explain ${object}`;
  if (to !== undefined && !subject)
    throw new CodedError('bad-subject', `explain the connection to ${to}: name its source as KIND/NAME, like pod/web`);
  if (allNamespaces && subject)
    throw new CodedError('bad-subject', `${action}: -A cannot find one object by its name. Give its namespace with -n`);
  const target = options.target();
  const transport = connect(target);
  const { namespace: own = 'default' } = accessOf(target);
  const namespace = options.namespace ?? own;
  const present = { transport, time: createSystemTime() };
  const deps =
    at === undefined
      ? present
      : { ...readAt(present, { at: new Date(at).toISOString() }, at), presentTransport: transport };
  const ask = (): Promise<Answer> =>
    subject
      ? askWhy(deps, { ...subject, namespace, to })
      : scanForProblems(deps, { kind: object, namespace: allNamespaces ? undefined : namespace });
  const isJson = options.output === 'json';
  try {
    if (at !== undefined) await readHistoryStatus(transport);
    if (options.watch) {
      const onError = (error: unknown): void => console.error(`${escapeControls(messageOf(error))}; trying again`);
      await printChanges(watchWhy(deps.time, ask, onError), isJson);
      console.error(`${subject ? object : `namespace/${namespace}`} is gone`);
    } else if (isJson) printJson(await ask());
    else process.stdout.write(format(await ask()));
  } catch (cause) {
    if (!subject && hasCode(cause, 'unknown-kind'))
      throw new CodedError('unknown-kind', `${messageOf(cause)}, or name one object as KIND/NAME`, { cause });
    if (!(cause instanceof StatusError)) throw cause;
    throw new CodedError('not-explained', `${action}: ${withNextStep(cause, subject?.kind, at)}`, { cause });
  } finally {
    await transport.close?.();
  }
}

function format(answer: Answer): string {
  return answer.kind === 'Explanation' ? formatExplanation(answer) : formatProblems(answer);
}

async function printChanges(answers: AsyncIterable<Answer>, isJson: boolean): Promise<void> {
  let shown = '';
  for await (const answer of answers) {
    const text = isJson ? JSON.stringify(answer) : format(answer);
    if (text !== shown) console.log(isJson ? text : `--- ${new Date().toTimeString().slice(0, 8)}\n${text}`);
    shown = text;
  }
}

/** `kind`: that of the object in question. A scan misses only its namespace. */
function withNextStep({ status: { code, details }, message }: StatusError, kind = 'namespace', atMs?: number): string {
  if (code === 404 && details?.group === 'helm.sh')
    return `${message}. List the releases with: ./trireme history helm -A`;
  if (code === 404 && atMs !== undefined)
    return `${message} at that time. See when it existed with: ./trireme history ${kind} -A`;
  if (code === 404) return `${message}. Look for its name and namespace with: kubectl get ${kind} -A`;
  return code === 401 || code === 403 ? `${message}. Use a context that may read this object` : message;
}
