/** Counts values by their size. */
export interface Histogram {
  /** `times`: how often the value counts. Default 1. */
  observe(value: number, times?: number): void;
  readonly count: number;
  readonly sum: number;
}

export class BucketSeries implements Histogram {
  readonly #upperBounds: readonly number[];
  readonly #counts: number[];
  count = 0;
  sum = 0;

  /** `upperBounds` must be in ascending order. */
  constructor(upperBounds: readonly number[]) {
    this.#upperBounds = upperBounds;
    this.#counts = upperBounds.map(() => 0);
  }

  observe(value: number, times = 1): void {
    this.count += times;
    this.sum += value * times;
    const bounds = this.#upperBounds;
    let at = 0;
    while (at < bounds.length && !(value <= (bounds[at] as number))) at++;
    if (at < bounds.length) this.#counts[at] = (this.#counts[at] ?? 0) + times;
  }

  /** Each bucket counts all values up to its bound. */
  buckets(): readonly (readonly [upperBound: string, count: number])[] {
    let total = 0;
    const found = this.#upperBounds.map((bound, at): [string, number] => {
      total += this.#counts[at] ?? 0;
      return [String(bound), total];
    });
    return [...found, ['+Inf', this.count]];
  }
}

/** Returns `count` bounds. The first is `first`, and each is `factor` times the previous one. */
export function exponentialBuckets(first: number, factor: number, count: number): readonly number[] {
  return Array.from({ length: count }, (_, power) => first * factor ** power);
}
