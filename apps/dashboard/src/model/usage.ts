import type { UsageSeries, UsageValues } from '@trireme/telemetry';

export type Measure = 'cpu' | 'memory';

/** The newest known value, if it is in one of the last two steps. The last step can still be empty. */
export const latestOf = (values: UsageValues | undefined): number | undefined =>
  values?.at(-1) ?? values?.at(-2) ?? undefined;

/** The share of the limit that is in use. Undefined without a limit or a value. */
export function shareOf(series: UsageSeries | undefined, measure: Measure): number | undefined {
  const [latest, limit] = [latestOf(series?.[measure]), series?.limits[measure]];
  return latest !== undefined && limit ? latest / limit : undefined;
}

/** The SVG path of a line. Unknown values leave a gap; they are never drawn as zero. */
export function linePath(values: UsageValues, top: number, width: number, height: number): string {
  const stepX = width / Math.max(1, values.length - 1);
  return values
    .map((value, at) => {
      if (value === null) return '';
      const point = `${(at * stepX).toFixed(1)} ${(height * (1 - Math.min(1, value / (top || 1)))).toFixed(1)}`;
      return (values[at - 1] ?? null) === null ? `M${point}h0` : `L${point}`;
    })
    .join('');
}
