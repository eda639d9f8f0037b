import { parseMoment } from '@trireme/history-client/parse-moment';
import { ChevronLeft, ChevronRight, GitCompareArrows } from 'lucide';
import { useRef, useState } from 'preact/hooks';
import { dateText, dayMs, momentText, spanText } from '../model/format.ts';
import { spans } from '../model/time-scale.ts';
import { IconButton } from '../parts/icon.tsx';
import { nowMs, serverNowMs } from '../state/cluster.ts';
import { isLost, lostMs } from '../state/connection.ts';
import { atMs, go, toView } from '../state/location.ts';
import { showToast } from '../state/overlays.ts';
import { chosenSpanMs, spanMs, stepInTime, timeRange } from '../state/time-range.ts';
import { useKeys } from '../state/use-keys.ts';
import { TimeTrack } from './time-track.tsx';

function MomentInput() {
  const ref = useRef<HTMLInputElement>(null);
  const [typed, setTyped] = useState<string>();
  useKeys({ t: () => ref.current?.focus() });
  // The clock stops with the connection.
  const heardMs = lostMs.value && lostMs.value + serverNowMs() - Date.now();
  const text = typed ?? momentText(atMs.value ?? heardMs ?? nowMs.value, nowMs.value);
  const onKeyDown = ({ key }: KeyboardEvent): void => {
    if (key === 'Enter') {
      const input = ref.current?.value.trim() ?? '';
      const ms = /^(live)?$/i.test(input) ? nowMs.value : parseMoment(input, nowMs.value);
      if (ms === undefined) {
        showToast({ text: `"${input}" is not a time. Type 14:02, 90m or 2026-03-01 14:02.`, isFailure: true });
        return;
      }
      go({ atMs: ms < nowMs.value ? ms : undefined });
    }
    if (key === 'Enter' || key === 'Escape') ref.current?.blur();
  };
  return (
    <input
      ref={ref}
      class={`moment ${dateText(timeRange.value.sinceMs) !== dateText(nowMs.value) ? 'long' : ''}`}
      aria-label="Go to a time"
      title="Type a time: 14:02, 90m or 2026-03-01 14:02"
      value={text}
      onFocus={({ currentTarget }) => {
        setTyped(text);
        currentTarget.select();
      }}
      onInput={({ currentTarget }) => setTyped(currentTarget.value)}
      onBlur={() => setTyped(undefined)}
      onKeyDown={onKeyDown}
    />
  );
}

export function TimeBar() {
  const isPast = atMs.value !== undefined;
  const toPresent = (): void => go({ atMs: undefined });
  useKeys({ '[': () => stepInTime('back'), ']': () => stepInTime('forward'), '.': toPresent });
  return (
    <section class="time-bar" aria-label="Time">
      <div class="steps">
        <IconButton of={ChevronLeft} label="Step back one change" onClick={() => stepInTime('back')} />
        <IconButton
          of={ChevronRight}
          label="Step forward one change"
          isDisabled={!isPast}
          onClick={() => stepInTime('forward')}
        />
      </div>
      <select
        class="quiet"
        aria-label="Length of the time bar"
        value={spanMs.value}
        onChange={({ currentTarget }) => {
          chosenSpanMs.value = Number(currentTarget.value);
        }}
      >
        {spans.map((span) => (
          <option key={span} value={span}>
            {span === dayMs ? '24h' : spanText(span)}
          </option>
        ))}
      </select>
      <TimeTrack />
      <MomentInput />
      <span class="wide-only">
        <IconButton
          of={GitCompareArrows}
          label="Compare this moment with now"
          isDisabled={!isPast}
          onClick={() => go({ ...toView('compare'), fromMs: atMs.value, atMs: undefined })}
        />
      </span>
      {isPast ? (
        <button type="button" class="button past live" onClick={toPresent}>
          Go live
        </button>
      ) : (
        <span class="live is-live">{isLost.value ? 'Stale' : 'Live'}</span>
      )}
    </section>
  );
}
