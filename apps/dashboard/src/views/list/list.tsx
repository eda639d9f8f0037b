import { getOwn } from '@trireme/base';
import { Columns3, ListFilter, RotateCw, SearchX, Trash } from 'lucide';
import { useCallback, useMemo, useRef, useState } from 'preact/hooks';
import { showCreate, showSeveral } from '../../dialogs/show.tsx';
import { type Column, columnsOf } from '../../model/columns.ts';
import { type Kind, titleOf } from '../../model/kinds.ts';
import { hasRollouts } from '../../model/operations.ts';
import { keyOfRow } from '../../model/problems.ts';
import { filterRows, type Row, sortRows } from '../../model/rows.ts';
import { Empty, Failure, Loading, Warning } from '../../parts/empty.tsx';
import { Icon } from '../../parts/icon.tsx';
import { iconOfKind } from '../../parts/kind-icon.tsx';
import { Menu } from '../../parts/menu.tsx';
import { atMs, go, namespace, route } from '../../state/location.ts';
import { chosenColumns } from '../../state/preferences.ts';
import { can } from '../../state/rights.ts';
import { useKeys } from '../../state/use-keys.ts';
import { useList } from '../../state/use-lists.ts';
import type { Overview } from '../../state/use-overview.ts';
import { useRecentUsage } from '../../state/use-usage.ts';
import { sortValueOf } from './cell.tsx';
import { type Order, Table } from './table.tsx';

/** Above this many rows, the usage of all of them is too much to read every ten seconds. */
const mostWithUsage = 1000;

const isShown = (kind: Kind, { label, isOptional }: Column): boolean =>
  getOwn(chosenColumns.value[kind.key], label) ?? !isOptional;

function ColumnMenu({ kind, columns }: { readonly kind: Kind; readonly columns: readonly Column[] }) {
  const toggle = (column: Column): void => {
    const own = { ...chosenColumns.value[kind.key], [column.label]: !isShown(kind, column) };
    chosenColumns.value = { ...chosenColumns.value, [kind.key]: own };
  };
  return (
    <Menu label="Choose columns" button={<Icon of={Columns3} />}>
      {columns.map((column) => (
        <label key={column.label}>
          <input type="checkbox" checked={isShown(kind, column)} onChange={() => toggle(column)} />
          {column.label}
        </label>
      ))}
    </Menu>
  );
}

function Filter() {
  const ref = useRef<HTMLInputElement>(null);
  useKeys({ '/': () => ref.current?.focus() });
  const onKeyDown = ({ key }: KeyboardEvent): void => {
    if (key === 'Escape') go({ filter: '' }, 'replace');
    if (['Escape', 'Enter', 'ArrowDown'].includes(key)) ref.current?.blur();
  };
  return (
    <label class="field">
      <Icon of={ListFilter} />
      <input
        ref={ref}
        aria-label="Filter"
        placeholder="Filter by text or app=web"
        value={route.value.filter}
        onInput={({ currentTarget }) => go({ filter: currentTarget.value }, 'replace')}
        onKeyDown={onKeyDown}
      />
    </label>
  );
}

function NoRows({ kind, isFiltered }: { readonly kind: Kind; readonly isFiltered: boolean }) {
  const title = titleOf(kind);
  if (isFiltered)
    return (
      <Empty icon={SearchX} title={`No ${title} match "${route.value.filter}"`}>
        <button type="button" class="button" onClick={() => go({ filter: '' })}>
          Clear the filter
        </button>
      </Empty>
    );
  const isPast = atMs.value !== undefined;
  const place = kind.namespaced && namespace.value ? ` in ${namespace.value}` : '';
  return (
    <Empty
      icon={iconOfKind(kind.kind)}
      title={`No ${title}${place}${isPast ? ' at that time' : ' yet'}`}
      text={isPast ? undefined : 'New ones appear here as soon as they exist.'}
    >
      {!isPast && can('create', kind, { namespace: namespace.value }) && (
        <button type="button" class="button primary" onClick={showCreate}>
          Create from YAML
        </button>
      )}
    </Empty>
  );
}

export function List({ kind, verdicts, scan }: { readonly kind: Kind } & Pick<Overview, 'verdicts' | 'scan'>) {
  const scope = { namespace: namespace.value };
  const { filter } = route.value;
  const { rows: all, definitions, isLoading, error, lostMs, lacking } = useList(kind, scope);
  const usage = useRecentUsage(all.length > 0 && all.length <= mostWithUsage ? kind.key : undefined, scope.namespace);
  const [order, setOrder] = useState<Order | undefined>(
    kind.key === 'events' ? { label: 'Age', isDescending: false } : undefined,
  );
  const [selectedIds, setSelectedIds] = useState<ReadonlySet<string>>(new Set());
  const [showsNamespace, hasUsage] = [kind.namespaced && !scope.namespace, usage !== undefined];
  // Pods have no verdicts, so a long list of them is not sorted again for a new one.
  const own = kind.key === 'pods' ? undefined : verdicts;
  const judged = useMemo(
    () => (own ? all.map((row) => (own.has(keyOfRow(row)) ? { ...row, health: own.get(keyOfRow(row)) } : row)) : all),
    [all, own],
  );
  const columns = useMemo(
    () => columnsOf(kind, { definitions, rows: judged, showsNamespace, hasUsage }),
    [kind, definitions, judged, showsNamespace, hasUsage],
  );
  const rows = useMemo(() => {
    const by =
      order &&
      sortValueOf(
        columns.find(({ label }) => label === order.label),
        usage,
      );
    return sortRows(filterRows(judged, filter), by, order?.isDescending);
  }, [judged, filter, order, columns, usage]);
  const mayDelete = atMs.value === undefined && kind.verbs.includes('delete') && can('delete', kind, scope);
  const mayRestart = atMs.value === undefined && hasRollouts(kind) && can('patch', kind, scope);
  const selected = selectedIds.size === 0 ? [] : rows.filter(({ id }) => selectedIds.has(id));
  const toggle = useCallback(
    ({ id }: Row): void =>
      setSelectedIds((ids) => new Set(ids.has(id) ? [...ids].filter((each) => each !== id) : [...ids, id])),
    [],
  );
  const act = (action: 'delete' | 'restart') => (): void => {
    showSeveral(action, kind, selected);
    setSelectedIds(new Set());
  };
  return (
    <>
      <div class="toolbar" aria-busy={isLoading}>
        <h1>{titleOf(kind)}</h1>
        {all.length > 0 && (
          <span class="count">{rows.length < all.length ? `${rows.length} of ${all.length}` : all.length}</span>
        )}
        <span class="spacer" />
        {selected.length > 0 && mayRestart && (
          <button type="button" class="button" onClick={act('restart')}>
            <Icon of={RotateCw} />
            Restart {selected.length}
          </button>
        )}
        {selected.length > 0 && mayDelete && (
          <button type="button" class="button" onClick={act('delete')}>
            <Icon of={Trash} />
            Delete {selected.length}
          </button>
        )}
        <Filter />
        <ColumnMenu kind={kind} columns={columns} />
      </div>
      {!error && (
        <Warning
          text={lacking ?? (scan.error && `the problems of these objects are unknown (${scan.error.message})`)}
        />
      )}
      {error && lostMs === undefined ? (
        <Failure error={error} />
      ) : rows.length > 0 ? (
        <Table
          kind={kind}
          rows={rows}
          columns={columns.filter((column) => isShown(kind, column))}
          usage={usage}
          order={order}
          onOrder={setOrder}
          selected={mayDelete || mayRestart ? selectedIds : undefined}
          onToggle={toggle}
          arrangement={JSON.stringify([scope, filter, order, atMs.value, isLoading, verdicts.size > 0])}
        />
      ) : isLoading ? (
        <Loading />
      ) : (
        <NoRows kind={kind} isFiltered={all.length > 0} />
      )}
    </>
  );
}
