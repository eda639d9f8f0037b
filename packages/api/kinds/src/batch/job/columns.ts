import { humanDuration, isConditionTrue } from '@trireme/api-machinery';
import type { Job } from '@trireme/schema/types/batch/v1';
import { ageColumn, containersColumn, imagesColumn, nameColumn, selectorColumn } from '../../cells.ts';
import { defineColumns } from '../../define-columns.ts';
import type { Cell, TimedCell } from '../../row.ts';

function statusCell({ metadata, status }: Job): string {
  const has = (type: string): boolean => isConditionTrue(status?.conditions, type);
  if (has('Complete')) return 'Complete';
  if (has('Failed')) return 'Failed';
  if (metadata.deletionTimestamp) return 'Terminating';
  return ['Suspended', 'FailureTarget', 'SuccessCriteriaMet'].find(has) ?? 'Running';
}

/** The succeeded pods and their wanted number: '1/3', or '1/1 of 3' if one of three parallel pods is enough. */
function completionsCell({ spec, status }: Job): string {
  const { completions, parallelism = 0 } = spec;
  const wanted = completions ?? (parallelism > 1 ? `1 of ${parallelism}` : 1);
  return `${status?.succeeded ?? 0}/${wanted}`;
}

function durationCell({ status }: Job): Cell | TimedCell {
  if (!status?.startTime) return '';
  const startMs = Date.parse(status.startTime);
  if (status.completionTime) return humanDuration(Date.parse(status.completionTime) - startMs);
  return (nowMs) => humanDuration(nowMs - startMs);
}

export const jobColumns = defineColumns<Job>([
  nameColumn,
  { name: 'Status', description: 'Whether the job runs, waits or has ended.', cell: statusCell },
  { name: 'Completions', description: 'Succeeded pods and their wanted number.', cell: completionsCell },
  { name: 'Duration', description: 'The time from the start of the job to its end.', cell: durationCell },
  ageColumn,
  containersColumn,
  imagesColumn,
  selectorColumn,
]);
