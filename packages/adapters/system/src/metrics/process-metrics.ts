import { readdirSync } from 'node:fs';
import type { Metrics } from '@trireme/base/metrics';

/** Adds the process metrics that Prometheus client libraries export in every program. */
export function addProcessMetrics(metrics: Metrics): void {
  const startedAtSeconds = Date.now() / 1000 - process.uptime();
  const { reading } = metrics;
  reading('process_cpu_seconds_total', 'CPU time in user and system mode.', 'counter', () => {
    const { user, system } = process.cpuUsage();
    return (user + system) / 1e6;
  });
  reading('process_resident_memory_bytes', 'Resident memory size in bytes.', 'gauge', () => process.memoryUsage.rss());
  reading('process_start_time_seconds', 'Start of the process since the epoch.', 'gauge', () => startedAtSeconds);
  reading('process_open_fds', 'Open file descriptors.', 'gauge', () => {
    const open = openDescriptors();
    return open === undefined ? [] : [[open]];
  });
}

/** Undefined on systems other than Linux. */
function openDescriptors(): number | undefined {
  try {
    return readdirSync('/proc/self/fd').length;
  } catch {
    return undefined;
  }
}
