import type { ApiObject, ResourceRef } from '@trireme/schema';
import type { ClientDeps } from './api-client.ts';
import { createInformer } from './create-informer.ts';
import type { Informer, InformerFactory, InformerSelection } from './informer.ts';

export interface InformerFactoryOptions {
  /** Freezes the objects of listers, so that a test fails if a reader changes one. */
  readonly freeze?: boolean;
  /** Objects per page of a list. Default 500. */
  readonly pageSize?: number;
  /** Each watch lasts between this and twice as long, and is then renewed. Default 300. */
  readonly minWatchSeconds?: number;
}

export function createInformerFactory(deps: ClientDeps, options: InformerFactoryOptions = {}): InformerFactory {
  const { freeze = false, pageSize = 500, minWatchSeconds = 300 } = options;
  const informers = new Map<string, Informer<ApiObject>>();
  return {
    informer<T extends ApiObject>(ref: ResourceRef<T>, select: InformerSelection = {}): Informer<T> {
      const { namespace = '', fieldSelector = '', labelSelector = '' } = select;
      const key = [ref.group, ref.version, ref.resource, namespace, fieldSelector, labelSelector].join('|');
      const known = informers.get(key);
      // The key contains the resource, which determines the type of the objects.
      if (known) return known as unknown as Informer<T>;
      const informer = createInformer(deps, deps.client.resource(ref), ref, {
        select,
        pageSize,
        minWatchSeconds,
        freeze,
        onStop: () => informers.delete(key),
      });
      informers.set(key, informer as unknown as Informer<ApiObject>);
      return informer;
    },
    stop() {
      for (const informer of [...informers.values()]) informer.stop();
    },
  };
}
