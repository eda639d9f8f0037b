import { isStatus } from '@trireme/api-machinery';
import { hasCode } from '@trireme/base';
import { createApiClient, createDiscovery, objectPath } from '@trireme/client';
import { releaseType } from '@trireme/helm-releases';
import { type PastDeps, readAt, readChanges, readHistoryStatus, resourceOf } from '@trireme/history-client/host';
import type { Change } from '@trireme/history-client/wire';
import type { HttpTransport } from '@trireme/ports';
import { apiVersionOf } from '@trireme/schema';
import type { Explanation } from '@trireme/why';
import { askWhy } from '@trireme/why/host';
import type { Blame, LastWrite } from '../blame.ts';
import { chainOf, complaintOf, hasComplaint } from '../complaint.ts';
import { distanceOf } from '../suspects.ts';
import { findOnset } from './find-onset.ts';
import { type BlameDeps, type BlameSubject, judge } from './judge.ts';
import { releaseBehind } from './release-behind.ts';
import { targetOf } from './revert-write.ts';

const maxWrites = 5000;

/** Finds the write behind the first cause that `why` names today. It only reads. */
export async function findBlame(deps: BlameDeps, subject: BlameSubject): Promise<Blame> {
  const { transport, time } = deps;
  const readPaths = new Set<string>();
  const noting: HttpTransport = {
    request(request) {
      readPaths.add(request.path);
      return transport.request(request);
    },
  };
  const explanation = await askWhy({ transport: noting, time }, subject);
  const empty = {
    apiVersion: 'trireme.dev/v1alpha1',
    kind: 'Blame',
    explanation,
    others: [],
    lastWrites: [],
    notes: [],
  } as const;
  if (!hasComplaint(explanation)) return { ...empty, verdict: 'fine' };
  if (explanation.object.apiVersion === releaseType.apiVersion) {
    const [cause] = explanation.causes ?? [];
    if (!cause)
      return {
        ...empty,
        verdict: 'unknown',
        notes: ['No object of the release is known to be in trouble, so no write is blamed.'],
      };
    // A copy has no values of Secrets, so it knows only the objects of a release.
    if (cause.reason !== 'NotFound' && cause.reason !== 'KindNotServed')
      return { ...(await findBlame(deps, subjectOf(cause.object))), explanation };
  }
  if (!(await hasHistory(transport))) {
    const notes = ['This cluster keeps no history, so only the times in managedFields are known.'];
    return { ...empty, verdict: 'unknown', lastWrites: await lastWritesOf(deps, explanation), notes };
  }
  deps.onProgress?.('Searching the history for the start of the trouble');
  const writes = await userWrites(transport);
  const all = writes.flatMap((change) => {
    const distance = distanceOf(change, explanation, readPaths.has(objectPath(resourceOf(change), targetOf(change))));
    return distance === undefined ? [] : { change, distance };
  });
  const namespaces = new Set(chainOf(explanation).map(({ object }) => object.namespace));
  const search = {
    transport,
    complaint: complaintOf(explanation),
    namespace: namespaces.size === 1 ? explanation.object.namespace : undefined,
    askAt: (atRevision: number, at: string) =>
      askWhy({ ...readAt(deps, { atRevision }, Date.parse(at)), nodeTransport: transport }, subject),
  };
  const onset = await findOnset(
    search,
    all.map(({ change }) => change),
  );
  const lacking = await lackingNotes(transport, namespaces);
  if (onset === 'earlier')
    return {
      ...empty,
      verdict: 'unknown',
      notes: ['The trouble is older than the writes in the history.', ...lacking],
    };
  const suspects = all.filter(({ change }) => !onset || change.revision <= onset.revision);
  const since = onset && { revision: onset.revision, time: onset.time };
  const judged = await judge({ ...deps, subject }, explanation, suspects, onset);
  const { release, notes = [] } = judged.write ? await releaseBehind(transport, judged.write) : {};
  return { ...empty, since, ...judged, release, notes: [...judged.notes, ...notes, ...lacking] };
}

function subjectOf({ apiVersion, kind, name, namespace = '' }: Explanation['object']): BlameSubject {
  return { kind: [kind, ...apiVersion.split('/').slice(0, -1)].join('.'), name, namespace };
}

/** Asks for each namespace, because the warning for all namespaces does not say which one a full history has left out. */
async function lackingNotes(
  transport: HttpTransport,
  namespaces: Iterable<string | undefined>,
): Promise<readonly string[]> {
  const notes: string[] = [];
  for (const namespace of namespaces)
    if (namespace)
      await readChanges(transport, { namespace, limit: 1 }, (text) => notes.push(`Warning: ${text}.`)).next();
  return notes;
}

async function hasHistory(transport: HttpTransport): Promise<boolean> {
  try {
    return Boolean(await readHistoryStatus(transport));
  } catch (error) {
    // RBAC of another Kubernetes refuses the path before the server can miss it.
    if (hasCode(error, 'no-history') || isStatus(error, 'Forbidden')) return false;
    throw error;
  }
}

/** The newest first. */
async function userWrites(transport: HttpTransport): Promise<readonly Change[]> {
  const writes: Change[] = [];
  for await (const change of readChanges(transport, { hideStatus: true, hideComponents: true })) {
    if (change.part !== 'status') writes.push(change);
    if (writes.length >= maxWrites) break;
  }
  return writes;
}

async function lastWritesOf({ transport, time }: PastDeps, explanation: Explanation): Promise<readonly LastWrite[]> {
  const client = createApiClient(transport, { time });
  const served = await createDiscovery(client).read();
  const objects = new Map(chainOf(explanation).map(({ object }) => [JSON.stringify(object), object]));
  const writes: LastWrite[] = [];
  for (const object of objects.values()) {
    const found = served.find(({ ref }) => ref.kind === object.kind && apiVersionOf(ref) === object.apiVersion);
    // Reading a Secret would fetch its values.
    const read = found && object.kind !== 'Secret' ? client.resource(found.ref).get(object) : undefined;
    for (const { manager = '', time: at, subresource } of (await read?.catch(() => undefined))?.metadata
      .managedFields ?? [])
      if (at && subresource !== 'status' && !/^(kube-controller-manager|kube-scheduler|kubelet)$/.test(manager))
        writes.push({ object, manager, time: at });
  }
  return writes.toSorted((a, b) => b.time.localeCompare(a.time));
}
