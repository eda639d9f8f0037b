import type { HttpResponse } from '@trireme/ports';
import type { GroupVersionKind } from '@trireme/schema';
import type { RequestContext } from '../request/context.ts';
import type { Forms } from '../request/negotiate.ts';

/** One resource in one version, or one of its subresources, as discovery shows it. */
export interface EndpointFacts {
  readonly group: string;
  readonly version: string;
  readonly resource: string;
  /** '' for the resource itself. */
  readonly subresource: string;
  /** The kind of its objects. */
  readonly gvk: GroupVersionKind;
  readonly namespaced: boolean;
  readonly verbs: readonly string[];
  readonly singular?: string | undefined;
  readonly shortNames?: readonly string[] | undefined;
  readonly categories?: readonly string[] | undefined;
  /** Changes with the version in which the objects are stored. Absent if they are not stored. */
  readonly storageVersionHash?: string | undefined;
}

/** Serves one resource in one version, or one of its subresources. */
export interface Endpoint extends EndpointFacts, Forms {
  /** True: every authenticated user reaches `handle`, which checks the permissions for the objects that it uses. */
  readonly checksPermissions?: true | undefined;
  handle(context: RequestContext): Promise<HttpResponse>;
}
