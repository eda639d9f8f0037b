import type { Metrics, Reading } from '@trireme/base/metrics';
import type { BackupReport } from './keeper.ts';

/** `status` and the alert rules read these. */
export function addBackupMetrics(metrics: Metrics, intervalMs: number, report: () => BackupReport): void {
  const seconds = (name: string, help: string, readMs: (report: BackupReport) => number | undefined): void =>
    metrics.reading(`trireme_backup_${name}_seconds`, help, 'gauge', () => {
      const ms = readMs(report());
      return ms === undefined ? [] : [[ms / 1000]];
    });
  seconds('interval', 'Time between scheduled backups; 0 if they are off.', () => intervalMs);
  seconds(
    'last_success_timestamp',
    'When the newest verified backup of this member was taken; 0 if there is none.',
    ({ lastMs }) => lastMs ?? 0,
  );
  seconds(
    'last_copy_timestamp',
    'When the newest backup that reached the repository was taken; 0 if none has.',
    ({ repository }) => repository && (repository.copiedMs ?? 0),
  );
  seconds(
    'repository_since_timestamp',
    'When the cluster got its repository.',
    ({ repository }) => repository?.sinceMs,
  );
  seconds(
    'last_rehearsal_timestamp',
    'When the cluster last rehearsed a restore, with or without success; 0 if never.',
    ({ repository }) => repository && (repository.rehearsal?.atMs ?? 0),
  );
  seconds(
    'next_rehearsal_timestamp',
    'When the next rehearsal is due.',
    ({ repository }) => repository?.rehearsalDueMs,
  );
  metrics.reading(
    'trireme_backup_repository_unchecked',
    '1 until the repository has first answered or failed.',
    'gauge',
    () => (report().repository?.isUnchecked ? [[1]] : []),
  );
  metrics.reading('trireme_backup_failures_total', 'Scheduled backups and copies that failed.', 'counter', () =>
    Object.entries(report().failures).map(([step, count]): Reading => [count, { step }]),
  );
  metrics.reading('trireme_backup_problem', 'What is wrong with the backups now.', 'gauge', () => {
    const { problems, repository, isRotating } = report();
    const all = [...problems, ['rehearse', repository?.rehearsal?.problem], ['rotate', isRotating ? '' : undefined]];
    return all.flatMap(([step = '', cause]): Reading[] =>
      cause === undefined ? [] : [[1, { step, cause: cause.replaceAll(/[\s\p{Cc}]+/gu, ' ') }]],
    );
  });
}
