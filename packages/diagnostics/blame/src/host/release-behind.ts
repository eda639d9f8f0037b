import { StatusError } from '@trireme/api-machinery';
import { hasCode } from '@trireme/base';
import { isPending, isUninstalled, releaseOfObject, rollbackCommand, rollbackTarget } from '@trireme/helm-releases';
import { getRelease, listReleases, readContent } from '@trireme/helm-releases/host';
import { compareRevisions } from '@trireme/history-client';
import { transportAt, withObjects } from '@trireme/history-client/host';
import type { Change } from '@trireme/history-client/wire';
import type { HttpTransport } from '@trireme/ports';
import type { ApiObject } from '@trireme/schema';
import type { Blame } from '../blame.ts';

type Behind = Pick<Blame, 'release' | 'notes'>;

/** The run of helm that made a write. Empty for other writes, also to the objects of a release. */
export async function releaseBehind(transport: HttpTransport, write: Change): Promise<Behind> {
  if (!/helm/i.test(write.author?.manager ?? 'helm')) return { notes: [] };
  const { before, after = before } = await withObjects(transport, write);
  const named = after && releaseOfObject(after as unknown as ApiObject);
  if (!named) return { notes: [] };
  const { name, namespace } = named;
  try {
    const then = transportAt(transport, { atRevision: write.revision });
    const release = await getRelease(then, named);
    const { latest } = release;
    if (isUninstalled(latest))
      return {
        notes: [
          `It is part of "helm uninstall". To undo all of that: trireme undelete release/${name} -n ${namespace}`,
        ],
      };
    if (!isPending(latest)) return { notes: [] };
    const target = rollbackTarget(release);
    const [old, content] = [target && (await readContent(then, target)), await readContent(then, latest)];
    const changes = old
      ? [
          ...(old.chart === content.chart ? [] : [`chart ${old.chart} → ${content.chart}`]),
          ...compareRevisions(old, content).values,
        ]
      : [];
    const [today] = await listReleases(transport, named);
    const kept = today?.revisions.find(({ record }) => record.uid === target?.record.uid);
    const isLatest = today?.latest.number === latest.number;
    return {
      release: { name, namespace, revision: latest.number, changes, rollback: kept && rollbackCommand(kept) },
      notes: kept && !isLatest ? ['The release has had later revisions. A rollback undoes them too.'] : [],
    };
  } catch (error) {
    if (!(error instanceof StatusError) && !hasCode(error, 'bad-record')) throw error;
    return { notes: [`The object is part of the Helm release ${name}, whose records could not be read.`] };
  }
}
