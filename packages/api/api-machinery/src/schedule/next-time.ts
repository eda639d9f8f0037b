import { hourMs, minuteMs } from '@trireme/base';
import type { Schedule } from './parse-schedule.ts';
import { utcOffsetMs } from './time-zone.ts';

const searchMs = 5 * 366 * 24 * hourMs;

/**
 * The first time of the schedule after `afterMs`. Undefined if there is none in five years, as for February 30. A local
 * time that does not exist when clocks go forward has no job. A local time that occurs twice has two jobs.
 */
export function nextScheduleTime(schedule: Schedule, afterMs: number, timeZone: string): number | undefined {
  if (schedule.type === 'interval') return Math.floor(afterMs / 1000) * 1000 + schedule.ms;
  let timeMs = Math.floor(afterMs / minuteMs) * minuteMs + minuteMs;
  while (timeMs - afterMs < searchMs) {
    const local = new Date(timeMs + utcOffsetMs(timeMs, timeZone));
    const [hour, minute] = [local.getUTCHours(), local.getUTCMinutes()];
    if (!isDay(schedule, local)) {
      // Stays before midnight, whose distance differs when the clocks change.
      timeMs += Math.max(23 - hour, 1) * hourMs - minute * minuteMs;
    } else if (!schedule.hours.has(hour)) timeMs += hourMs - minute * minuteMs;
    else if (!schedule.minutes.has(minute)) timeMs += minuteMs;
    else return timeMs;
  }
  return undefined;
}

function isDay(schedule: Extract<Schedule, { type: 'times' }>, local: Date): boolean {
  if (!schedule.months.has(local.getUTCMonth() + 1)) return false;
  const inMonth = schedule.daysOfMonth.has(local.getUTCDate());
  const inWeek = schedule.daysOfWeek.has(local.getUTCDay());
  return schedule.anyDayOfMonth || schedule.anyDayOfWeek ? inMonth && inWeek : inMonth || inWeek;
}
