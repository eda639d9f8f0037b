/** When a request was sent and its answer arrived, on this machine's clock. */
export interface RoundTrip {
  readonly sentMs: number;
  readonly receivedMs: number;
}

/**
 * Another clock minus this one, from a time that it showed during a request. The result is the smallest difference that explains
 * the reading, so a slow answer never looks like a wrong clock.
 */
export function clockOffset(shownMs: number, { sentMs, receivedMs }: RoundTrip, resolutionMs = 0): number {
  return Math.max(0, shownMs - receivedMs) + Math.min(0, shownMs + resolutionMs - sentMs);
}

/** As `clockOffset`, from the header Date. It has whole seconds, and servers cache it for up to a second. */
export function clockOffsetOfDate(date: string | undefined, trip: RoundTrip): number | undefined {
  const shownMs = Date.parse(date ?? '');
  return Number.isNaN(shownMs) ? undefined : clockOffset(shownMs, trip, 2000);
}
