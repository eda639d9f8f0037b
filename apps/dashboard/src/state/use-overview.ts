import { resourcePath } from '@trireme/client/paths';
import type { Explanation } from '@trireme/why';
import { causesOf, groupProblems, type Problem } from '@trireme/why/problems';
import { useMemo, useRef } from 'preact/hooks';
import { asRequestError, type ReadOptions, readHost } from '../api/request.ts';
import type { Health } from '../model/health.ts';
import { type Kind, kindOfType } from '../model/kinds.ts';
import { causeTitle, suspectsOf } from '../model/problems.ts';
import type { Target } from '../model/route.ts';
import type { Row } from '../model/rows.ts';
import { freshness, kinds } from './cluster.ts';
import { atMs, namespace } from './location.ts';
import { type Lists, useLists } from './use-lists.ts';
import { useLoad } from './use-load.ts';

/** The objects that the overview lists for the selected namespace, and their problems. */
export interface Overview extends Lists {
  /** Undefined until `why` has answered. */
  readonly problems: readonly Problem[] | undefined;
  /** The first cause of each object in trouble, by uid. */
  readonly verdicts: ReadonlyMap<string | undefined, Health>;
  /** Objects in trouble that `why` was not asked about, or could not explain. */
  readonly unexplained: readonly Row[];
}

export const workloadKinds = [
  'deployments.apps',
  'statefulsets.apps',
  'daemonsets.apps',
  'jobs.batch',
  'cronjobs.batch',
];
const watched = ['nodes', ...workloadKinds, 'pods', 'services', 'persistentvolumeclaims'];
const mostExplained = 24;

export const askWhy = (kind: Kind, target: Omit<Target, 'kind'>, options: ReadOptions): Promise<Explanation> =>
  readHost(`./why${resourcePath(kind, target.namespace, target.name)}`, options);

/** Asks two at a time, because the server refuses a user's fifth concurrent question. Undefined if the moment changes meanwhile. */
async function explainAll(suspects: readonly Row[], options: ReadOptions) {
  const waiting = suspects.slice(0, mostExplained);
  const explained = new Map<Row, Explanation>();
  const unexplained = suspects.slice(mostExplained);
  const isCurrent = (): boolean => atMs.peek() === options.atMs;
  const work = async (): Promise<void> => {
    for (let row = waiting.shift(); row && isCurrent(); row = waiting.shift()) {
      const kind = kindOfType(kinds.peek(), row.object);
      try {
        if (kind) explained.set(row, await askWhy(kind, row, options));
      } catch (error) {
        if (asRequestError(error).code !== 404) unexplained.push(row);
      }
    }
  };
  await Promise.all([work(), work()]);
  if (!isCurrent()) return undefined;
  return {
    explained: suspects.flatMap((row) =>
      explained.has(row) ? [[row, explained.get(row) as Explanation] as const] : [],
    ),
    unexplained,
  };
}

export function useOverview(): Overview {
  const lists = useLists(watched, { namespace: namespace.value });
  // While the lists move to another moment, one after another, the last complete overview stays.
  const held = useRef<{ namespace?: string; rows?: readonly Row[]; answers?: Awaited<ReturnType<typeof explainAll>> }>(
    {},
  );
  if (held.current.namespace !== namespace.value) held.current = { namespace: namespace.value };
  const last = held.current;
  if (!lists.isLoading) last.rows = lists.rows;
  const rows = last.rows ?? lists.rows;
  const suspects = useMemo(() => suspectsOf(rows), [rows]);
  const states = suspects.slice(0, mostExplained).map(({ id, health }) => id + health?.word);
  const { value } = useLoad(
    namespace.value,
    async (signal) => {
      if (!lists.isLoading) last.answers = (await explainAll(suspects, { atMs: atMs.value, signal })) ?? last.answers;
      return last.answers;
    },
    `${freshness.value} ${lists.isLoading} ${suspects.length} ${states}`,
  );
  const found = useMemo(() => {
    const verdicts = new Map<string | undefined, Health>();
    for (const [row, explanation] of value?.explained ?? []) {
      const cause = causesOf(explanation).find(({ state }) => state === 'failing');
      if (cause && !['Pod', 'Node'].includes(row.object.kind))
        verdicts.set(row.object.metadata.uid, { level: 'failing', word: causeTitle(cause) });
    }
    const problems = value && groupProblems(value.explained.map(([, explanation]) => explanation));
    return { problems, verdicts, unexplained: value?.unexplained ?? [] };
  }, [value]);
  return { ...lists, rows, ...found };
}
