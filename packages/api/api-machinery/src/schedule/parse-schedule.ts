import { getOwn, parseDurationMs } from '@trireme/base';
import { goQuote } from '../errors/go-quote.ts';
import { isTimeZone } from './time-zone.ts';

/** When a CronJob starts jobs. */
export type Schedule =
  | { readonly type: 'interval'; readonly ms: number }
  /**
   * The minutes, hours and days at which jobs start. If both kinds of days are restricted, either of them is enough.
   */
  | {
      readonly type: 'times';
      readonly minutes: ReadonlySet<number>;
      readonly hours: ReadonlySet<number>;
      readonly daysOfMonth: ReadonlySet<number>;
      readonly months: ReadonlySet<number>;
      readonly daysOfWeek: ReadonlySet<number>;
      readonly anyDayOfMonth: boolean;
      readonly anyDayOfWeek: boolean;
    };

interface Bounds {
  readonly min: number;
  readonly max: number;
  /** Names of values, from `min` on. */
  readonly names?: readonly string[];
}

const fields = {
  minutes: { min: 0, max: 59 },
  hours: { min: 0, max: 23 },
  daysOfMonth: { min: 1, max: 31 },
  months: {
    min: 1,
    max: 12,
    names: ['jan', 'feb', 'mar', 'apr', 'may', 'jun', 'jul', 'aug', 'sep', 'oct', 'nov', 'dec'],
  },
  daysOfWeek: { min: 0, max: 6, names: ['sun', 'mon', 'tue', 'wed', 'thu', 'fri', 'sat'] },
} satisfies Readonly<Record<string, Bounds>>;

const descriptors: Readonly<Record<string, string>> = {
  '@yearly': '0 0 1 1 *',
  '@annually': '0 0 1 1 *',
  '@monthly': '0 0 1 * *',
  '@weekly': '0 0 * * 0',
  '@daily': '0 0 * * *',
  '@midnight': '0 0 * * *',
  '@hourly': '0 * * * *',
};

class ScheduleError extends Error {}

function parseNumber(text: string): number {
  if (!/^[+-]?\d+$/.test(text)) {
    throw new ScheduleError(`failed to parse int from ${text}: strconv.Atoi: parsing ${goQuote(text)}: invalid syntax`);
  }
  const number = Number(text);
  if (number < 0) throw new ScheduleError(`negative number (${number}) not allowed: ${text}`);
  return number;
}

function parseValue(text: string, { min, names = [] }: Bounds): number {
  const named = names.indexOf(text.toLowerCase());
  return named < 0 ? parseNumber(text) : min + named;
}

const isStar = (text: string): boolean => text === '*' || text === '?';

/** Parses '*', '5' or '1-5', each with an optional step: '1-5/2'. */
function parseRange(text: string, bounds: Bounds): readonly number[] {
  const [range = '', stepText, ...slashes] = text.split('/');
  const [low = '', high, ...hyphens] = range.split('-');
  const start = isStar(low) ? bounds.min : parseValue(low, bounds);
  if (!isStar(low) && hyphens.length > 0) throw new ScheduleError(`too many hyphens: ${text}`);
  let end = start;
  if (isStar(low)) end = bounds.max;
  else if (high !== undefined) end = parseValue(high, bounds);
  if (slashes.length > 0) throw new ScheduleError(`too many slashes: ${text}`);
  const step = stepText === undefined ? 1 : parseNumber(stepText);
  // '5/15' starts at 5 and has no end.
  if (stepText !== undefined && high === undefined) end = bounds.max;
  if (start < bounds.min) {
    throw new ScheduleError(`beginning of range (${start}) below minimum (${bounds.min}): ${text}`);
  }
  if (end > bounds.max) throw new ScheduleError(`end of range (${end}) above maximum (${bounds.max}): ${text}`);
  if (start > end) throw new ScheduleError(`beginning of range (${start}) beyond end of range (${end}): ${text}`);
  if (step === 0) throw new ScheduleError(`step of range should be a positive number: ${text}`);
  return Array.from({ length: Math.floor((end - start) / step) + 1 }, (_, i) => start + i * step);
}

function parseField(text: string, bounds: Bounds): ReadonlySet<number> {
  const ranges = text.split(',').filter((range) => range !== '');
  return new Set(ranges.flatMap((range) => parseRange(range, bounds)));
}

/** Go's message for a text that is not a duration. */
function durationProblem(text: string): string {
  for (const [, unit = ''] of text.replace(/^[+-]/, '').matchAll(/(?:\d+\.?\d*|\.\d+)([^\d.]*)/gy)) {
    if (unit === '') return `missing unit in duration ${goQuote(text)}`;
    if (parseDurationMs(`1${unit}`) === undefined) return `unknown unit ${goQuote(unit)} in duration ${goQuote(text)}`;
  }
  return `invalid duration ${goQuote(text)}`;
}

function parse(text: string): Schedule {
  const every = '@every ';
  if (text.startsWith(every)) {
    const duration = text.slice(every.length);
    const ms = parseDurationMs(duration);
    if (ms === undefined)
      throw new ScheduleError(`failed to parse duration ${text}: time: ${durationProblem(duration)}`);
    // In whole seconds, at least one.
    return { type: 'interval', ms: Math.max(Math.trunc(ms / 1000), 1) * 1000 };
  }
  if (text === '') throw new ScheduleError('empty spec string');
  if (text.startsWith('@') && !getOwn(descriptors, text)) throw new ScheduleError(`unrecognized descriptor: ${text}`);
  const parts = (getOwn(descriptors, text) ?? text).split(/\s+/).filter((part) => part !== '');
  if (parts.length !== 5) {
    throw new ScheduleError(`expected exactly 5 fields, found ${parts.length}: [${parts.join(' ')}]`);
  }
  const [minutes = '', hours = '', daysOfMonth = '', months = '', daysOfWeek = ''] = parts;
  /** A star with a step restricts the days. */
  const hasStar = (field: string): boolean => field.split(',').some((range) => isStar(range.replace(/\/0*1$/, '')));
  return {
    type: 'times',
    minutes: parseField(minutes, fields.minutes),
    hours: parseField(hours, fields.hours),
    daysOfMonth: parseField(daysOfMonth, fields.daysOfMonth),
    months: parseField(months, fields.months),
    daysOfWeek: parseField(daysOfWeek, fields.daysOfWeek),
    anyDayOfMonth: hasStar(daysOfMonth),
    anyDayOfWeek: hasStar(daysOfWeek),
  };
}

/** Parses the schedule of a CronJob. Errors have upstream's texts. */
export function parseSchedule(text: string): Schedule | { readonly error: string } {
  const [prefix, zone] = /^(?:CRON_)?TZ=(\S*) /.exec(text) ?? [];
  if (zone !== undefined && zone !== '' && !isTimeZone(zone)) {
    return { error: `provided bad location ${zone}: unknown time zone ${zone}` };
  }
  try {
    return parse(prefix === undefined ? text : text.slice(prefix.length).trim());
  } catch (error) {
    if (error instanceof ScheduleError) return { error: error.message };
    throw error;
  }
}
