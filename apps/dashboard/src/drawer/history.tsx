import type { Change, ChangeQuery } from '@trireme/history-client/wire';
import type { ApiObject } from '@trireme/schema';
import { ArchiveRestore, Ghost, History as HistoryIcon } from 'lucide';
import { useState } from 'preact/hooks';
import { readChanges } from '../api/changes.ts';
import { showUndelete } from '../dialogs/show-undelete.tsx';
import { authorText, summaryOf, verbOf } from '../model/changes.ts';
import { momentText } from '../model/format.ts';
import type { Kind } from '../model/kinds.ts';
import { isoTime, type Target } from '../model/route.ts';
import { ChangeIcon, Summary } from '../parts/change.tsx';
import { Difference } from '../parts/difference.tsx';
import { Empty, Failure, Loading, Warning } from '../parts/empty.tsx';
import { Icon } from '../parts/icon.tsx';
import { freshness, hasHistory, serverNowMs } from '../state/cluster.ts';
import { atMs, href } from '../state/location.ts';
import { can } from '../state/rights.ts';
import { useLoad } from '../state/use-load.ts';

interface Props {
  readonly kind: Kind;
  readonly target: Omit<Target, 'kind'>;
}

function useChanges(
  { kind: { group, resource }, target }: Props,
  most: number,
  filter: Pick<ChangeQuery, 'hideStatus'>,
  version?: unknown,
) {
  const query = {
    group,
    resource,
    namespace: target.namespace || undefined,
    name: target.name,
    ...filter,
    objects: true,
  };
  return useLoad(
    hasHistory.value ? 'changes' : undefined,
    (signal) => readChanges({ ...query, until: isoTime(atMs.value) }, most, signal),
    `${freshness.value} ${most} ${JSON.stringify(filter)} ${version}`,
  );
}

export function SeeBefore({ change, children }: { readonly change: Change; readonly children: string }) {
  return (
    <a class="button" href={href({ atMs: Date.parse(change.time) - 1, tab: 'overview' })}>
      <Icon of={HistoryIcon} />
      {children}
    </a>
  );
}

/** Stands for an object that does not exist at the moment shown. */
export function Absent(props: Props) {
  const { kind, target } = props;
  const { value, error } = useChanges(props, 5, { hideStatus: true });
  const isDeleted = value?.items[0]?.type === 'deleted';
  const deletion =
    isDeleted &&
    (value.items.find(({ before }) => before && !(before as unknown as ApiObject).metadata.deletionTimestamp) ??
      value.items[0]);
  if (hasHistory.value && !value && !error) return <Loading />;
  if (!deletion)
    return (
      <Empty
        icon={Ghost}
        title={`This ${kind.kind} ${atMs.value === undefined ? 'does not exist' : 'did not exist at that time'}`}
        text={(error || value?.warning) && `Its past is unknown: ${error?.message ?? value?.warning}`}
      />
    );
  return (
    <Empty
      icon={Ghost}
      title={`This ${kind.kind} was deleted`}
      text={`By ${authorText(deletion.author)} at ${momentText(Date.parse(deletion.time), serverNowMs())}.`}
    >
      <div class="line">
        <SeeBefore change={deletion}>See it as it was</SeeBefore>
        {!deletion.ownerUid && can('create', kind, { namespace: target.namespace }) && (
          <button type="button" class="button past" onClick={() => showUndelete(kind, target)}>
            <Icon of={ArchiveRestore} />
            Restore
          </button>
        )}
      </div>
    </Empty>
  );
}

function Entry({ change, isFirst }: { readonly change: Change; readonly isFirst: boolean }) {
  const [isOpen, setOpen] = useState(isFirst && change.type === 'updated');
  const { time, author, before, after, part, type } = change;
  return (
    <li>
      <ChangeIcon change={change} />
      <details open={isOpen} onToggle={({ currentTarget }) => setOpen(currentTarget.open)}>
        <summary>
          <span class="line">
            <span class="grow clip">
              <b>{verbOf(change)}</b> <span class="muted">by</span> {authorText(author)}{' '}
              <span class="faint">{author?.manager !== authorText(author) && author?.manager}</span>
            </span>
            <span class="faint">{momentText(Date.parse(time), serverNowMs())}</span>
          </span>
          {!isOpen && <Summary change={change} />}
        </summary>
        {isOpen && (
          <>
            <Difference before={before} after={after} hasStatus={part === 'status'} />
            {type !== 'created' && <SeeBefore change={change}>See it before</SeeBefore>}
          </>
        )}
      </details>
    </li>
  );
}

/** Who changed what, up to the moment shown. */
export function History(props: Props & { readonly version: string | undefined }) {
  const [hasStatus, setHasStatus] = useState(props.kind.key === 'pods');
  const [most, setMost] = useState(40);
  const { value, error } = useChanges(props, most, { hideStatus: !hasStatus }, props.version);
  // A controller's count of revisions is no change to read about.
  const changes = value?.items.filter((change) => change.part !== 'metadata' || summaryOf(change).length > 0);
  return (
    <div class="fill">
      <div class="tools">
        <label class="line muted">
          <input type="checkbox" checked={hasStatus} onChange={() => setHasStatus(!hasStatus)} />
          Include changes of status
        </label>
      </div>
      <Warning text={value?.warning} />
      {error ? (
        <Failure error={error} />
      ) : !changes ? (
        <Loading />
      ) : changes.length === 0 ? (
        <Empty icon={HistoryIcon} title="No change within the history" />
      ) : (
        <div class="sections">
          <ol class="feed">
            {changes.map((change, at) => (
              <Entry key={change.revision} change={change} isFirst={at === 0} />
            ))}
          </ol>
          {value?.hasMore && (
            <button type="button" class="button" onClick={() => setMost(most * 2)}>
              Show older changes
            </button>
          )}
        </div>
      )}
    </div>
  );
}
