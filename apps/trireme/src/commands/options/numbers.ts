import { quantityAsNumber, tryParseQuantity } from '@trireme/api-machinery';
import { parseDurationMs } from '@trireme/base';
import { InvalidArgumentError } from 'commander';

/** Accepts a whole number in decimal digits, and not '', '0x2', '1e3' or ' 2'. */
export function integerIn(least: number, most: number): (text: string) => number {
  return (text) => {
    const value = Number(text);
    if (/^\d+$/.test(text) && value >= least && value <= most) return value;
    throw new InvalidArgumentError(`Give a whole number from ${least} to ${most}.`);
  };
}

/** The longest delay of Node's timers. A longer one would fire at once. */
const longestTimerMs = 2 ** 31 - 1;

/** Parses '90s', '5m', '1h30m' or plain seconds. Returns milliseconds. */
export function duration(text: string): number {
  const ms = parseDurationMs(/^\d+(\.\d+)?$/.test(text) ? `${text}s` : text);
  if (ms !== undefined && ms >= 0 && Number.isFinite(ms)) return ms;
  throw new InvalidArgumentError('Give a duration like 90s, 5m or 1h.');
}

/** Parses a timeout. Returns milliseconds. */
export function timeout(text: string): number {
  const ms = duration(text);
  if (ms <= longestTimerMs) return ms;
  throw new InvalidArgumentError('Give at most 576h (24 days).');
}

/** Parses the disk space for records, such as '500Mi'. Returns bytes. */
export function recordSize(text: string): number {
  const quantity = tryParseQuantity(text);
  const bytes = quantity ? quantityAsNumber(quantity) : -1;
  if (bytes === 0 || (bytes >= 2 ** 20 && bytes <= 2 ** 50)) return Math.round(bytes);
  throw new InvalidArgumentError('Give a size of at least 1Mi, like 500Mi or 2Gi, or 0.');
}
