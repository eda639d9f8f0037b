import type { Event } from '@trireme/schema/types/core/v1';
import { ArrowDown, ArrowUp } from 'lucide';
import { useEffect, useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';
import { type Column, fitColumns } from '../../model/columns.ts';
import { type Kind, targetOf } from '../../model/kinds.ts';
import { keepPlaces, type Row } from '../../model/rows.ts';
import { Icon } from '../../parts/icon.tsx';
import { Name } from '../../parts/text.tsx';
import { go, href, route } from '../../state/location.ts';
import { useKeys } from '../../state/use-keys.ts';
import { useSize } from '../../state/use-size.ts';
import { Cell, type UsageOfRows } from './cell.tsx';

/** Above this speed, a row is in sight for less than a tenth of a second. */
const mostReadableRowsPerFrame = 5;
const framesUntilRest = 3;

interface Scroll {
  /** The index of the first row in sight. */
  readonly top: number;
  /** The rows pass too fast to be read. A single jump does not count. */
  readonly isRacing: boolean;
}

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
const spareRows = 6;
const glowMs = 1000;

function Header({ label, order, onOrder }: Pick<Props, 'order' | 'onOrder'> & { readonly label: string }) {
  const own = order?.label === label ? order : undefined;
  return (
    <th scope="col" aria-sort={own && (own.isDescending ? 'descending' : 'ascending')}>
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

interface LineProps extends Pick<Props, 'kind' | 'columns' | 'usage' | 'onToggle'> {
  readonly row: Row;
  readonly index: number;
  readonly isCurrent: boolean;
  /** The column of namespaces has no room, so the cell of the name shows it. */
  readonly hasNamespace: boolean;
  /** A row that appears meanwhile shows only its name. */
  readonly isRacing: boolean;
  /** Undefined if rows cannot be selected. */
  readonly isSelected: boolean | undefined;
  readonly onPoint: (id: string) => void;
}

/** A row that stays in sight while the list scrolls is not drawn again. Its cells are drawn again only if they change. */
function Line({
  kind,
  row,
  index,
  columns,
  usage,
  isCurrent,
  hasNamespace,
  isRacing,
  isSelected,
  onToggle,
  onPoint,
}: LineProps) {
  const target = targetOf(kind, row.object);
  const isComplete = useRef(false);
  isComplete.current ||= !isRacing;
  const name = useMemo(() => <Name text={nameOf(row)} />, [row]);
  const cells = useMemo(
    () =>
      isComplete.current &&
      columns.map((column) => (
        <td key={column.label}>
          <Cell row={row} column={column} usage={usage} />
        </td>
      )),
    [row, columns, usage, isComplete.current],
  );
  return useMemo(() => {
    const states = {
      current: isCurrent,
      gone: row.isGone,
      changed: Date.now() - (row.changedMs ?? 0) < glowMs,
      selected: isSelected,
    };
    const onClick = ({ target: clicked }: MouseEvent): void => {
      onPoint(row.id);
      if (!(clicked as Element).closest('a,.check') && getSelection()?.isCollapsed) go({ open: target });
    };
    return (
      <tr
        aria-rowindex={index + 2}
        class={Object.entries(states)
          .flatMap(([state, holds]) => (holds ? state : []))
          .join(' ')}
        onClick={onClick}
      >
        <td class="check">
          {cells && isSelected !== undefined && (
            <input
              type="checkbox"
              tabIndex={-1}
              aria-label={`Select ${row.name}`}
              checked={isSelected}
              onChange={() => onToggle(row)}
            />
          )}
        </td>
        <th scope="row" data-namespace={hasNamespace ? row.namespace : undefined}>
          <a href={href({ open: target })}>{name}</a>
        </th>
        {cells}
      </tr>
    );
  }, [cells, index, isCurrent, hasNamespace, isSelected, onToggle, route.value]);
}

/** Draws only the rows in sight, so its cost does not grow with the list. */
export function Table({ kind, columns: wanted, usage, order, onOrder, selected, onToggle, ...props }: Props) {
  const [ref, { width, height }] = useSize<HTMLDivElement>();
  const [{ top, isRacing }, setTop] = useScroll();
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
  const fitted = useMemo(() => fitColumns(wanted, width - 36, rows.slice(0, 200).map(nameOf)), [wanted, width, rows]);
  // The same columns keep their identity, so a change of one row does not draw the others again.
  const columns = useMemo(() => fitted, [JSON.stringify(fitted)]);
  const isNamespace = ({ label }: Column): boolean => label === 'Namespace';
  const first = Math.max(0, Math.min(top, rows.length - Math.ceil(height / rowHeight)) - spareRows);
  const visible = rows.slice(first, first + Math.ceil(height / rowHeight) + 2 * spareRows);
  return (
    <div
      class="table-scroll"
      ref={ref}
      onScroll={({ currentTarget }) => setTop(Math.floor(currentTarget.scrollTop / rowHeight))}
      onPointerEnter={() => setPointedAt(true)}
      onPointerLeave={() => setPointedAt(false)}
    >
      <table
        class={`table ${selected?.size ? 'has-selection' : ''}`}
        style={{ '--columns': columns.map((column) => `${column.width}px`).join(' ') || '0' }}
        aria-rowcount={rows.length + 1}
      >
        <thead>
          <tr>
            <td class="check" />
            <Header label={kind.key === 'events' ? 'Object' : 'Name'} order={order} onOrder={onOrder} />
            {columns.map((column) => (
              <Header key={column.label} label={column.label} order={order} onOrder={onOrder} />
            ))}
          </tr>
        </thead>
        <tbody style={{ height: `${rows.length * rowHeight}px`, paddingTop: `${first * rowHeight}px` }}>
          {visible.map((row, at) => (
            <Line
              key={row.id}
              kind={kind}
              row={row}
              index={first + at}
              columns={columns}
              usage={usage}
              hasNamespace={wanted.some(isNamespace) && !columns.some(isNamespace)}
              isRacing={isRacing}
              isCurrent={row.id === currentId}
              isSelected={selected?.has(row.id)}
              onToggle={onToggle}
              onPoint={setCursorId}
            />
          ))}
        </tbody>
      </table>
    </div>
  );
}

/** The position of a list, and the function that reports a new `top`. */
function useScroll(): [Scroll, (top: number) => void] {
  const [scroll, setScroll] = useState<Scroll>({ top: 0, isRacing: false });
  const motion = useRef({ top: 0, framesLeft: 0, request: 0 }).current;
  useEffect(() => () => cancelAnimationFrame(motion.request), []);
  const show = (isRacing: boolean): void =>
    setScroll((shown) =>
      shown.top === motion.top && shown.isRacing === isRacing ? shown : { top: motion.top, isRacing },
    );
  const countFrame = (): void => {
    if (--motion.framesLeft > 0) motion.request = requestAnimationFrame(countFrame);
    else show(false);
  };
  const scrollTo = (top: number): void => {
    const [wasMoving, distance] = [motion.framesLeft > 0, Math.abs(top - motion.top)];
    if (!wasMoving) motion.request = requestAnimationFrame(countFrame);
    Object.assign(motion, { top, framesLeft: framesUntilRest });
    show(wasMoving && distance > mostReadableRowsPerFrame);
  };
  return [scroll, scrollTo];
}
