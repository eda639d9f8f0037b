import type { Metrics } from '@trireme/base/metrics';
import type { CopyRecord } from './copy-records.ts';
import type { VolumeCopies } from './volume-copies.ts';
import type { VolumeWork } from './volume-work.ts';

/** Adds the metrics by which `status` judges the copies of claims. Returns the function that counts a failure. */
export function addCopyMetrics(metrics: Metrics, work: VolumeWork, copies: VolumeCopies): () => void {
  const ofClaims = (
    name: string,
    help: string,
    read: (record: CopyRecord) => readonly [number, { readonly reason: string }?] | undefined,
  ) =>
    metrics.reading(`trireme_volume_backup_${name}`, help, 'gauge', () =>
      (work.last().work?.volumes ?? []).filter(copies.hasData).flatMap((volume) => {
        const record = copies.recordOf(volume);
        // Another node may have copied it, and this one has not looked yet.
        if (volume.isReplicated && record.savedAtMs === undefined && !record.problem) return [];
        const [value, more] = read(record) ?? [];
        return value === undefined ? [] : [[value, { claim: volume.claim, volume: volume.name, ...more }] as const];
      }),
    );
  ofClaims(
    'last_success_timestamp_seconds',
    'When the last whole copy of a claim began; 0 if it has none.',
    ({ savedAtMs = 0 }) => [savedAtMs / 1000],
  );
  ofClaims(
    'problem',
    '1 while the last attempt to copy a claim has failed, has left out a mount, or could not follow an annotation.',
    ({ problem, hadMount, outcome }) => {
      const reason = problem ?? (hadMount ? 'mount' : outcome?.mistake && 'annotation');
      return reason ? [1, { reason }] : undefined;
    },
  );
  ofClaims('in_use', '1 if the files in the last whole copy of a claim are from different moments.', ({ outcome }) =>
    outcome?.mixed ? [1, { reason: outcome.mixed.reason }] : undefined,
  );
  ofClaims('pause_seconds', 'How long the pods of a claim were paused for its last whole copy.', ({ outcome }) =>
    outcome?.pausedMs ? [outcome.pausedMs / 1000] : undefined,
  );
  metrics.reading(
    'trireme_volume_backup_interval_seconds',
    'Time between the copies of a claim; 0 without a repository.',
    'gauge',
    () => (work.last().intervalMs ?? 0) / 1000,
  );
  const failures = metrics
    .counter('trireme_volume_backup_failures_total', 'Backups and restores of volumes that failed.')
    .of();
  return () => failures.add(1);
}
