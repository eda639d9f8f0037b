import { controllerOf, isStatus, statusErrors } from '@trireme/api-machinery';
import { messageOf } from '@trireme/base';
import { findResource } from '@trireme/client';
import { meansReleases } from '@trireme/helm-releases/host';
import { lackingIn } from '@trireme/history-client/wire';
import type { HttpTransport } from '@trireme/ports';
import type { ApiObject, ResourceRef } from '@trireme/schema';
import { namespaces } from '@trireme/schema/resources';
import { explain } from '../explain.ts';
import type { Finding } from '../finding.ts';
import { groupProblems, type ProblemReport } from '../problems.ts';
import { storedResources } from '../reads.ts';
import { selectFrom } from '../select-objects.ts';
import { titleOf } from '../wording.ts';
import { createAnswers, joinNodes } from './answers.ts';
import { scanReleases } from './ask-release.ts';
import type { WhyDeps } from './ask-why.ts';
import { createBriefAnswers } from './brief-answers.ts';
import { type ClusterReader, createClusterReader } from './cluster-reader.ts';

export interface ScanScope {
  /** Absent: all namespaces, and the objects outside of them. */
  readonly namespace?: string | undefined;
  /** Only objects of this kind, by any of its names in kubectl. */
  readonly kind?: string | undefined;
  /** Limits the scan, for an overview. The report lists what was skipped. */
  readonly isBrief?: boolean | undefined;
}

/** Records and plain data. They matter only to the objects that use them. */
const passive = new Set(
  'events leases endpoints endpointslices controllerrevisions secrets configmaps ipaddresses csinodes csistoragecapacities resourceslices podtemplates certificatesigningrequests'.split(
    ' ',
  ),
);
const concurrency = 8;

/**
 * Explains all objects of a namespace or of the cluster, and groups those in trouble by their first cause. `why`, `status` and the
 * dashboard take their problems from here. Throw from `pause` to stop.
 */
export async function scanForProblems(deps: WhyDeps, { namespace, kind, isBrief }: ScanScope): Promise<ProblemReport> {
  const [unread, unchecked] = [new Set<string>(), new Set<string>()];
  const transport = notingGaps(deps.transport, unread);
  const reader = withoutMootGaps(withWholeLists(createClusterReader({ ...deps, transport }), namespace));
  const served = await reader.resources();
  const hasReleases = !kind || meansReleases(served, kind);
  const refs = kind
    ? hasReleases
      ? []
      : [findResource(served, kind)]
    : storedResources(served).filter((ref) => !passive.has(ref.resource) && (ref.namespaced || !namespace));
  const own = namespace && refs.some((ref) => ref.namespaced) ? await namespaceObject(reader, namespace) : [];
  const lists = await inTurns(refs, async (ref) => {
    await deps.pause?.();
    const found = await reader
      .list({ ref, namespace: ref.namespaced ? namespace : undefined })
      .catch((error: unknown) => {
        if (kind) throw error;
        unread.add(`${ref.resource} (${isStatus(error, 'Forbidden') ? 'forbidden' : messageOf(error)})`);
        return [];
      });
    return [ref.resource, kind ? found : found.filter((object) => !isCovered(object))] as const;
  });
  const run = createAnswers(reader, deps.pause);
  const options = { nowMs: deps.time.now(), maxSchedulingCost: deps.maxSchedulingCost, isScan: true };
  const briefly = isBrief ? createBriefAnswers(reader, options.nowMs, deps.pause) : undefined;
  const findings = await inTurns(
    [...(kind ? [] : own), ...lists.flatMap(([, objects]) => objects)],
    async (object): Promise<readonly Finding[]> => {
      await deps.pause?.();
      try {
        const answered = await (briefly?.(object) ?? run(explain(object, options)));
        for (const each of answered.unread) unread.add(each);
        for (const each of answered.unchecked) unchecked.add(each);
        return answered.value ? [answered.value] : [];
      } catch (error) {
        // One object of an unexpected shape must not hide the problems of all others.
        unread.add(`${titleOf(object)} (${messageOf(error)})`);
        return [];
      }
    },
  );
  const releases = hasReleases
    ? await scanReleases({ ...deps, transport }, namespace, kind ? 'objects' : isBrief ? 'metadata' : 'failures')
    : { value: [], unread: [], unchecked: [] };
  for (const each of releases.unread) unread.add(each);
  for (const each of releases.unchecked) unchecked.add(each);
  const counted = [...lists, ['Helm releases', releases.value] as const];
  return {
    apiVersion: 'trireme.dev/v1alpha1',
    kind: 'ProblemReport',
    namespace,
    problems: groupProblems([...findings.flat(), ...releases.value]),
    examined: Object.fromEntries(counted.flatMap(([resource, { length }]) => (length > 0 ? [[resource, length]] : []))),
    unread: [...unread].sort(),
    unchecked: joinNodes([...unchecked].sort()),
  };
}

/** A list of the past succeeds even if the history lacks some namespaces. */
function notingGaps(transport: HttpTransport, unread: Set<string>): HttpTransport {
  return {
    async request(request) {
      const response = await transport.request(request);
      const lacking = lackingIn(response.headers.warning);
      if (lacking) unread.add(`some namespaces (${lacking})`);
      return response;
    },
  };
}

/** Otherwise no cluster with a simulated node or a pod on the host's network would ever count as checked. */
function withoutMootGaps(reader: ClusterReader): ClusterReader {
  return {
    ...reader,
    async evidence(read) {
      const { items, unread } = await reader.evidence(read);
      return { items, unread: unread.filter(({ isMoot }) => !isMoot) };
    },
  };
}

/** Throws if it does not exist, since an empty answer would look like good news. */
async function namespaceObject(reader: ClusterReader, name: string): Promise<readonly ApiObject[]> {
  try {
    return [await reader.get(namespaces, { name })];
  } catch (error) {
    if (isStatus(error, 'Forbidden')) return [];
    throw error;
  }
}

/** True for an object that its workload stands for, and for the default roles, which name accounts that need not exist. */
function isCovered(object: ApiObject): boolean {
  const isOwned =
    /^(apps|batch)\//.test(controllerOf(object)?.apiVersion ?? '') &&
    ['Pod', 'ReplicaSet', 'Job'].includes(object.kind);
  return (
    (isOwned && !object.metadata.deletionTimestamp) ||
    object.metadata.labels?.['kubernetes.io/bootstrapping'] !== undefined
  );
}

/** Lists each resource once for the whole scope, instead of once for each object. */
function withWholeLists(reader: ClusterReader, scope: string | undefined): ClusterReader {
  const lists = new Map<string, Promise<ReturnType<typeof selectFrom> | undefined>>();
  const wholeList = (ref: ResourceRef<ApiObject>, namespace: string | undefined) => {
    if (scope !== undefined && (!ref.namespaced || namespace !== scope)) return undefined;
    const key = `${ref.resource}.${ref.version}.${ref.group}`;
    // A user who may not list may still get, so a failure leads to the single read.
    const list = lists.get(key) ?? reader.list({ ref, namespace: scope }).then(selectFrom, () => undefined);
    lists.set(key, list);
    return list;
  };
  return {
    ...reader,
    list: async (read) => (await wholeList(read.ref, read.namespace))?.(read) ?? (await reader.list(read)),
    async get(ref, target) {
      const namespace = ref.namespaced ? target.namespace : undefined;
      const select = /^[\w.:-]+$/.test(target.name) ? await wholeList(ref, namespace) : undefined;
      if (!select) return await reader.get(ref, target);
      const [object] = select({ namespace, fieldSelector: `metadata.name=${target.name}` });
      if (!object) throw statusErrors.notFound(ref, target.name);
      return object;
    },
  };
}

async function inTurns<T, R>(items: readonly T[], work: (item: T) => Promise<R>): Promise<readonly R[]> {
  const results: R[] = [];
  const queue = items.entries();
  const worker = async (): Promise<void> => {
    for (const [at, item] of queue) results[at] = await work(item);
  };
  await Promise.all(Array.from({ length: concurrency }, worker));
  return results;
}
