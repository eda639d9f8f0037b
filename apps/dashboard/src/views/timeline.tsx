import type { Change } from '@trireme/history-client/wire';
import { ChartNoAxesGantt, History } from 'lucide';
import { useLayoutEffect, useMemo, useRef } from 'preact/hooks';
import { readChanges, withObjects } from '../api/changes.ts';
import { authorText, targetOfChange, toneOf, verbOf } from '../model/changes.ts';
import { countText, momentText } from '../model/format.ts';
import { type Lane, lanesOf, thinOut } from '../model/lanes.ts';
import { isoTime } from '../model/route.ts';
import { percentOf, shareOfRange, type TimeRange } from '../model/time-scale.ts';
import { Difference } from '../parts/difference.tsx';
import { Empty, Failure, Loading, Warning } from '../parts/empty.tsx';
import { Icon } from '../parts/icon.tsx';
import { KindIcon } from '../parts/kind-icon.tsx';
import { Modal } from '../parts/modal.tsx';
import { Name } from '../parts/text.tsx';
import { Ticks } from '../parts/ticks.tsx';
import { refreshes, serverNowMs } from '../state/cluster.ts';
import { atMs, href, namespace, toObject } from '../state/location.ts';
import { closeDialog, showDialog } from '../state/overlays.ts';
import { spanMs, timeRange } from '../state/time-range.ts';
import { useLoad } from '../state/use-load.ts';
import { useSize } from '../state/use-size.ts';

const [mostChanges, mostLanes, markWidth] = [5000, 300, 24];

const captionOf = (change: Change): string =>
  `${verbOf(change)} by ${authorText(change.author)} at ${momentText(Date.parse(change.time), serverNowMs())}`;

function ChangeDialog({ change }: { readonly change: Change }) {
  const { value, error } = useLoad('change', (signal) => withObjects(change, signal));
  return (
    <Modal title={`${change.kind} ${change.name}`}>
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: the keyboard must be able to scroll it. */}
      <div class="modal-body" tabIndex={0}>
        <p class="muted">{captionOf(change)}</p>
        {value ? (
          <Difference before={value.before} after={value.after} hasStatus={change.part === 'status'} />
        ) : error ? (
          <Failure error={error} />
        ) : (
          <Loading />
        )}
      </div>
      <div class="modal-foot">
        <span class="spacer" />
        <a
          class="button past"
          href={href({
            ...toObject(targetOfChange(change)),
            atMs: Date.parse(change.time) - (change.type === 'deleted' ? 1 : 0),
          })}
          onClick={closeDialog}
        >
          <Icon of={History} />
          Go to this moment
        </a>
      </div>
    </Modal>
  );
}

function LaneLine({
  lane: { depth, changes },
  range,
  width,
}: {
  readonly lane: Lane;
  readonly range: TimeRange;
  readonly width: number;
}) {
  const [first] = changes;
  const last = changes.at(-1) ?? first;
  const bornMs = first.type === 'created' ? Date.parse(first.time) : range.sinceMs;
  const endedMs = last.type === 'deleted' ? Date.parse(last.time) : range.untilMs;
  return (
    <li class={`lane ${depth === 0 ? 'top' : ''} ${last.type === 'deleted' ? 'ended' : ''}`}>
      <a
        class="object-link"
        href={href(toObject(targetOfChange(first), 'history'))}
        style={{ paddingLeft: `${16 + depth * 16}px` }}
        title={first.kind}
      >
        <KindIcon kind={first.kind} />
        <Name text={first.name} />
        {depth === 0 && <span class="faint clip">{first.namespace}</span>}
      </a>
      <div class="lane-track">
        <span
          class="life"
          style={{
            left: percentOf(range, bornMs),
            width: `${(shareOfRange(range, endedMs) - shareOfRange(range, bornMs)) * 100}%`,
          }}
        />
        {thinOut(changes, ((range.untilMs - range.sinceMs) / width) * markWidth).map((change) => (
          <button
            type="button"
            key={change.revision}
            class={`event ${toneOf(change)}`}
            style={{ left: percentOf(range, Date.parse(change.time)) }}
            title={captionOf(change)}
            aria-label={`${first.name}: ${captionOf(change)}`}
            onClick={() => showDialog(<ChangeDialog change={change} />)}
          />
        ))}
      </div>
    </li>
  );
}

/** Puts the lanes exactly below the track of the time bar. Beside a drawer they have no room for that. */
function useAlignment() {
  const ref = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => {
    const [lanes, track] = [ref.current, document.querySelector('.time-bar .track')];
    if (!lanes || !track) return;
    const observer = new ResizeObserver(() => {
      const [own, { left, right, width }] = [lanes.getBoundingClientRect(), track.getBoundingClientRect()];
      lanes.style.setProperty('--lane-columns', right <= own.right ? `${left - own.left}px ${width}px` : '');
    });
    for (const element of [lanes, track]) observer.observe(element);
    return () => observer.disconnect();
  }, []);
  return ref;
}

const legend = { created: 'Created', updated: 'Changed', rollout: 'Rollout', failure: 'Failure', deleted: 'Deleted' };

/** A lane for each object that changed within the range of the time bar. */
export function Timeline() {
  const [ref, { width }] = useSize<HTMLDivElement>();
  const aligned = useAlignment();
  const range = timeRange.value;
  const query = {
    namespace: namespace.value || undefined,
    since: isoTime(range.sinceMs),
    until: isoTime(range.untilMs),
  };
  const { value, error } = useLoad(
    `${namespace.value} ${spanMs.value}`,
    (signal) => readChanges(query, mostChanges, signal),
    `${range.sinceMs} ${refreshes.value}`,
  );
  const lanes = useMemo(() => value && lanesOf(value.items), [value]);
  return (
    <>
      <div class="toolbar">
        <h1>Timeline</h1>
        {lanes && <span class="count">{countText(lanes.length, 'object')}</span>}
        <span class="spacer" />
        {Object.entries(legend).map(([tone, text]) => (
          <span key={tone} class="legend-item muted roomy-only">
            <span class={`event ${tone}`} />
            {text}
          </span>
        ))}
      </div>
      <Warning text={value?.warning} />
      {(value?.hasMore || (lanes?.length ?? 0) > mostLanes) && (
        <p class="banner waiting">Only the newest part is shown. Choose a namespace, or a shorter time bar.</p>
      )}
      <div class="lanes" ref={aligned}>
        <div class="lane axis">
          <span />
          <div class="lane-track" ref={ref}>
            <Ticks range={range} width={width} />
            {atMs.value !== undefined && <span class="cursor" style={{ left: percentOf(range, atMs.value) }} />}
          </div>
        </div>
        {error ? (
          <Failure error={error} />
        ) : !lanes ? (
          <Loading />
        ) : (
          lanes.length === 0 && (
            <Empty
              icon={ChartNoAxesGantt}
              title="Nothing changed in this time"
              text="Choose a longer time bar to look further back."
            />
          )
        )}
        <ul>
          {lanes?.slice(0, mostLanes).map((lane) => (
            <LaneLine key={lane.uid} lane={lane} range={range} width={width} />
          ))}
        </ul>
      </div>
    </>
  );
}
