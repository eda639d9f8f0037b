import type { Event } from '@trireme/schema/types/core/v1';
import { ArrowDown, ArrowUp } from 'lucide';
import { useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';
import { type Column, fitColumns } from '../../model/columns.ts';
import { type Kind, targetOf } from '../../model/kinds.ts';
import { keepPlaces, type Row } from '../../model/rows.ts';
import { Icon } from '../../parts/icon.tsx';
import { Name } from '../../parts/text.tsx';
import { go, href, route } from '../../state/location.ts';
import { useKeys } from '../../state/use-keys.ts';
import { useSize } from '../../state/use-size.ts';
import { Cell, type UsageOfRows } from './cell.tsx';

export interface Order {
  readonly label: string;
  readonly isDescending: boolean;
}

interface Props {
  readonly kind: Kind;
  readonly rows: readonly Row[];
  readonly columns: readonly Column[];
  readonly usage: UsageOfRows;
  readonly order: Order | undefined;
  readonly onOrder: (order: Order | undefined) => void;
  /** Undefined if the user can do nothing with several rows. */
  readonly selected: ReadonlySet<string> | undefined;
  readonly onToggle: (row: Row) => void;
  /** While it stays the same, rows do not move under the pointer. */
  readonly arrangement: string;
}

const rowHeight = matchMedia('(pointer: coarse)').matches ? 40 : 28;
const spareRows = 8;
const glowMs = 1000;

function Header({
  label,
  width,
  order,
  onOrder,
}: Pick<Props, 'order' | 'onOrder'> & { readonly label: string; readonly width?: number }) {
  const own = order?.label === label ? order : undefined;
  return (
    <th
      scope="col"
      style={{ width: width ? `${width}px` : 'auto' }}
      aria-sort={own && (own.isDescending ? 'descending' : 'ascending')}
    >
      <button
        type="button"
        onClick={() => onOrder(own?.isDescending ? undefined : { label, isDescending: own !== undefined })}
      >
        {label}
        {own && <Icon of={own.isDescending ? ArrowDown : ArrowUp} />}
      </button>
    </th>
  );
}

function useSteadyRows(rows: readonly Row[], arrangement: string, isPointedAt: boolean): readonly Row[] {
  const last = useRef({ rows, arrangement });
  return useMemo(() => {
    const isHeld = isPointedAt && last.current.arrangement === arrangement;
    last.current = { rows: isHeld ? keepPlaces(last.current.rows, rows) : rows, arrangement };
    return last.current.rows;
  }, [rows, arrangement, isPointedAt]);
}

function nameOf({ object, name }: Row): string {
  const involved = object.kind === 'Event' ? (object as Event).involvedObject : undefined;
  return involved ? `${involved.kind?.toLowerCase()}/${involved.name}` : name;
}

interface CellsProps extends Pick<Props, 'columns' | 'usage' | 'onToggle'> {
  readonly row: Row;
  readonly link: string;
  /** Undefined if rows cannot be selected. */
  readonly isSelected: boolean | undefined;
}

/** A row that stays in sight while the list scrolls is not drawn again. */
function Cells({ row, columns, usage, link, isSelected, onToggle }: CellsProps) {
  return useMemo(
    () => (
      <>
        <td class="check">
          {isSelected !== undefined && (
            <input
              type="checkbox"
              tabIndex={-1}
              aria-label={`Select ${row.name}`}
              checked={isSelected}
              onChange={() => onToggle(row)}
            />
          )}
        </td>
        <th scope="row">
          <a href={link}>
            <Name text={nameOf(row)} />
          </a>
        </th>
        {columns.map((column) => (
          <td key={column.label}>
            <Cell row={row} column={column} usage={usage} />
          </td>
        ))}
      </>
    ),
    [row, columns, usage, link, isSelected, onToggle],
  );
}

/** Draws only the rows in sight, so its cost does not grow with the list. */
export function Table({ kind, columns: wanted, usage, order, onOrder, selected, onToggle, ...props }: Props) {
  const [ref, { width, height }] = useSize<HTMLDivElement>();
  const [top, setTop] = useState(0);
  const [isPointedAt, setPointedAt] = useState(false);
  const [cursorId, setCursorId] = useState<string>();
  const wantsFocus = useRef(false);
  const rows = useSteadyRows(props.rows, props.arrangement, isPointedAt);
  const { open } = route.value;
  const openId = open?.kind === kind.key ? `${open.namespace}/${open.name}` : undefined;
  const currentId = openId ?? cursorId;
  const current = (): Row | undefined => rows.find(({ id }) => id === currentId);
  const moveTo = (index: number): void => {
    const at = Math.max(0, Math.min(rows.length - 1, index));
    const [row, element] = [rows[at], ref.current];
    if (!row || !element) return;
    element.scrollTop = Math.min(at * rowHeight, Math.max(element.scrollTop, (at + 3) * rowHeight - height));
    setTop(Math.floor(element.scrollTop / rowHeight));
    setCursorId(row.id);
    wantsFocus.current = true;
    if (openId) go({ open: targetOf(kind, row.object) }, 'replace');
  };
  const move = (by: number) => () => moveTo(rows.findIndex(({ id }) => id === currentId) + by);
  const withCurrent = (act: (row: Row) => void) => () => {
    const row = current();
    if (row) act(row);
  };
  const openAt = (tab: string) => !open && withCurrent((row) => go({ open: targetOf(kind, row.object), tab }));
  useKeys({
    j: move(1),
    k: move(-1),
    ArrowDown: !open && move(1),
    ArrowUp: !open && move(-1),
    g: () => moveTo(0),
    G: () => moveTo(rows.length),
    x: selected && withCurrent(onToggle),
    l: openAt('logs'),
    s: openAt('shell'),
    y: openAt('yaml'),
    e: openAt('edit'),
  });
  useLayoutEffect(() => {
    // The focus returns to the row when the drawer that had it closes.
    const isLost =
      cursorId !== undefined && !open && ref.current?.dataset.wasOpen && document.activeElement === document.body;
    if (wantsFocus.current || isLost)
      ref.current?.querySelector<HTMLElement>('tr.current a')?.focus({ preventScroll: true });
    wantsFocus.current = false;
    if (ref.current) ref.current.dataset.wasOpen = open ? 'true' : '';
  });
  const columns = useMemo(() => fitColumns(wanted, width - 36, rows.slice(0, 200).map(nameOf)), [wanted, width, rows]);
  const first = Math.max(0, Math.min(top, rows.length - Math.ceil(height / rowHeight)) - spareRows);
  const visible = rows.slice(first, first + Math.ceil(height / rowHeight) + 2 * spareRows);
  const space = (count: number) => count > 0 && <tr inert style={{ height: `${count * rowHeight}px` }} />;
  return (
    <div
      class="table-scroll"
      ref={ref}
      onScroll={({ currentTarget }) => setTop(Math.floor(currentTarget.scrollTop / rowHeight))}
      onPointerEnter={() => setPointedAt(true)}
      onPointerLeave={() => setPointedAt(false)}
    >
      <table class="table" aria-rowcount={rows.length + 1}>
        <thead>
          <tr>
            <td class="check" />
            <Header label={kind.key === 'events' ? 'Object' : 'Name'} order={order} onOrder={onOrder} />
            {columns.map((column) => (
              <Header key={column.label} label={column.label} width={column.width} order={order} onOrder={onOrder} />
            ))}
          </tr>
        </thead>
        <tbody>
          {space(first)}
          {visible.map((row, at) => {
            const target = targetOf(kind, row.object);
            const states = {
              current: row.id === currentId,
              gone: row.isGone,
              changed: Date.now() - (row.changedMs ?? 0) < glowMs,
              selected: selected?.has(row.id),
            };
            const onClick = ({ target: clicked }: MouseEvent): void => {
              setCursorId(row.id);
              if (!(clicked as Element).closest('a,.check') && getSelection()?.isCollapsed) go({ open: target });
            };
            return (
              <tr
                key={row.id}
                aria-rowindex={first + at + 2}
                class={Object.entries(states)
                  .flatMap(([name, holds]) => (holds ? name : []))
                  .join(' ')}
                onClick={onClick}
              >
                <Cells
                  row={row}
                  columns={columns}
                  usage={usage}
                  link={href({ open: target })}
                  isSelected={selected?.has(row.id)}
                  onToggle={onToggle}
                />
              </tr>
            );
          })}
          {space(rows.length - first - visible.length)}
        </tbody>
      </table>
    </div>
  );
}
