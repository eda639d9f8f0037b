import type { Kind } from '@trireme/kinds';
import type { ApiObject, TypeTable } from '@trireme/schema';

export interface PatchTarget {
  readonly kind: Kind;
  readonly typeId: string;
  readonly types: TypeTable;
  readonly subresource: string;
  readonly nowMs: number;
  /** Set for a large object. */
  readonly pause?: (() => Promise<void>) | undefined;
}

/** A parsed PATCH request. */
export interface ReadPatch {
  /** True for server-side apply, which sets the field managers itself. */
  readonly isApply: boolean;
  change(current: ApiObject): ApiObject | Promise<ApiObject>;
  /** Creates the object of a server-side apply if it does not exist. */
  fresh?(): Promise<ApiObject>;
}
