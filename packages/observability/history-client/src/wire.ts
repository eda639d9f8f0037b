/** The history of objects. All times are RFC 3339 with milliseconds, in UTC. */

/** Other Kubernetes servers answer 404 below this path. */
export const recordsRoot = '/apis/trireme.dev/v1alpha1';

/** `GET` answers with a `HistoryStatus`, or with 404 if the server keeps no history. */
export const historyPath = `${recordsRoot}/history`;

/**
 * The response header of a read at a past moment, with that moment's time. A client that asked for the past must fail without it,
 * because other servers ignore the parameter and answer with the present.
 */
export const atHeader = 'trireme-at';

/** A period whose changes are unknown. */
export interface HistoryGap {
  readonly since: string;
  readonly until: string;
}

export interface HistoryStatus {
  /** The first and the last moment that can be read. `newest` is the server's present while it records. */
  readonly oldest: string;
  readonly newest: string;
  readonly gaps: readonly HistoryGap[];
  readonly bytes: number;
  readonly maxBytes: number;
  /** The greatest age, as a duration such as `168h0m0s`. */
  readonly retention: string;
  /** Why the server does not record now. */
  readonly problem?: string;
}

/** The state after the last change at or before a time, or after a revision. `change.revision - 1` is the state before a change. */
export type Moment = { readonly at: string } | { readonly atRevision: number };

export interface Author {
  readonly user: string;
  /** The field manager, such as `kubectl-edit`. */
  readonly manager?: string;
}

export interface Change<Body = Record<string, unknown>> {
  readonly revision: number;
  readonly time: string;
  readonly type: 'created' | 'updated' | 'deleted';
  /** Empty for the core group. */
  readonly group: string;
  readonly version: string;
  readonly resource: string;
  readonly kind: string;
  /** Empty for an object outside namespaces. */
  readonly namespace: string;
  readonly name: string;
  readonly uid: string;
  /** The uid of the controlling owner, or else of the first one. */
  readonly ownerUid?: string;
  /** Absent if unknown. */
  readonly author?: Author;
  /** `spec` if anything outside metadata and status changed, and for creations and deletions; else `metadata`; else `status`. */
  readonly part: 'spec' | 'status' | 'metadata';
  /** `rollout`: a workload's pod template changed. `failure`: a container, pod, Job, rollout or node failed. */
  readonly mark?: 'rollout' | 'failure';
  /** Only with `objects`. A creation has no `before`, a deletion no `after`. The values of Secrets are masked. */
  readonly before?: Body;
  readonly after?: Body;
}

export interface ChangeList<Body = Record<string, unknown>> {
  readonly items: readonly Change<Body>[];
  /** Present if there may be more: repeat the query with this value. */
  readonly continue?: string;
  /** Present if changes may be missing, because a full history has left out a namespace. */
  readonly warning?: string;
}

export interface ActivityQuery {
  /** Changes after this time. Default: the start of the history. */
  readonly since?: string | undefined;
  /** Changes up to and including this time. Default: now. */
  readonly until?: string | undefined;
  /** Also selects the Namespace object of that name. */
  readonly namespace?: string | undefined;
  /** With `resource`, the default is the core group. */
  readonly group?: string | undefined;
  /** The plural name. Events appear only if this is `events`. */
  readonly resource?: string | undefined;
  /** Leave out changes of status alone, unless they have a mark. */
  readonly hideStatus?: boolean | undefined;
  /** Default 100, at most 1,000. */
  readonly buckets?: number | undefined;
}

export interface ChangeQuery extends Omit<ActivityQuery, 'buckets'> {
  readonly name?: string | undefined;
  readonly uid?: string | undefined;
  /** Leave out changes by the cluster's own components: controllers, scheduler and kubelets. */
  readonly hideComponents?: boolean | undefined;
  /** Default 100, at most 1,000. */
  readonly limit?: number | undefined;
  readonly continue?: string | undefined;
  /** Default `newest`. */
  readonly order?: 'newest' | 'oldest' | undefined;
  /** Include `before` and `after`. */
  readonly objects?: boolean | undefined;
}

export interface ActivityBucket {
  readonly changes: number;
  readonly rollouts: number;
  readonly failures: number;
}

/** Buckets of equal length from `since` to `until`. */
export interface Activity {
  readonly since: string;
  readonly until: string;
  readonly buckets: readonly ActivityBucket[];
}

/** Adds the values that are neither undefined nor false to the query of a path. */
export function withQuery(path: string, query: object): string {
  const pairs = Object.entries(query)
    .filter(([, value]) => value !== undefined && value !== false)
    .map(([name, value]) => `${name}=${encodeURIComponent(String(value))}`);
  return pairs.length === 0 ? path : `${path}${path.includes('?') ? '&' : '?'}${pairs.join('&')}`;
}

/** The path of a get, a list or the subresource `why` at a past moment. `path` may have a query. */
export const pathAt = (path: string, moment: Moment): string => withQuery(path, moment);

/** `GET` answers with a `ChangeList`. */
export const changesPath = (query: ChangeQuery): string => withQuery(`${recordsRoot}/changes`, query);

/** `GET` answers with an `Activity`. */
export const activityPath = (query: ActivityQuery): string => withQuery(`${recordsRoot}/activity`, query);

/** `DELETE` removes the past of a Secret from the history of every member. */
export const forgetSecretPath = (namespace: string, name: string): string =>
  `${historyPath}/namespaces/${encodeURIComponent(namespace)}/secrets/${encodeURIComponent(name)}`;

/** The start of the server's text about namespaces that a full history has left out. Warnings have no codes of their own. */
export const lackingPrefix = 'the history does not have';

/** That text, if the header `Warning` of a list has it. */
export const lackingIn = (warning: string | null | undefined): string | undefined =>
  warning?.split('"').find((text) => text.startsWith(lackingPrefix));
