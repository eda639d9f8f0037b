import { messageOf, minuteMs } from '@trireme/base';
import type { Clock, Logger } from '@trireme/ports';

const quietMs = 5 * minuteMs;
const mostKept = 1000;

/**
 * Logs a warning with the same error and fields once in five minutes, because retries would fill the log while a server is down.
 * Durations may differ. The field `repeats` of the next line counts the dropped ones.
 */
export function withoutRepeats(logger: Logger, clock: Pick<Clock, 'monotonic'>): Logger {
  const seen = new Map<string, { readonly atMs: number; repeats: number }>();
  return {
    log(level, message, fields) {
      if (level !== 'warn' || fields?.error === undefined) return logger.log(level, message, fields);
      const values = Object.entries(fields).flatMap(([name, value]) => (name.endsWith('Ms') ? [] : messageOf(value)));
      const key = [message, ...values].join('\n');
      const last = seen.get(key);
      if (last && clock.monotonic() - last.atMs < quietMs) {
        last.repeats++;
        return;
      }
      if (seen.size >= mostKept) seen.clear();
      seen.set(key, { atMs: clock.monotonic(), repeats: 0 });
      logger.log(level, message, { ...fields, repeats: last?.repeats || undefined });
    },
    with: (fields) => withoutRepeats(logger.with(fields), clock),
  };
}
