import type { Metrics } from '@trireme/base/metrics';
import type { Time } from '@trireme/ports';
import type { ApiCatalogue } from '../catalogue/api-catalogue.ts';
import { derive } from '../catalogue/derive.ts';
import { storageRef } from '../registry/stored-form.ts';
import type { ObjectFeed } from '../store/object-feed.ts';
import { observeVolumes } from './observe-volumes.ts';

export interface ObservedServer {
  readonly catalogue: ApiCatalogue;
  readonly feed: ObjectFeed;
  readonly version: Readonly<Record<string, string>>;
  readonly startedMs: number;
  readonly time: Time;
}

/** Registers metrics that are read from the parts of the server. Call it once. */
export function observeServer(
  { reading }: Metrics,
  { catalogue, feed, version, startedMs, time }: ObservedServer,
): void {
  const objects = derive(catalogue, () => {
    const refs = catalogue.kinds.map(storageRef);
    return [...new Map(refs.map((ref) => [`${ref.group}/${ref.resource}`, ref])).values()];
  });
  reading('apiserver_resource_objects', 'Objects in the store by resource.', 'gauge', () =>
    objects().map((ref) => [feed.cache(ref).size, { group: ref.group, resource: ref.resource }]),
  );
  reading('apiserver_resource_size_estimate_bytes', 'Size of the objects in the store by resource.', 'gauge', () =>
    objects().map((ref) => [feed.cache(ref).sizeBytes, { group: ref.group, resource: ref.resource }]),
  );
  reading('apiserver_watch_cache_resource_version', 'Revision of the last change by resource.', 'gauge', () =>
    objects().map((ref) => [feed.cache(ref).changeRevision, { group: ref.group, resource: ref.resource }]),
  );
  reading('apiserver_storage_events_received_total', 'Changes in the store by resource.', 'counter', () =>
    objects().map((ref) => [feed.cache(ref).eventCount, { group: ref.group, resource: ref.resource }]),
  );
  // The older name of the metric. Most dashboards still use it.
  reading('apiserver_storage_objects', 'Objects in the store by resource.', 'gauge', () =>
    objects().map((ref) => [
      feed.cache(ref).size,
      { resource: ref.group ? `${ref.resource}.${ref.group}` : ref.resource },
    ]),
  );
  reading('apiserver_storage_revision', 'Revision of the store in the caches.', 'gauge', () => feed.revision);
  reading('process_uptime_seconds', 'Seconds since the start of the server.', 'gauge', () =>
    secondsFrom(time, startedMs),
  );
  observeVolumes(reading, feed);
  const { major = '', minor = '', gitVersion = '', gitCommit = '', platform = '' } = version;
  const build = { major, minor, git_version: gitVersion, git_commit: gitCommit, platform };
  reading('kubernetes_build_info', 'Always 1. The labels have the version of Kubernetes.', 'gauge', () => [[1, build]]);
}

const secondsFrom = ({ monotonic }: Time, startedMs: number): number => (monotonic() - startedMs) / 1000;
