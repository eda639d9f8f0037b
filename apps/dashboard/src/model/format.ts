export const minuteMs = 60_000;
export const hourMs = 60 * minuteMs;
export const dayMs = 24 * hourMs;

/** In the units of manifests: '128Mi', '1.5Gi'. */
export function bytesText(bytes: number): string {
  const power = Math.min(4, Math.max(0, Math.floor(Math.log2(Math.max(1, bytes)) / 10)));
  const value = bytes / 1024 ** power;
  return `${Number(value.toFixed(value < 10 ? 1 : 0))}${['B', 'Ki', 'Mi', 'Gi', 'Ti'][power]}`;
}

export const coresText = (cores: number): string =>
  cores < 1 ? `${Number((cores * 1000).toFixed(cores < 0.001 ? 1 : 0))}m` : `${Number(cores.toFixed(2))}`;

export const countText = (count: number, one: string, many = `${one}s`): string =>
  `${count.toLocaleString('en')} ${count === 1 ? one : many}`;

/** A duration in one unit: '40s', '5m', '3h', '12d'. */
export function spanText(ms: number): string {
  if (ms < minuteMs) return `${Math.max(0, Math.floor(ms / 1000))}s`;
  if (ms < hourMs) return `${Math.floor(ms / minuteMs)}m`;
  return ms < 2 * dayMs ? `${Math.floor(ms / hourMs)}h` : `${Math.floor(ms / dayMs)}d`;
}

const two = (value: number): string => String(value).padStart(2, '0');

/** In the browser's time zone: '14:02:11'. */
export function clockText(ms: number): string {
  const date = new Date(ms);
  return `${two(date.getHours())}:${two(date.getMinutes())}:${two(date.getSeconds())}`;
}

export function dateText(ms: number): string {
  const date = new Date(ms);
  return `${date.getFullYear()}-${two(date.getMonth() + 1)}-${two(date.getDate())}`;
}

export const dayText = (ms: number): string =>
  new Date(ms).toLocaleDateString('en', { month: 'short', day: 'numeric' });

/** Has the date unless it is today. `parseMoment` reads it. */
export const momentText = (ms: number, nowMs: number): string =>
  dateText(ms) === dateText(nowMs) ? clockText(ms) : `${dateText(ms)} ${clockText(ms)}`;

/** Replaces control characters and those that reverse text by visible signs, so that text cannot hide or fake other text. */
export const visibleText = (text: string): string =>
  text.replace(/[^\P{Cc}\n\t]|[\u202a-\u202e\u2066-\u2069]/gu, (character) => {
    const code = character.charCodeAt(0);
    return code < 32 ? String.fromCharCode(0x2400 + code) : '\ufffd';
  });

/** As one word for a shell. */
export const quoted = (word: string): string =>
  /^[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`;
