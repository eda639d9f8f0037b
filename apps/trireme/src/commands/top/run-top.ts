import { CodedError, escapeControls } from '@trireme/base';
import { createApiClient } from '@trireme/client';
import { isNodeSimulated, simulatedUsageNote } from '@trireme/rules/nodes';
import { nodes } from '@trireme/schema/resources';
import type { Usage, UsageQuery } from '@trireme/telemetry';
import { type ReaderDeps, readUsage, type Suggestion, suggestRequests } from '@trireme/telemetry/client';
import { withPods } from '../logs/with-pods.ts';
import type { TopOptions } from './format-usage.ts';
import { formatSuggestions, formatUsage } from './format-usage.ts';

/** `object`: 'pods', 'nodes' or 'KIND/NAME'. */
export async function runTop(object: string, options: TopOptions): Promise<void> {
  const [isOfNodes, node] = /^(?:no|nodes?)(?:\/([^/]+))?$/i.exec(object) ?? [];
  const subject = isOfNodes || /^(po|pods?)$/i.test(object) ? undefined : object;
  if (options.allNamespaces && subject)
    throw new CodedError('bad-flag', `top: ${subject} is in one namespace. Give -n in place of -A`);
  if (isOfNodes && options.containers) throw new CodedError('bad-flag', 'top: --containers is for pods, not for nodes');
  const isJson = options.output === 'json';
  await withPods('top', subject, options, async ({ deps, namespace, query: pods }) => {
    const place = isOfNodes || options.allNamespaces ? undefined : namespace;
    const level = isOfNodes ? 'node' : options.containers ? 'container' : 'pod';
    const query: UsageQuery = { ...pods, namespace: place, node, level, points: isJson ? 120 : 60 };
    const usage = await readUsage(deps, query);
    const isWorkload = !isOfNodes && (subject ?? options.selector) !== undefined;
    const suggestions = isWorkload ? await suggest(deps, query, usage) : [];
    if (await hasSimulatedNodes(deps)) deps.note(simulatedUsageNote);
    if (isJson) return console.log(escapeControls(JSON.stringify({ ...usage, suggestions })));
    for (const { node: name, message } of usage.unread) deps.note(`node ${name} is unread: ${message}`);
    if (usage.series.length === 0)
      return deps.note(
        `nothing was measured${place ? ` in the namespace ${place}` : ''} in this time. Nodes measure every 10 seconds`,
      );
    console.log(formatUsage(usage, options));
    if (suggestions.length > 0) console.log(`\n${formatSuggestions(suggestions)}`);
  });
}

/** False also if the user may not list nodes. */
async function hasSimulatedNodes({ transport, time }: ReaderDeps): Promise<boolean> {
  const listed = createApiClient(transport, { time }).resource(nodes).list({ limit: 20 });
  return await listed.then(
    ({ items }) => items.some(isNodeSimulated),
    () => false,
  );
}

/** Reads the containers again, in short steps and only for the time that has data. */
async function suggest(
  deps: ReaderDeps,
  query: UsageQuery,
  { start, stepSeconds, series }: Usage,
): Promise<readonly Suggestion[]> {
  const first = series[0]?.cpu.findIndex((_, step) => series.some(({ cpu }) => cpu[step] !== null)) ?? -1;
  if (first < 0 || stepSeconds === 0) return [];
  const sinceMs = Math.max(Date.parse(start) + first * stepSeconds * 1000, Date.parse(query.since ?? start));
  const points = Math.max(60, Math.min(1008, Math.floor(50_000 / series.length)));
  return suggestRequests(
    await readUsage(deps, { ...query, level: 'container', since: new Date(sinceMs).toISOString(), points }),
  );
}
