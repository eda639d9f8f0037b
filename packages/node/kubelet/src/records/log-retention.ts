export interface RetainedLog {
  readonly namespace: string;
  /** The time of its last line. */
  readonly lastMs: number;
  /** Its share of the limit. */
  readonly costBytes: number;
}

/**
 * The logs to remove so that the others fit. Logs older than `oldestMs` go first. Then the namespace that takes the most loses its
 * oldest log, so a pod that writes much does not push out the logs of other teams.
 */
export function surplusLogs<T extends RetainedLog>(
  logs: readonly T[],
  maxBytes: number,
  oldestMs: number,
): readonly T[] {
  const surplus = logs.filter(({ lastMs }) => lastMs < oldestMs);
  const recent = logs.filter(({ lastMs }) => lastMs >= oldestMs);
  const sizeOf = (some: readonly T[]): number => some.reduce((sum, { costBytes }) => sum + costBytes, 0);
  let excessBytes = sizeOf(recent) - maxBytes;
  if (excessBytes <= 0) return surplus;
  const newestFirst = recent.sort((a, b) => b.lastMs - a.lastMs);
  const namespaces = [...Map.groupBy(newestFirst, ({ namespace }) => namespace).values()].map((own) => ({
    own,
    bytes: sizeOf(own),
  }));
  while (excessBytes > 0) {
    // Of equal namespaces, the one with the oldest log.
    const largest = namespaces.reduce((a, b) => (b.bytes >= a.bytes ? b : a));
    const oldest = largest.own.pop() as T;
    largest.bytes -= oldest.costBytes;
    excessBytes -= oldest.costBytes;
    surplus.push(oldest);
  }
  return surplus;
}
