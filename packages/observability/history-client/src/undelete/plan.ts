import type { ApiObject, ResourceRef } from '@trireme/schema';
import type { OwnerReference } from '@trireme/schema/types/meta/v1';
import type { Author } from '../wire.ts';

/** An object as it was before the deletion began. */
export interface PastObject {
  readonly ref: ResourceRef<ApiObject>;
  readonly object: ApiObject;
}

export interface UndeleteStep extends PastObject {
  /** 'shop/deployment/web'. */
  readonly label: string;
  /** The object to create. For a Secret it has the values, so do not show it. */
  readonly object: ApiObject;
  readonly formerUid: string;
  /** Set after all objects exist. The uid of an owner that returns too is still its former one. */
  readonly owners: readonly OwnerReference[];
  /** The former field managers, so that the next server-side apply has no conflicts. */
  readonly managedFields: ApiObject['metadata']['managedFields'];
  /** The object still exists with its former uid, and gets its former content. */
  readonly isReplacement?: boolean | undefined;
  /** The status of a custom resource, for its subresource. */
  readonly status?: object | undefined;
  /** A released PersistentVolume to give back to this claim. */
  readonly volume?: { readonly name: string; readonly resourceVersion: string | undefined } | undefined;
  /** How the new object differs from the former one. */
  readonly notes: readonly string[];
}

export interface Remark {
  readonly label: string;
  readonly reason: string;
}

export interface UndeletePlan {
  readonly label: string;
  /** The start of the deletion. */
  readonly deleted: { readonly time: string; readonly author?: Author | undefined };
  /** In the order of creation. */
  readonly steps: readonly UndeleteStep[];
  /** Objects that exist, or that need not return. */
  readonly leftOut: readonly Remark[];
  /** Objects and data that cannot return. */
  readonly lost: readonly Remark[];
  /** Claims that exist with another volume: which copies their former volume has, and what to run. */
  readonly toRestore: readonly Remark[];
}

export function labelOf(kind: string, namespace: string | undefined, name: string | undefined): string {
  return [namespace, kind.toLowerCase(), name].filter(Boolean).join('/');
}

export function groupOf(apiVersion: string): string {
  return apiVersion.includes('/') ? (apiVersion.split('/')[0] ?? '') : '';
}

/** 'Deployment.apps', 'Pod'. */
export function kindOf({ apiVersion, kind }: Pick<ApiObject, 'apiVersion' | 'kind'>): string {
  return [kind, groupOf(apiVersion)].filter(Boolean).join('.');
}
