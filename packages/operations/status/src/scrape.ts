export interface Sample {
  readonly labels: Readonly<Record<string, string | undefined>>;
  readonly value: number;
}

/** An answer of /metrics. */
export interface Scrape {
  all(name: string): readonly Sample[];
  /** The first series of the name, times `factor`. */
  value(name: string, factor?: number): number | undefined;
}

/** Reads Prometheus' text format, as our programs write it. A value that is no number counts as missing, since it would pass every limit. */
export function parseScrape(text: string): Scrape {
  const all = (name: string): readonly Sample[] =>
    [...text.matchAll(new RegExp(`^${name}(?:\\{(.*)\\})? (\\S+)`, 'gm'))]
      .map(([, labels = '', value]) => ({
        labels: Object.fromEntries(
          [...labels.matchAll(/(\w+)=("(?:[^"\\]|\\.)*")/g)].map(([, label, quoted = '']) => [
            label,
            JSON.parse(quoted),
          ]),
        ),
        value: Number(value),
      }))
      .filter(({ value }) => !Number.isNaN(value));
  return { all, value: (name, factor = 1) => all(name).map(({ value }) => value * factor)[0] };
}
