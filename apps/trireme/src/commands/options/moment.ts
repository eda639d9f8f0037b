import { parseMoment } from '@trireme/history-client/parse-moment';
import { InvalidArgumentError } from 'commander';

/** Parses a past moment in the local time zone. Returns milliseconds since the epoch. */
export function moment(text: string): number {
  const nowMs = Date.now();
  const ms = parseMoment(text, nowMs);
  if (ms === undefined)
    throw new InvalidArgumentError('Give a time like 03:12, 10m, 2d, "yesterday 14:00" or 2026-03-01T14:00:00Z.');
  if (ms > nowMs + 60_000) throw new InvalidArgumentError('That is in the future.');
  return ms;
}
