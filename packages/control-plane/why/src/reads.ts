import { parseTime, timeText } from '@trireme/api-machinery';
import { containerStatusesOf, type PodListener } from '@trireme/rules/pods';
import type { ApiObject, ResourceRef } from '@trireme/schema';
import type { Pod } from '@trireme/schema/types/core/v1';
import type { Evidence, LogsQuery, PodEvidence, RouteEvidence } from '@trireme/telemetry';

export interface Selection {
  /** Absent: all namespaces. */
  readonly namespace?: string | undefined;
  readonly labelSelector?: string | undefined;
  readonly fieldSelector?: string | undefined;
}

/** A request to the caller of `explain`. The functions of this file state the answers. A failed read is answered with undefined. */
export type Read =
  | {
      readonly type: 'get';
      readonly ref: ResourceRef<ApiObject>;
      readonly name: string;
      readonly namespace: string | undefined;
    }
  | ListRead
  | LogRead
  | KeptLogRead
  | EvidenceRead
  | { readonly type: 'listeners'; readonly name: string; readonly namespace: string | undefined }
  | { readonly type: 'resources' }
  | { readonly type: 'pause' };

export interface ListRead extends Selection {
  readonly type: 'list';
  readonly ref: ResourceRef<ApiObject>;
  /** Only the metadata is needed. 'hint': the answer only adds a hint, so a failure is not worth a report. */
  readonly part?: 'metadata' | 'hint';
}

export interface LogRead {
  readonly type: 'log';
  readonly name: string;
  readonly namespace: string | undefined;
  readonly container: string;
  readonly previous: boolean;
  /** The times of that run, by which the logs of the past are found. */
  readonly run: Pick<LogsQuery, 'since' | 'until'>;
}

export interface KeptLogRead {
  readonly type: 'kept-log';
  readonly namespace: string;
  readonly query: LogsQuery;
}

export interface EvidenceRead {
  readonly type: 'evidence';
  readonly kind: string;
  readonly name: string;
  readonly namespace: string;
}

/** A computation that reads the cluster. Undefined never means that something is absent, only that it is unknown. */
export type Reading<T> = Generator<Read, T, unknown>;

export function* get<T extends ApiObject>(
  ref: ResourceRef<T>,
  name: string,
  namespace?: string,
): Reading<T | 'absent' | undefined> {
  return (yield { type: 'get', ref, name, namespace }) as T | 'absent' | undefined;
}

export function* list<T extends ApiObject>(
  ref: ResourceRef<T>,
  selection: Selection = {},
): Reading<readonly T[] | undefined> {
  return (yield { type: 'list', ref, ...selection }) as readonly T[] | undefined;
}

export function* listMetadata(
  ref: ResourceRef<ApiObject>,
  selection: Selection,
): Reading<readonly ApiObject[] | undefined> {
  return (yield { type: 'list', ref, ...selection, part: 'metadata' }) as readonly ApiObject[] | undefined;
}

/** The metadata of objects that may have been meant. Empty if it cannot be read. */
export function* hintedNames(ref: ResourceRef<ApiObject>, selection: Selection): Reading<readonly ApiObject[]> {
  return ((yield { type: 'list', ref, ...selection, part: 'hint' }) as readonly ApiObject[] | undefined) ?? [];
}

/** The sockets that listen in a pod. Only real nodes of Trireme tell them. */
export function* listenersOf({ metadata: { name, namespace } }: Pod): Reading<readonly PodListener[] | undefined> {
  return (yield { type: 'listeners', name, namespace }) as readonly PodListener[] | undefined;
}

function* evidenceOf<Item>({ kind, metadata: { name, namespace = '' } }: ApiObject): Reading<readonly Item[]> {
  return ((yield { type: 'evidence', kind, name, namespace }) as Evidence<Item> | undefined)?.items ?? [];
}

export function* podEvidence(pod: Pod): Reading<PodEvidence | undefined> {
  return pod.kind === 'Pod' && pod.spec.nodeName ? (yield* evidenceOf<PodEvidence>(pod))[0] : undefined;
}

/** One item for each node that tells about the Ingress or the route. */
export const routeEvidence = evidenceOf<RouteEvidence>;

/** Patterns are searched in each line. */
const maxLineLength = 1000;

/** The last lines that a container wrote. */
export function* logTail(pod: Pod, container: string, previous: boolean): Reading<readonly string[]> {
  const { name, namespace } = pod.metadata;
  const status = containerStatusesOf(pod).find((each) => each.name === container);
  const { terminated, running } = (previous ? status?.lastState : status?.state) ?? {};
  const endMs = parseTime(terminated?.finishedAt);
  // The status has whole seconds.
  const run = { since: (terminated ?? running)?.startedAt, until: endMs ? timeText(endMs + 1000) : undefined };
  return linesOf((yield { type: 'log', name, namespace, container, previous, run }) as string | undefined);
}

/** The last lines of the selected pods, also of deleted ones. Only nodes of Trireme keep them. */
export function* keptLog(namespace: string, labelSelector: string): Reading<readonly string[]> {
  return linesOf((yield { type: 'kept-log', namespace, query: { labelSelector } }) as string | undefined);
}

function linesOf(text: string | undefined): readonly string[] {
  return (text ?? '')
    .split(/\r?\n/)
    .filter((line) => line.trim() !== '')
    .map((line) =>
      line.length > maxLineLength ? `${line.slice(0, maxLineLength / 2)} … ${line.slice(-maxLineLength / 2)}` : line,
    );
}

export interface ServedResource {
  readonly ref: ResourceRef<ApiObject>;
  readonly verbs: readonly string[];
}

/** All resources in all versions, preferred versions first. */
export function* allResources(): Reading<readonly ServedResource[]> {
  return ((yield { type: 'resources' }) as readonly ServedResource[] | undefined) ?? [];
}

/** The resources whose objects the cluster stores, each in its preferred version. */
export function* servedResources(): Reading<readonly ResourceRef<ApiObject>[]> {
  return storedResources(yield* allResources());
}

export function storedResources(all: readonly ServedResource[]): readonly ResourceRef<ApiObject>[] {
  const stored = all.filter(({ verbs }) => verbs.includes('watch')).map(({ ref }) => ref);
  return [...Map.groupBy(stored, ({ group, resource }) => `${resource}.${group}`).values()].flatMap((versions) =>
    versions.slice(0, 1),
  );
}

/** Lets the caller do other work in the middle of a long computation. */
export function* pause(): Reading<void> {
  yield { type: 'pause' };
}

/** `flatMap` with a function that reads. */
export function* collect<T, R>(items: Iterable<T>, read: (item: T) => Reading<readonly R[]>): Reading<readonly R[]> {
  const results: (readonly R[])[] = [];
  for (const item of items) results.push(yield* read(item));
  return results.flat();
}
