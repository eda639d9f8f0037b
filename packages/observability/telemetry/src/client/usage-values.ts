import type { UsageValues } from '../usage.ts';

export const knownOf = (values: UsageValues): number[] => values.filter((value) => value !== null);

export function meanOf(values: UsageValues): number | undefined {
  const known = knownOf(values);
  return known.length > 0 ? known.reduce((sum, value) => sum + value, 0) / known.length : undefined;
}

export function peakOf(values: UsageValues): number | undefined {
  const known = knownOf(values);
  return known.length > 0 ? known.reduce((most, value) => Math.max(most, value)) : undefined;
}

const bars = '▁▂▃▄▅▆▇█';

/**
 * At most `width` bars, each for the highest of its values, on a scale from zero. A dot is unknown. `leastTop`: the scale reaches at
 * least this value, so that the noise of an idle pod stays flat.
 */
export function sparkline(values: UsageValues, width: number, leastTop: number): string {
  const count = Math.min(width, values.length);
  const top = Math.max(leastTop, peakOf(values) ?? 0);
  const edge = (bar: number): number => Math.floor((bar * values.length) / count);
  return Array.from({ length: count }, (_, bar) => {
    const value = peakOf(values.slice(edge(bar), edge(bar + 1)));
    return value === undefined ? '·' : bars[Math.round((value / top) * (bars.length - 1))];
  }).join('');
}
