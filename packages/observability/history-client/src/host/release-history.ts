import { isStatus } from '@trireme/api-machinery';
import {
  isUninstalled,
  parseRecordName,
  type ReleaseName,
  type Revision,
  recordResources,
  revisionOf,
} from '@trireme/helm-releases';
import { listReleases } from '@trireme/helm-releases/host';
import type { HttpTransport } from '@trireme/ports';
import type { Author, Change, ChangeQuery } from '../wire.ts';
import { readChanges, transportAt, withObjects } from './read-past.ts';

/** The creation of a revision, or the start of `helm uninstall`. */
export interface ReleaseEvent {
  readonly type: 'revision' | 'uninstall';
  readonly time: string;
  readonly author?: Author | undefined;
  /** In its last known state. */
  readonly revision: Revision;
  /** False if only the history has the record. */
  readonly isKept: boolean;
  /** Reads the record. */
  readonly transport: HttpTransport;
}

type Scope = Pick<ChangeQuery, 'namespace' | 'name' | 'since' | 'until'>;

/** The changes of records, the newest first, without their objects. `name`: of a release. */
async function recordChanges(transport: HttpTransport, { name, ...scope }: Scope): Promise<readonly Change[]> {
  const changes: Change[] = [];
  for (const { resource } of Object.values(recordResources)) {
    try {
      for await (const change of readChanges(transport, { ...scope, resource })) {
        const parsed = parseRecordName(change);
        if (parsed && parsed.name === (name ?? parsed.name)) changes.push(change);
      }
    } catch (error) {
      if (resource === recordResources.secret.resource || !isStatus(error, 'Forbidden')) throw error;
    }
  }
  return changes.sort((a, b) => b.revision - a.revision);
}

/** The writes with which `helm uninstall` began, the newest first. Helm marks the latest record before it deletes anything. */
export async function findUninstalls(
  transport: HttpTransport,
  scope: Scope,
): Promise<readonly (ReleaseName & { readonly start: Change })[]> {
  const updated = (await recordChanges(transport, scope)).filter(({ type }) => type === 'updated');
  const found = [];
  for (const { resource, namespace, name, uid } of new Map(updated.map((each) => [each.uid, each])).values()) {
    for await (const start of readChanges(transport, { ...scope, resource, namespace, name, uid, objects: true })) {
      const before = revisionOf(start.before);
      if (before && !isUninstalled(before) && isUninstalled(revisionOf(start.after)))
        found.push({ namespace, name: before.name, start });
    }
  }
  return found.sort((a, b) => b.start.revision - a.start.revision);
}

/**
 * The revisions that Helm keeps, the oldest first. The history adds their authors, the revisions that Helm has dropped, and the
 * uninstalls. It reads no values.
 */
export async function readReleaseEvents(
  transport: HttpTransport,
  scope: Pick<Scope, 'namespace' | 'name'>,
  hasHistory: boolean,
): Promise<readonly ReleaseEvent[]> {
  const known = (await listReleases(transport, scope)).flatMap(({ revisions }) =>
    revisions.map((revision) => ({ revision, isKept: true, transport })),
  );
  const changes = hasHistory ? await recordChanges(transport, scope) : [];
  const before = (change: Change) => {
    const revision = revisionOf(change.before);
    return revision
      ? [{ revision, isKept: false, transport: transportAt(transport, { atRevision: change.revision - 1 }) }]
      : [];
  };
  for (const change of changes)
    if (change.type === 'deleted') known.push(...before(await withObjects(transport, change)));
  const events = known.map((each): ReleaseEvent => {
    const { uid, creationTimestamp = '' } = each.revision.record;
    const created = changes.find((change) => change.type === 'created' && change.uid === uid);
    return { ...each, type: 'revision', time: created?.time ?? creationTimestamp, author: created?.author };
  });
  for (const { start } of hasHistory ? await findUninstalls(transport, scope) : [])
    for (const each of before(start))
      events.push({ ...each, type: 'uninstall', time: start.time, author: start.author });
  return events.sort((a, b) => Date.parse(a.time) - Date.parse(b.time) || a.revision.number - b.revision.number);
}
