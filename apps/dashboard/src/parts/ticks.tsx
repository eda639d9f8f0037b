import { clockText, dayText, minuteMs } from '../model/format.ts';
import { percentOf, shareOfRange, type TimeRange, ticksOf } from '../model/time-scale.ts';

/** The labels of a time axis. */
export function Ticks({ range, width }: { readonly range: TimeRange; readonly width: number }) {
  const offsetMs = -new Date(range.untilMs).getTimezoneOffset() * minuteMs;
  const fits = (ms: number): boolean => Math.abs(shareOfRange(range, ms) - 0.5) * width < width / 2 - 18;
  return (
    <div class="ticks" aria-hidden="true">
      {ticksOf(range, width / 80, offsetMs)
        .filter(fits)
        .map((ms) => (
          <span key={ms} style={{ left: percentOf(range, ms) }}>
            {clockText(ms) === '00:00:00' ? dayText(ms) : clockText(ms).slice(0, 5)}
          </span>
        ))}
    </div>
  );
}
