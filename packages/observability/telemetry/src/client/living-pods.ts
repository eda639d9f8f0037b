import type { ApiObject } from '@trireme/schema';
import { readPodFilter } from '../queries/pod-filter.ts';
import { type ReaderDeps, readInTime } from './api-reader.ts';
import type { PodChoice } from './choose-pods.ts';

/** Lists the chosen pods, or their metrics. `root`: '/api/v1'. Without a namespace, those of all. */
export async function listPods<T extends ApiObject>(
  deps: ReaderDeps,
  root: string,
  namespace: string | undefined,
  { pod, labelSelector = '', jobs = '' }: PodChoice,
): Promise<readonly T[]> {
  const path = `${root}${namespace ? `/namespaces/${encodeURIComponent(namespace)}` : ''}/pods`;
  if (pod) return [await readInTime<T>(deps, `${path}/${encodeURIComponent(pod)}`)];
  const { items } = await readInTime<{ items: T[] }>(deps, `${path}?${new URLSearchParams({ labelSelector })}`);
  const filter = readPodFilter(new URLSearchParams({ jobs }));
  return items.filter(({ metadata: { name, labels = {} } }) =>
    filter.matches({ namespace: '', name, uid: '', labels, createdAtMs: 0 }),
  );
}
