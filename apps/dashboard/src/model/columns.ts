import type { Table } from '@trireme/api-machinery';
import { getOwn } from '@trireme/base';
import type { Kind } from './kinds.ts';
import type { Row } from './rows.ts';

/** A column beside the name. */
export interface Column {
  readonly label: string;
  /** The index of the server's cell. Absent for columns that the dashboard fills. */
  readonly cell?: number;
  readonly width: number;
  /** Hidden until the user chooses it. */
  readonly isOptional: boolean;
}

export const cellText = (cell: unknown): string =>
  cell === null || cell === undefined || cell === '<none>'
    ? ''
    : typeof cell === 'object'
      ? JSON.stringify(cell)
      : String(cell);

interface ListFacts {
  readonly definitions: Table['columnDefinitions'];
  readonly rows: readonly Row[];
  readonly showsNamespace: boolean;
  readonly hasUsage: boolean;
}

/** Columns of `kubectl get -o wide` that are shown at once. */
const wanted: Readonly<Record<string, readonly string[]>> = {
  pods: ['Node'],
  nodes: ['Internal-IP'],
  services: ['Selector'],
  'deployments.apps': ['Images'],
  'statefulsets.apps': ['Images'],
  'daemonsets.apps': ['Images'],
};

export function columnsOf({ key }: Pick<Kind, 'key'>, facts: ListFacts): readonly Column[] {
  const sample = facts.rows.slice(0, 200);
  // Steps of 24 px keep the widths still while values change.
  const widthOf = (label: string, text: (row: Row) => string, extra = 0): number => {
    const characters = Math.max(label.length + 2, ...sample.map((row) => text(row).length));
    return Math.min(label === 'Message' ? 552 : 312, Math.ceil((characters * 7 + 20 + extra) / 24) * 24);
  };
  const own = (label: string, width: number): Column => ({ label, width, isOptional: false });
  const hasStatus = facts.rows.some(({ health }) => health);
  const replaced = ['Name', 'Age', 'Created At', ...(hasStatus ? ['Status'] : [])];
  if (key === 'events') replaced.push('Last Seen', 'Type', 'Reason', 'Object');
  const served = facts.definitions.flatMap(({ name, priority }, cell) => {
    if (replaced.includes(name)) return [];
    const width = key === 'pods' && name === 'Restarts' ? 84 : widthOf(name, ({ cells }) => cellText(cells[cell]));
    return { label: name, cell, width, isOptional: priority > 0 && !getOwn(wanted, key)?.includes(name) };
  });
  return [
    ...(facts.showsNamespace
      ? [
          own(
            'Namespace',
            widthOf('Namespace', ({ namespace }) => namespace),
          ),
        ]
      : []),
    ...(hasStatus
      ? [
          own(
            'Status',
            Math.max(
              144,
              widthOf('Status', ({ health }) => health?.word ?? '', 24),
            ),
          ),
        ]
      : []),
    ...served.slice(0, 2),
    ...(facts.hasUsage ? [own('CPU', 132), own('Memory', 132)] : []),
    ...served.slice(2),
    own('Age', 64),
  ];
}

const leastTextWidth = 168;

/**
 * Leaves out the last columns until the names have room; the status stays longest, and the age is next. A column of long texts is
 * cut instead. Spare room is shared, so that the eye need not cross a gap after the name.
 */
export function fitColumns(columns: readonly Column[], width: number, names: readonly string[]): readonly Column[] {
  const nameWidth = Math.min(288, 24 + 7.5 * Math.max(10, ...names.map(({ length }) => length)));
  const rank = ({ label }: Column): number => ['Age', 'Status'].indexOf(label);
  const widths = new Map<Column, number>();
  let room = width - nameWidth;
  for (const column of columns.toSorted((a, b) => rank(b) - rank(a))) {
    const given = Math.min(column.width, column.label === 'Status' ? Math.max(room, width * 0.42) : room);
    if (given < Math.min(column.width, leastTextWidth) && column.label !== 'Status') break;
    widths.set(column, given);
    room -= given;
  }
  const share = Math.floor(Math.max(0, room - 80) / (widths.size + 1));
  return columns.flatMap((column) => {
    const given = widths.get(column);
    return given === undefined ? [] : { ...column, width: Math.floor(given) + (column.label === 'Age' ? 0 : share) };
  });
}
