import { resourcePath, withQuery } from '@trireme/client/paths';
import type { Explanation } from '@trireme/why';
import type { ProblemReport } from '@trireme/why/problems';
import { useEffect, useMemo, useRef, useState } from 'preact/hooks';
import { asRequestError, type ReadOptions, readHost } from '../api/request.ts';
import { pause } from '../api/stream.ts';
import { type Health, isTrouble } from '../model/health.ts';
import type { Kind } from '../model/kinds.ts';
import { scanRestMs, verdictsOf } from '../model/problems.ts';
import type { Target } from '../model/route.ts';
import type { Row } from '../model/rows.ts';
import { isLost } from './connection.ts';
import { atMs, namespace } from './location.ts';
import { toast } from './overlays.ts';
import { type Lists, useLists } from './use-lists.ts';
import type { Loaded } from './use-load.ts';

interface Scan extends Loaded<ProblemReport> {
  /** The rows that were in trouble when the scan began. */
  readonly troubles?: string;
}

/** The objects that the overview lists for the selected namespace, and the problems of all kinds. */
export interface Overview extends Lists {
  /** After a failure, it has the error and the last report. */
  readonly scan: Loaded<ProblemReport>;
  /** The lists show trouble that is newer than the report. */
  readonly isScanBehind: boolean;
  /** The first cause of each failing object, by `keyOf`. */
  readonly verdicts: ReadonlyMap<string, Health>;
}

export const workloadKinds = [
  'deployments.apps',
  'statefulsets.apps',
  'daemonsets.apps',
  'jobs.batch',
  'cronjobs.batch',
];
const watched = ['nodes', ...workloadKinds, 'pods', 'persistentvolumeclaims'];
const noScan: Scan = {};

export const askWhy = (kind: Kind, target: Omit<Target, 'kind'>, options: ReadOptions): Promise<Explanation> =>
  readHost(`./why${resourcePath(kind, target.namespace, target.name)}`, options);

/** The report of `trireme why` for the namespace and the moment shown. */
function useScan(troubles: string, rowCount: number): Scan {
  const [path, at] = [withQuery('./problems', { namespace: namespace.value || undefined }), atMs.value];
  const key = `${path} ${at}`;
  const [state, setState] = useState<Scan & { readonly key?: string }>({});
  const latest = useRef({ troubles, rowCount });
  latest.current = { troubles, rowCount };
  useEffect(() => {
    const controller = new AbortController();
    const { signal } = controller;
    // Each write of the user ends with a toast.
    const news = (): string => `${latest.current.troubles} ${isLost.peek()} ${toast.peek()?.text}`;
    const follow = async (): Promise<void> => {
      // Waits while the user moves through time, and longer if a scan would delay large lists.
      await pause(300 + (at === undefined ? 0 : latest.current.rowCount / 5));
      for (let scan = noScan; !signal.aborted; ) {
        const [startMs, known, troubles] = [Date.now(), news(), latest.current.troubles];
        scan = await readHost<ProblemReport>(path, { atMs: at, signal, limitMs: 120_000 }).then(
          (value) => ({ value, loadedMs: startMs, troubles }),
          (error: unknown) => ({ ...scan, error: asRequestError(error) }),
        );
        if (!signal.aborted) setState({ ...scan, key });
        if (at !== undefined && !scan.error) return;
        const endMs = Date.now();
        const objects = Object.values(scan.value?.examined ?? {}).reduce((a, b) => a + b, latest.current.rowCount);
        const isDue = (): boolean => Date.now() - endMs >= scanRestMs(endMs - startMs, objects, news() !== known);
        while (!signal.aborted && (document.hidden || !isDue())) await pause(500);
      }
    };
    void follow();
    return () => controller.abort();
  }, [key]);
  return state.key === key ? state : noScan;
}

export function useOverview(): Overview {
  const lists = useLists(watched, { namespace: namespace.value });
  // While the lists move to another moment, one after another, the last complete rows stay.
  const held = useRef<{ namespace?: string; rows?: readonly Row[] }>({});
  if (held.current.namespace !== namespace.value) held.current = { namespace: namespace.value };
  if (!lists.isLoading) held.current.rows = lists.rows;
  const rows = held.current.rows ?? lists.rows;
  const troubles = useMemo(() => {
    const troubled = rows.filter(({ health }) => isTrouble(health));
    return troubled.length > 0
      ? `${troubled.length} ${troubled.slice(0, 50).map(({ id, health }) => id + health?.word)}`
      : '';
  }, [rows]);
  const scan = useScan(troubles, rows.length);
  const verdicts = useMemo(() => verdictsOf(scan.value?.problems ?? []), [scan.value]);
  const isScanBehind = atMs.value === undefined && troubles !== '' && troubles !== scan.troubles;
  return { ...lists, rows, scan, isScanBehind, verdicts };
}
