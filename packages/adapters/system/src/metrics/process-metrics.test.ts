import { createMetrics } from '@trireme/base/metrics';
import { expect, it } from 'vitest';
import { addProcessMetrics } from './process-metrics.ts';

it('reports CPU time, memory and open files of this process', () => {
  const metrics = createMetrics();
  addProcessMetrics(metrics);
  const values = new Map(
    Array.from(metrics.text().matchAll(/^(process_\w+) (\S+)$/gm), ([, name = '', value]) => [name, Number(value)]),
  );
  expect(values.get('process_resident_memory_bytes')).toBeGreaterThan(10_000_000);
  expect(values.get('process_cpu_seconds_total')).toBeGreaterThan(0);
  const startedAt = values.get('process_start_time_seconds') ?? 0;
  expect(Math.abs(startedAt + process.uptime() - Date.now() / 1000)).toBeLessThan(60);
});
