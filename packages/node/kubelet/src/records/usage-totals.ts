/** The usage of a container, pod or node over some time, in whole numbers. `null` is unknown. Nodes store it as JSON. */
export type Reading = readonly [
  samples: number,
  microCores: number | null,
  peakMicroCores: number | null,
  memoryKib: number | null,
  peakMemoryKib: number | null,
  receivedBytesPerSecond: number | null,
  sentBytesPerSecond: number | null,
  diskKib: number | null,
  restarts: number,
];

/** How each field of a reading combines with others. */
const kinds = ['sum', 'mean', 'peak', 'mean', 'peak', 'mean', 'mean', 'peak', 'sum'] as const;

/** Combines the readings of each of some steps. */
export class UsageTotals {
  readonly #values: Float64Array;
  /** The number of samples behind each value. */
  readonly #weights: Uint32Array;

  constructor(steps: number) {
    this.#values = new Float64Array(steps * kinds.length);
    this.#weights = new Uint32Array(steps * kinds.length);
  }

  add(step: number, reading: Reading): void {
    const [samples] = reading;
    for (let field = 0, at = step * kinds.length; field < kinds.length; field++, at++) {
      const value = reading[field];
      if (typeof value !== 'number') continue;
      const [kind, before] = [kinds[field], this.#values[at] as number];
      this.#values[at] = kind === 'peak' ? Math.max(before, value) : before + value * (kind === 'mean' ? samples : 1);
      this.#weights[at] = (this.#weights[at] as number) + samples;
    }
  }

  /** Undefined for a step without readings. */
  at(step: number): Reading | undefined {
    const first = step * kinds.length;
    if (!this.#weights[first]) return undefined;
    const values = kinds.map((kind, field) => {
      const [value = 0, weight] = [this.#values[first + field], this.#weights[first + field]];
      return weight ? Math.round(kind === 'mean' ? value / weight : value) : null;
    });
    return values as unknown as Reading;
  }
}
