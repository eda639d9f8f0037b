import type { ApiObject, ResourceRef } from '@trireme/schema';
import type { HttpRouting } from './routing.ts';

/** Translates objects of the cluster, such as Ingresses, to a routing. */
export interface RoutingSource {
  /** Every resource that `route` lists. Their changes lead to new calls. Secrets and ConfigMaps are not among them. */
  readonly reads: readonly ResourceRef<ApiObject>[];
  /** As `reads`, but the source does not wait for them: they have no objects while the server does not serve them. */
  readonly optionalReads?: readonly ResourceRef<ApiObject>[];
  /** Pure. Returns the same for the same view. */
  route(view: RoutingView): HttpRouting;
}

/** Synchronous reads. The objects are shared and must not be changed. */
export interface RoutingView {
  /** For a Secret or a ConfigMap, undefined also until it has been fetched; then `route` is called again. Nodes may read only those that a listener uses. */
  get<T extends ApiObject>(ref: ResourceRef<T>, name: string, namespace?: string): T | undefined;
  list<T extends ApiObject>(ref: ResourceRef<T>, namespace?: string): readonly T[];
}
