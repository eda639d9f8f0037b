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
        const [value, more] = read(copies.recordOf(volume)) ?? [];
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
    '1 while the last attempt to copy a claim has failed, or has left out a mount.',
    ({ problem, hadMount }) => (problem || hadMount ? [1, { reason: problem ?? 'mount' }] : undefined),
  );
  ofClaims('in_use', '1 if files of a claim were written during its last whole copy.', ({ wasInUse }) =>
    wasInUse ? [1] : undefined,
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
