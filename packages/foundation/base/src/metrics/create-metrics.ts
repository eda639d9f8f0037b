import { invariant } from '../invariant.ts';
import { TupleMap } from '../tuple-map.ts';
import { BucketSeries, type Histogram } from './histogram.ts';
import { type Counter, type Gauge, NumberSeries } from './number-series.ts';

/** All series of one name. */
export interface Family<Series> {
  /** The series with these label values, in the order of the labels. The first call creates it. */
  of(...labelValues: readonly string[]): Series;
  /** Ends a series whose subject is gone. */
  remove(...labelValues: readonly string[]): void;
}

/** A number with its labels, and the time of its measurement if that is not the time of the call. */
export type Reading = readonly [value: number, labels?: Readonly<Record<string, string>>, measuredAtMs?: number];

export interface Metrics {
  counter(name: string, help: string, labels?: readonly string[]): Family<Counter>;
  gauge(name: string, help: string, labels?: readonly string[]): Family<Gauge>;
  histogram(
    name: string,
    help: string,
    options: { readonly buckets: readonly number[]; readonly labels?: readonly string[] },
  ): Family<Histogram>;
  /** For numbers that are stored elsewhere. Each call of `text` calls `read`. */
  reading(name: string, help: string, type: 'counter' | 'gauge', read: () => number | Iterable<Reading>): void;
  /** All families, sorted by name, in Prometheus' text format 0.0.4. */
  text(): string;
}

export function createMetrics(): Metrics {
  const families = new Map<string, () => string>();
  const add = (name: string, help: string, type: string, render: () => string): void => {
    invariant(!families.has(name), `the metric ${name} is registered twice`);
    families.set(name, () => {
      const lines = render();
      return lines === '' ? '' : `# HELP ${name} ${escapeHelp(help)}\n# TYPE ${name} ${type}\n${lines}`;
    });
  };
  const numbers = (name: string, help: string, type: string, labels: readonly string[]): Family<NumberSeries> => {
    const series = createFamily(labels, () => new NumberSeries());
    add(name, help, type, () => series.render((texts, { value }) => line(name, texts, value)));
    return series;
  };
  return {
    counter: (name, help, labels = []) => numbers(name, help, 'counter', labels),
    gauge: (name, help, labels = []) => numbers(name, help, 'gauge', labels),
    histogram(name, help, { buckets, labels = [] }) {
      const series = createFamily(labels, () => new BucketSeries(buckets));
      add(name, help, 'histogram', () =>
        series.render((texts, found) =>
          [
            ...found.buckets().map(([bound, count]) => line(`${name}_bucket`, [...texts, `le="${bound}"`], count)),
            line(`${name}_sum`, texts, found.sum),
            line(`${name}_count`, texts, found.count),
          ].join(''),
        ),
      );
      return series;
    },
    reading(name, help, type, read) {
      add(name, help, type, () => {
        const found = read();
        const all: Iterable<Reading> = typeof found === 'number' ? [[found]] : found;
        return [...all]
          .map(([value, labels = {}, atMs]) => line(name, Object.entries(labels).map(labelText), value, atMs))
          .join('');
      });
    },
    text: () => [...families].sort(([a], [b]) => (a < b ? -1 : 1)).reduce((text, [, render]) => text + render(), ''),
  };
}

interface RenderedFamily<Series> extends Family<Series> {
  render(lines: (labels: readonly string[], series: Series) => string): string;
}

function createFamily<Series extends object>(names: readonly string[], create: () => Series): RenderedFamily<Series> {
  const all = new Map<string, { readonly labels: readonly string[]; readonly series: Series }>();
  const make = (key: string, values: readonly string[]): Series => {
    invariant(values.length === names.length, `a series needs a value for each of its labels: ${names.join()}`);
    const made = { labels: names.map((name, at) => labelText([name, values[at] ?? ''])), series: create() };
    all.set(key, made);
    return made.series;
  };
  // A family without labels has one series. It exists from the start, so that it is reported as 0.
  if (names.length === 0) make('', []);
  const keyOf = (values: readonly string[]): string =>
    values.length === 1 ? (values[0] ?? '') : values.join('\u0000');
  const find = (values: readonly string[]): Series => all.get(keyOf(values))?.series ?? make(keyOf(values), values);
  let found = new TupleMap(find);
  return {
    of: (...values) => found.at(values),
    remove(...values) {
      if (all.delete(keyOf(values))) found = new TupleMap(find);
    },
    render: (lines) => [...all.values()].map(({ labels, series }) => lines(labels, series)).join(''),
  };
}

function line(name: string, labels: readonly string[], value: number, atMs?: number): string {
  const time = atMs === undefined ? '' : ` ${atMs}`;
  return `${name}${labels.length === 0 ? '' : `{${labels.join()}}`} ${numberText(value)}${time}\n`;
}

function numberText(value: number): string {
  if (Number.isFinite(value)) return String(value);
  return Number.isNaN(value) ? 'NaN' : value > 0 ? '+Inf' : '-Inf';
}

function labelText([name, value]: readonly [string, string]): string {
  return `${name}="${escapeHelp(value).replaceAll('"', '\\"')}"`;
}

function escapeHelp(text: string): string {
  return text.replaceAll('\\', '\\\\').replaceAll('\n', '\\n');
}
