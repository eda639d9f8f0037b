import { expect, it } from 'vitest';
import { createStoreMetrics } from './store-metrics.ts';

it('counts all syncs of the log, and warns of the slow ones', () => {
  const lines: unknown[] = [];
  const { synced, metrics } = createStoreMetrics({
    log: (level, _message, fields) => void lines.push([level, fields]),
  });
  synced(999);
  synced(8200.4);
  expect(lines).toEqual([['warn', { ms: 8200 }]]);
  expect(metrics.text()).toContain('etcd_disk_wal_fsync_duration_seconds_count 2');
});
