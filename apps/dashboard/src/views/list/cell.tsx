import type { Pod } from '@trireme/schema/types/core/v1';
import type { UsageSeries } from '@trireme/telemetry';
import { type Column, cellText } from '../../model/columns.ts';
import { visibleText } from '../../model/format.ts';
import { severity } from '../../model/health.ts';
import { type Row, restartsOf, type SortValue } from '../../model/rows.ts';
import { latestOf } from '../../model/usage.ts';
import { Sparkline } from '../../parts/sparkline.tsx';
import { Containers, Status } from '../../parts/status.tsx';
import { Age } from '../../parts/text.tsx';

export type UsageOfRows = ReadonlyMap<string, UsageSeries> | undefined;

const measureOf = ({ label, cell }: Column) =>
  cell !== undefined ? undefined : label === 'CPU' ? 'cpu' : label === 'Memory' ? 'memory' : undefined;

export function Cell({
  row,
  column,
  usage,
}: {
  readonly row: Row;
  readonly column: Column;
  readonly usage: UsageOfRows;
}) {
  const { label, cell } = column;
  const measure = measureOf(column);
  if (measure) return <Sparkline series={usage?.get(row.id)} measure={measure} />;
  if (cell === undefined) {
    if (label === 'Status') return <Status health={row.health} />;
    return label === 'Age' ? <Age ms={row.timeMs} /> : row.namespace;
  }
  if (row.object.kind === 'Pod' && label === 'Ready') return <Containers pod={row.object as Pod} />;
  if (row.object.kind === 'Pod' && label === 'Restarts') {
    const restarts = restartsOf(row.object as Pod);
    return <span class={restarts > 0 ? 'strong' : 'faint'}>{restarts}</span>;
  }
  const text = visibleText(cellText(row.cells[cell]));
  return <span title={text}>{text}</span>;
}

export function sortValueOf(column: Column | undefined, usage: UsageOfRows): (row: Row) => SortValue {
  if (!column) return ({ name }) => name;
  const { label, cell } = column;
  const measure = measureOf(column);
  if (measure) return ({ id }) => -(latestOf(usage?.get(id)?.[measure]) ?? -1);
  if (cell !== undefined) return ({ cells }) => cellText(cells[cell]);
  if (label === 'Status') return ({ health }) => `${severity[health?.level ?? 'ok']} ${health?.word}`;
  return label === 'Age' ? ({ timeMs }) => -timeMs : ({ namespace }) => namespace;
}
