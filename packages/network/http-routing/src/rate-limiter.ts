import type { RateLimits } from './access-policy.ts';

/** Counts the requests of clients. A key names a client and the limits that apply to it. */
export interface RateLimiter {
  /** False if the request exceeds a limit. Otherwise `leave` must be called when the request is over. */
  enter(key: string, limits: RateLimits, nowMs: number): boolean;
  leave(key: string): void;
}

interface Usage {
  /** For each rate, the time at which the client has used none of its burst. */
  readonly restedAtMs: readonly number[];
}

/** Remembers the rates of between `maxClients` and twice as many of the most recent clients. */
export function createRateLimiter(maxClients = 50_000): RateLimiter {
  let recent = new Map<string, Usage>();
  let older = new Map<string, Usage>();
  const open = new Map<string, number>();
  const remember = (key: string, usage: Usage): void => {
    if (recent.size >= maxClients) [older, recent] = [recent, new Map()];
    recent.set(key, usage);
  };
  return {
    enter(key, { rates, maxOpenRequests = Number.POSITIVE_INFINITY }, nowMs) {
      const usage = recent.get(key) ?? older.get(key) ?? { restedAtMs: [] };
      const startMs = (at: number): number => Math.max(nowMs, usage.restedAtMs[at] ?? nowMs);
      const openRequests = open.get(key) ?? 0;
      const isTooFast = rates.some(({ perSecond, burst }, at) => startMs(at) - nowMs > (burst * 1000) / perSecond);
      if (isTooFast || openRequests >= maxOpenRequests) {
        remember(key, usage);
        return false;
      }
      remember(key, { restedAtMs: rates.map(({ perSecond }, at) => startMs(at) + 1000 / perSecond) });
      open.set(key, openRequests + 1);
      return true;
    },
    leave(key) {
      const left = (open.get(key) ?? 0) - 1;
      if (left > 0) open.set(key, left);
      else open.delete(key);
    },
  };
}
