import { formatTable } from '@trireme/adapter-terminal';
import { CodedError, escapeControls, type JsonValue } from '@trireme/base';
import { requestJson, resourcePath, withQuery } from '@trireme/client';
import { transportAt } from '@trireme/history-client/host';
import type { HttpTransport } from '@trireme/ports';
import { type ApiObject, apiVersionOf, type ObjectList, parseExactJson } from '@trireme/schema';
import { formatYaml } from '@trireme/schema/yaml';
import type { GetOptions } from './command-options.ts';
import { formatMoment, printJson } from './format-past.ts';
import { type Subject, withConnection } from './with-connection.ts';

interface Table {
  readonly columnDefinitions: readonly { readonly name: string; readonly priority?: number }[];
  readonly rows?: readonly { readonly cells: readonly unknown[]; readonly object?: ApiObject }[] | null;
}

/** kubectl's `all`. */
const usualKinds = 'pods,rc,services,daemonsets,deployments,replicasets,statefulsets,hpa,cronjobs,jobs';

export function runGet(object: string, options: GetOptions): Promise<void> {
  const { at, output } = options;
  const when = at === undefined ? '' : ` at ${formatMoment(at)}`;
  return withConnection(`get ${object}${when}`, options, async ({ transport: present, find }) => {
    const transport = at === undefined ? present : transportAt(present, { at: new Date(at).toISOString() });
    const subjects: Subject[] = [];
    for (const each of (object === 'all' ? usualKinds : object).split(',')) subjects.push(await find(each));
    if (subjects.some(({ ref, name, namespace }) => name && ref.namespaced && !namespace))
      throw new CodedError('bad-options', `get ${object}: a name needs one namespace. Use -n instead of -A`);
    if (output === 'text' || output === 'wide') {
      const tables = await Promise.all(
        subjects.map((subject) => readTable(transport, subject, options, subjects.length > 1)),
      );
      const where = subjects[0]?.namespace ? ` in namespace ${subjects[0].namespace}` : '';
      const shown = tables.filter(Boolean);
      return shown.length > 0
        ? console.log(shown.join('\n\n'))
        : console.error(escapeControls(`No ${object === 'all' ? 'objects' : object}${where}${when}.`));
    }
    const items = (await Promise.all(subjects.map((subject) => readObjects(transport, subject, options)))).flat();
    const result = subjects.length === 1 && subjects[0]?.name ? items[0] : { apiVersion: 'v1', kind: 'List', items };
    if (output === 'json') return printJson(result);
    const names = items.map(({ kind, metadata }) => `${escapeControls(`${kind.toLowerCase()}/${metadata.name}`)}\n`);
    process.stdout.write(
      output === 'name' ? names.join('') : escapeControls(formatYaml(result as unknown as JsonValue), '\n\t'),
    );
  });
}

function pathOf({ ref, namespace, name }: Subject, { selector, fieldSelector }: GetOptions): string {
  return withQuery(resourcePath(ref, namespace, name), { labelSelector: selector, fieldSelector });
}

/** Without managedFields, as in kubectl. */
async function readObjects(
  transport: HttpTransport,
  subject: Subject,
  options: GetOptions,
): Promise<readonly ApiObject[]> {
  const answer = await requestJson<ApiObject>(transport, { path: pathOf(subject, options), parse: parseExactJson });
  return (subject.name ? [answer] : (answer as unknown as ObjectList).items).map((item) => {
    const { managedFields: _managedFields, ...metadata } = item.metadata;
    return { ...item, apiVersion: apiVersionOf(subject.ref), kind: subject.ref.kind, metadata };
  });
}

/** Empty if there are no objects. */
async function readTable(
  transport: HttpTransport,
  subject: Subject,
  options: GetOptions,
  hasKind: boolean,
): Promise<string> {
  const headers = { accept: 'application/json;as=Table;g=meta.k8s.io;v=v1' };
  const { columnDefinitions, rows } = await requestJson<Table>(transport, {
    path: pathOf(subject, options),
    headers,
    parse: parseExactJson,
  });
  if (!rows?.length) return '';
  const columns = [...columnDefinitions.entries()].filter(([, { priority }]) => !priority || options.output === 'wide');
  const hasNamespace = subject.ref.namespaced && !subject.namespace;
  const lines = rows.map(({ cells, object }) => [
    ...(hasNamespace ? [object?.metadata.namespace ?? ''] : []),
    ...columns.map(
      ([at, { name }]) => `${hasKind && name === 'Name' ? `${subject.ref.kind.toLowerCase()}/` : ''}${cells[at] ?? ''}`,
    ),
  ]);
  return formatTable(
    [...(hasNamespace ? ['NAMESPACE'] : []), ...columns.map(([, { name }]) => name.toUpperCase())],
    lines,
  );
}
