import { createSystemTime } from '@trireme/adapter-system';
import { createProgress } from '@trireme/adapter-terminal';
import type { PointRequest, RestoreDone, RestoreOptions } from '@trireme/backup';
import {
  findRestoreTarget,
  type RestoreTarget,
  restoreCluster,
  restoreMember,
  restoreServer,
  withSnapshotFile,
} from '@trireme/backup';
import { CodedError } from '@trireme/base';
import type { OpenedSnapshot, RestoreReport } from '@trireme/store';

/**
 * Higher than any number of revisions that clients can have seen since the snapshot. etcd's documentation advises this value for
 * Kubernetes.
 */
const clusterBump = 1_000_000_000;

export async function runRestore(file: string, options: RestoreOptions): Promise<void> {
  const target = findRestoreTarget(options);
  const isCluster = target.type !== 'store';
  const { at, bumpRevision = isCluster ? clusterBump : 0, markCompacted = isCluster } = options;
  if (bumpRevision > 0 !== markCompacted)
    throw new CodedError(
      'bad-flag',
      'restore a snapshot: --mark-compacted and --bump-revision belong together. Give both, or neither.',
    );
  const progress = createProgress();
  const request: PointRequest = {
    at,
    bumpRevision,
    withoutUsers: options.withoutUsers,
    clusterSecrets: options.clusterSecrets,
  };
  const check = { skipHashCheck: options.skipHashCheck };
  const done = await progress.stage('check and restore the snapshot', (note) =>
    withSnapshotFile(file, { ...check, onProgress: (share) => note(`${Math.round(share * 100)}%`) }, (snapshot) =>
      restore(snapshot, target, options, request, note),
    ),
  );
  console.log(reportText(done.report));
  console.log(done.next);
}

async function restore(
  snapshot: OpenedSnapshot,
  target: RestoreTarget,
  options: RestoreOptions,
  request: PointRequest,
  note: (text: string) => void,
): Promise<RestoreDone> {
  note('');
  if (target.type === 'up') return restoreCluster(createSystemTime(), snapshot, target.clusterName, request, note);
  if (target.type === 'server') return restoreServer(createSystemTime(), snapshot, target.dataDir, request);
  return restoreMember(snapshot, options, request);
}

function reportText({ restoredRevision, revision, versions, leases, revivedLeases }: RestoreReport): string {
  const raised = revision === restoredRevision ? '' : `, raised to ${revision}`;
  const revived =
    revivedLeases === 0 ? '' : `, ${revivedLeases} of which had expired in the meantime and expire again in a minute`;
  return `Restored revision ${restoredRevision}${raised}: ${versions} versions, ${leases} leases${revived}.`;
}
