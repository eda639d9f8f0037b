import type { UsageSeries } from '@trireme/telemetry';
import { bytesText, coresText } from '../model/format.ts';
import { latestOf, linePath, type Measure, shareOf } from '../model/usage.ts';
import { Unknown } from './text.tsx';

const [width, height] = [56, 14];

/** Recent use, drawn against the limit if a container has one. */
export function Sparkline({
  series,
  measure,
}: {
  readonly series: UsageSeries | undefined;
  readonly measure: Measure;
}) {
  const latest = latestOf(series?.[measure]);
  if (!series || latest === undefined) return <Unknown />;
  const text = measure === 'cpu' ? coresText : bytesText;
  const limit = series.limits[measure];
  const share = shareOf(series, measure) ?? 0;
  const values = series[measure];
  const top = limit ?? 1.5 * Math.max(...values.map((value) => value ?? 0));
  const path = linePath(values, top, width, height);
  const area = path.replace(/M([\d.]+)[^M]*/g, (run, x) => `${run}V${height}H${x}Z`);
  return (
    <span
      class={`spark ${share >= 0.9 ? 'waiting' : ''}`}
      title={limit ? `${Math.round(share * 100)}% of ${text(limit)}` : 'No limit'}
    >
      <svg width={width} height={height} aria-hidden="true">
        {limit && <rect width={width} height={height} rx="2" />}
        <path class="area" d={area} />
        <path d={path} />
      </svg>
      {text(latest)}
    </span>
  );
}
