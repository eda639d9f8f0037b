import { InvalidArgumentError, Option } from 'commander';
import { duration, recordSize } from './numbers.ts';

/** `--history-max-age`, for every command that runs members. */
export function historyMaxAge(): Option {
  return new Option(
    '--history-max-age <duration>',
    'how long a member keeps the changes of objects (default: 7d)',
  ).argParser((text) => {
    const [, days] = /^(\d{1,4}(?:\.\d+)?)d$/.exec(text) ?? [];
    const ms = days ? Number(days) * 86_400_000 : duration(text);
    if (ms === 0 || (ms >= 600_000 && ms < 10_000 * 86_400_000)) return Math.round(ms);
    throw new InvalidArgumentError('Give at least 10m, like 12h or 30d, or 0.');
  });
}

/** `--history-max-size`, for every command that runs members. */
export function historyMaxSize(): Option {
  const help = 'the disk space of a member for the changes of objects; 0: remove them and record none (default: 512Mi)';
  return new Option('--history-max-size <size>', help).argParser(recordSize);
}
