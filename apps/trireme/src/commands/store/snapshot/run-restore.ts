import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { dataDirectoryOf } from '@trireme/adapter-installation';
import { createProgress, withCommandName } from '@trireme/adapter-terminal';
import { type RestoreOptions, restoreFromSnapshot, withSnapshotFile } from '@trireme/backup';
import { CodedError } from '@trireme/base';
import { memberRecordFile } from '@trireme/membership/node';
import type { RestoreReport } from '@trireme/store';
import type { Target } from '@trireme/target';
import type { ClusterOptions } from '../../options/index.ts';

export async function runRestore(file: string, options: RestoreOptions & ClusterOptions): Promise<void> {
  if (options.bumpRevision === 0 && options.markCompacted)
    throw badFlag('--mark-compacted needs a raised revision. Leave out --bump-revision 0.');
  const target = targetOf(options);
  if (target && options.initialCluster !== undefined)
    throw badFlag(
      "--initial-cluster is for members of 'store serve', and this restores the servers of a cluster. Leave it out.",
    );
  const { skipHashCheck } = options;
  const { report, next, caution } = await createProgress().stage('check and restore the snapshot', (note) =>
    withSnapshotFile(
      file,
      { skipHashCheck, onProgress: (share) => note(`${Math.round(share * 100)}%`) },
      (snapshot) => {
        note('');
        return restoreFromSnapshot(target, snapshot, options);
      },
    ),
  );
  console.log(withCommandName(`${reportText(report)}\n${next}`));
  if (caution) console.error(caution);
}

/** Undefined for a member of `store serve`. `--name` is the name of that member, not of a cluster. */
function targetOf(options: RestoreOptions & ClusterOptions): Target | undefined {
  const { cluster: name, dataDir: given, clusterSecrets } = options;
  if (name !== undefined && given !== undefined)
    throw badFlag('--cluster and --data-dir both name the target. Give one.');
  if (name !== undefined) return options.target({ name, nameFlag: '--cluster' });
  const dataDir = resolve(given ?? dataDirectoryOf('server'));
  const isOfServer =
    dataDir === dataDirectoryOf('server') || [memberRecordFile(dataDir), join(dataDir, 'pki')].some(existsSync);
  if (clusterSecrets === undefined && (given === undefined || !isOfServer)) return undefined;
  return options.target({ dataDir, accepts: 'empty-directory' });
}

const badFlag = (why: string): Error => new CodedError('bad-flag', `restore a snapshot: ${why}`);

function reportText({ restoredRevision, revision, versions, leases, revivedLeases }: RestoreReport): string {
  const raised = revision === restoredRevision ? '' : `, raised to ${revision}`;
  const revived =
    revivedLeases === 0 ? '' : `, ${revivedLeases} of which had expired in the meantime and expire again in a minute`;
  return `Restored revision ${restoredRevision}${raised}: ${versions} versions, ${leases} leases${revived}.`;
}
