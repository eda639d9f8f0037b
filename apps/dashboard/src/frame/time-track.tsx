import { type Activity, activityPath } from '@trireme/history-client/wire';
import { useRef, useState } from 'preact/hooks';
import { read } from '../api/request.ts';
import { countText, momentText } from '../model/format.ts';
import { isoTime } from '../model/route.ts';
import { bucketCount, percentOf, shareOfRange, type TimeRange } from '../model/time-scale.ts';
import { Ticks } from '../parts/ticks.tsx';
import { historyStatus, nowMs, refreshes } from '../state/cluster.ts';
import { atMs, go, route } from '../state/location.ts';
import { oldestMs, timeRange, viewQuery } from '../state/time-range.ts';
import { useLoad } from '../state/use-load.ts';
import { useSize } from '../state/use-size.ts';

function Band({ name, range, sinceMs, untilMs }: { readonly name: string; readonly range: TimeRange } & TimeRange) {
  const share = Math.abs(shareOfRange(range, untilMs) - shareOfRange(range, sinceMs));
  const left = percentOf(range, Math.min(sinceMs, untilMs));
  return share > 0 ? <div class={name} style={{ left, width: `${share * 100}%` }} /> : null;
}

/** A bar for each bucket, with a triangle for rollouts and a cross for failures. */
function Bars({
  activity,
  range,
  width,
}: {
  readonly activity: Activity;
  readonly range: TimeRange;
  readonly width: number;
}) {
  const { buckets } = activity;
  const sinceMs = Date.parse(activity.since);
  const bucketMs = (Date.parse(activity.until) - sinceMs) / buckets.length;
  const most = Math.max(4, ...buckets.map(({ changes }) => changes));
  const paths = { bars: '', rollouts: '', failures: '' };
  let lastCross = -9;
  buckets.forEach(({ changes, rollouts, failures }, at) => {
    const x = Math.round(shareOfRange(range, sinceMs + (at + 0.5) * bucketMs) * width);
    if (changes > 0) paths.bars += `M${x} 28v-${Math.max(2, 17 * Math.sqrt(changes / most)).toFixed(1)}`;
    if (rollouts > 0) paths.rollouts += `M${x} 1.5l4 6.5h-8z`;
    else if (failures > 0 && x - lastCross >= 9) paths.failures += `M${x - 2.5} 2.5l5 5m0-5l-5 5`;
    if (rollouts > 0 || (failures > 0 && x - lastCross >= 9)) lastCross = x;
  });
  return (
    <svg width={width} height="28" aria-hidden="true">
      <path class="bars" d={paths.bars} stroke-width={Math.max(1, Math.floor(width / bucketCount) - 1)} />
      <path class="rollouts" d={paths.rollouts} />
      <path class="failures" d={paths.failures} />
    </svg>
  );
}

/** The cursor follows a drag at once. The views follow eight times a second, because each moment costs requests. */
function useDrag(): [number | undefined, (ms: number | undefined) => void] {
  const [pending, setPending] = useState<{ readonly atMs: number | undefined }>();
  const drag = useRef({ atMs: undefined as number | undefined, isWaiting: false, lastMs: 0 }).current;
  const move = (ms: number | undefined): void => {
    drag.atMs = ms;
    setPending({ atMs: ms });
    if (drag.isWaiting) return;
    drag.isWaiting = true;
    const restMs = Date.now() - drag.lastMs;
    setTimeout(
      () => {
        go({ atMs: drag.atMs }, restMs < 1000 ? 'replace' : 'push');
        Object.assign(drag, { isWaiting: false, lastMs: Date.now() });
        setPending(undefined);
      },
      Math.max(0, 125 - restMs),
    );
  };
  return [pending ? pending.atMs : atMs.value, move];
}

/** Shows where things happened. A drag moves the moment; with Shift it compares two moments. */
export function TimeTrack() {
  const [ref, { width }] = useSize<HTMLDivElement>();
  const [hoverMs, setHoverMs] = useState<number>();
  const [anchorMs, setAnchorMs] = useState<number>();
  const [draggedMs, drag] = useDrag();
  const range = timeRange.value;
  const query = viewQuery();
  const { value: activity } = useLoad(
    JSON.stringify(query),
    (signal) =>
      read<Activity>(
        activityPath({ ...query, since: isoTime(range.sinceMs), until: isoTime(range.untilMs), buckets: bucketCount }),
        { signal },
      ),
    `${range.sinceMs} ${refreshes.value}`,
  );
  const spanMs = range.untilMs - range.sinceMs;
  const timeAt = ({ clientX }: PointerEvent): number => {
    const share = (clientX - (ref.current?.getBoundingClientRect().left ?? 0)) / width;
    return Math.min(nowMs.value, Math.max(oldestMs.value, Math.round(range.sinceMs + share * spanMs)));
  };
  const moveTo = (ms: number): void =>
    drag(ms >= nowMs.value - spanMs / 1000 ? undefined : Math.round(Math.max(ms, oldestMs.value)));
  const beginComparison = (event: PointerEvent): void => {
    if (!event.shiftKey) return;
    event.preventDefault();
    (event.currentTarget as Element).setPointerCapture(event.pointerId);
    setAnchorMs(timeAt(event));
  };
  const endComparison = (event: PointerEvent): void => {
    if (anchorMs === undefined) return;
    const [fromMs, toMs] = [Math.min(anchorMs, timeAt(event)), Math.max(anchorMs, timeAt(event))];
    setAnchorMs(undefined);
    go({ view: 'compare', open: undefined, fromMs, atMs: toMs === fromMs || toMs >= nowMs.value ? undefined : toMs });
  };
  const shownMs = draggedMs ?? range.untilMs;
  const fromMs = anchorMs ?? route.value.fromMs;
  const hovered =
    hoverMs &&
    activity?.buckets[
      Math.floor(
        ((hoverMs - Date.parse(activity.since)) / (Date.parse(activity.until) - Date.parse(activity.since))) *
          activity.buckets.length,
      )
    ];
  return (
    <div class="track" ref={ref}>
      <Band name="no-history" range={range} sinceMs={range.sinceMs} untilMs={oldestMs.value} />
      {historyStatus.value?.gaps.map(({ since, until }) => (
        <Band key={since} name="no-history" range={range} sinceMs={Date.parse(since)} untilMs={Date.parse(until)} />
      ))}
      {fromMs !== undefined && (
        <Band name="compared" range={range} sinceMs={fromMs} untilMs={(anchorMs && hoverMs) ?? shownMs} />
      )}
      {activity && <Bars activity={activity} range={range} width={width} />}
      <Ticks range={range} width={width} />
      <input
        type="range"
        aria-label="Moment"
        aria-valuetext={atMs.value === undefined ? 'now' : momentText(shownMs, nowMs.value)}
        min={range.sinceMs}
        max={range.untilMs}
        step={spanMs / 900}
        value={shownMs}
        onInput={({ currentTarget }) => anchorMs === undefined && moveTo(Number(currentTarget.value))}
        onPointerDown={beginComparison}
        onPointerMove={(event) => setHoverMs(timeAt(event))}
        onPointerLeave={() => setHoverMs(undefined)}
        onPointerUp={endComparison}
      />
      <div class="cursor" style={{ left: percentOf(range, shownMs) }} />
      {hoverMs !== undefined && (
        <div class="track-tip" style={{ left: percentOf(range, hoverMs) }}>
          <b>{momentText(hoverMs, nowMs.value)}</b>
          {hovered && hovered.changes > 0 ? ` · ${countText(hovered.changes, 'change')}` : ''}
          {hovered && hovered.rollouts > 0 ? ` · ▲ ${countText(hovered.rollouts, 'rollout')}` : ''}
          {hovered && hovered.failures > 0 ? ` · ✕ ${countText(hovered.failures, 'failure')}` : ''}
        </div>
      )}
    </div>
  );
}
