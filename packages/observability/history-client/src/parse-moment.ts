import { dayMs, parseDurationMs } from '@trireme/base';

const clock = /^(\d{1,2})(?::(\d\d)(?::(\d\d)(\.\d+)?)?)? ?(am|pm)?$/;
const weekdays = ['sunday', 'monday', 'tuesday', 'wednesday', 'thursday', 'friday', 'saturday'];

/**
 * Reads a moment as people type it, in the local time zone. Returns milliseconds since the epoch, or undefined.
 *
 * | text | moment |
 * |---|---|
 * | `10m`, `1h30m`, `2d`, `10 minutes ago`, `now` | that long before `nowMs` |
 * | `03:12`, `03:12:45`, `3pm` | the last time that clocks showed it |
 * | `yesterday 14:00`, `today`, `friday 9:30`, `2026-03-01 14:00` | that day; without a time, its start |
 * | `2026-03-01T14:00:00Z`, `2026-03-01T14:00:00+01:00` | RFC 3339 |
 */
export function parseMoment(typed: string, nowMs: number): number | undefined {
  const text = typed.trim().toLowerCase().replaceAll(/\s+/g, ' ');
  if (text === 'now') return nowMs;
  const agoMs = ageOf(text);
  if (agoMs !== undefined) return agoMs < nowMs ? Math.round(nowMs - agoMs) : undefined;
  const daysAgo = (days: number): Date => {
    const now = new Date(nowMs);
    return new Date(now.getFullYear(), now.getMonth(), now.getDate() - days);
  };
  /** The newer of two days may not have reached the time yet. */
  const latest = (days: number, step: number, time: string): number | undefined => {
    const ms = atClock(daysAgo(days), time);
    return ms !== undefined && ms > nowMs ? atClock(daysAgo(days + step), time) : ms;
  };
  if (/^\d{4}-/.test(text)) return dateOf(text);
  const [, word, time = '0:00'] = /^([a-z]{3,})(?: (?:at )?(.+))?$/.exec(text) ?? [];
  if (word === undefined) return latest(0, 1, text);
  if (word === 'today' || word === 'yesterday') return atClock(daysAgo(word === 'today' ? 0 : 1), time);
  const weekday = weekdays.findIndex((name) => name.startsWith(word));
  return weekday < 0 ? undefined : latest((new Date(nowMs).getDay() - weekday + 7) % 7, 7, time);
}

function ageOf(text: string): number | undefined {
  const short = text
    .replace(/^-| ago$/g, '')
    .replaceAll(/(?<=\d) ?(sec(?:ond)?|min(?:ute)?|h(?:ou)?r|day|week)s?/g, (_all, unit: string) => unit.charAt(0))
    .replaceAll(' ', '');
  const [, weeks, days, rest] = /^(?:(\d+)w)?(?:(\d+(?:\.\d+)?)d)?(\d.*[a-z])?$/.exec(short) ?? [];
  const restMs = rest === undefined ? 0 : parseDurationMs(rest);
  if (restMs === undefined || (weeks ?? days ?? rest) === undefined) return undefined;
  return (Number(weeks ?? 0) * 7 + Number(days ?? 0)) * dayMs + restMs;
}

function dateOf(text: string): number | undefined {
  const [, year, month, day, time = '0:00', zone] =
    /^(\d{4})-(\d\d)-(\d\d)(?:[t ](.+?) ?(z|utc|[+-]\d\d:?\d\d)?)?$/.exec(text) ?? [];
  const date = new Date(Number(year), Number(month) - 1, Number(day));
  const parts = clockOf(time);
  if (!parts || date.getDate() !== Number(day) || date.getMonth() !== Number(month) - 1) return undefined;
  if (zone === undefined) return date.setHours(...parts);
  const offsetMinutes = /\d/.test(zone) ? Number(zone.slice(1, 3)) * 60 + Number(zone.slice(-2)) : 0;
  const utcMs = Date.UTC(Number(year), Number(month) - 1, Number(day), ...parts);
  return utcMs + (zone.startsWith('-') ? 1 : -1) * offsetMinutes * 60_000;
}

function atClock(day: Date, time: string): number | undefined {
  const parts = clockOf(time);
  return parts && day.setHours(...parts);
}

function clockOf(time: string): [hours: number, minutes: number, seconds: number, ms: number] | undefined {
  const [, hours, minutes, seconds = 0, fraction = '', half] = clock.exec(time) ?? [];
  // A bare number could be an hour or an age.
  if ((minutes ?? half) === undefined) return undefined;
  if (Number(hours) > (half ? 12 : 23) || Number(minutes) > 59 || Number(seconds) > 59) return undefined;
  const hour = half ? (Number(hours) % 12) + (half === 'pm' ? 12 : 0) : Number(hours);
  return [hour, Number(minutes ?? 0), Number(seconds), Number(fraction.slice(1, 4).padEnd(3, '0'))];
}
