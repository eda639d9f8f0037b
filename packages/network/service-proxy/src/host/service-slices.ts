import { joinObjectKey } from '@trireme/api-machinery';
import type { Informer } from '@trireme/client';
import type { EndpointSlice } from '@trireme/schema/types/discovery/v1';
import { serviceNameLabel } from '../endpoints.ts';

/** The EndpointSlices of each Service, by 'namespace/service'. */
export interface ServiceSlices {
  of(service: string): readonly EndpointSlice[];
  /** The Services whose slices have changed since the last call. */
  takeChanged(): ReadonlySet<string>;
  stop(): void;
}

/** Follows the informer, so that a change costs no more in a larger cluster. */
export function followServiceSlices(informer: Informer<EndpointSlice>, changed: () => void): ServiceSlices {
  const byService = new Map<string, Map<string, EndpointSlice>>();
  let dirty = new Set<string>();
  const serviceOf = ({ metadata }: EndpointSlice): string =>
    joinObjectKey(metadata.namespace, metadata.labels?.[serviceNameLabel] ?? '');
  const touch = (service: string): void => {
    dirty.add(service);
    changed();
  };
  const put = (slice: EndpointSlice): void => {
    const service = serviceOf(slice);
    const own = byService.get(service) ?? new Map<string, EndpointSlice>();
    byService.set(service, own.set(slice.metadata.name, slice));
    touch(service);
  };
  const remove = (slice: EndpointSlice): void => {
    const service = serviceOf(slice);
    const own = byService.get(service);
    own?.delete(slice.metadata.name);
    if (own?.size === 0) byService.delete(service);
    touch(service);
  };
  const stop = informer.subscribe({
    added: put,
    updated(slice, old) {
      if (serviceOf(old) !== serviceOf(slice)) remove(old);
      put(slice);
    },
    deleted: remove,
  });
  return {
    of: (service) => [...(byService.get(service)?.values() ?? [])],
    takeChanged() {
      const taken = dirty;
      dirty = new Set();
      return taken;
    },
    stop,
  };
}
