import { type Usage, type UsageSeries, usagePath } from '@trireme/telemetry';
import { read } from '../api/request.ts';
import { minuteMs } from '../model/format.ts';
import { isoTime } from '../model/route.ts';
import { freshness, serverNowMs } from './cluster.ts';
import { atMs } from './location.ts';
import { can } from './rights.ts';
import { useLoad } from './use-load.ts';

export const maySeeUsage = (resource: string, namespace?: string): boolean | undefined =>
  can('list', { group: 'metrics.k8s.io', resource, namespaced: resource === 'pods' }, { namespace });

let isServed = true;

/** The last half hour of pods or nodes, by the id of their rows. Undefined if the cluster records no usage. */
export function useRecentUsage(
  kind: string | undefined,
  namespace: string,
): ReadonlyMap<string, UsageSeries> | undefined {
  const level = kind === 'pods' ? 'pod' : kind === 'nodes' ? 'node' : undefined;
  const isWanted = level && isServed && maySeeUsage(`${level}s`, namespace);
  const { value, error } = useLoad(
    isWanted ? `${level} ${namespace}` : undefined,
    async (signal) => {
      const since = isoTime((atMs.value ?? serverNowMs()) - 30 * minuteMs);
      const query = {
        level,
        namespace: (level === 'pod' && namespace) || undefined,
        since,
        until: isoTime(atMs.value),
        points: 30,
      } as const;
      const { series } = await read<Usage>(usagePath(query), { signal });
      return new Map(series.map((each) => [`${each.namespace}/${each.pod || each.node}`, each]));
    },
    freshness.value,
  );
  if (error?.code === 404) isServed = false;
  return value;
}
