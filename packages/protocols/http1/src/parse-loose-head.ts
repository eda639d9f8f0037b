import { isToken, MalformedHead } from './characters.ts';
import { parseResponseHead, type ResponseHead } from './parse-head.ts';

/** A server that works behind Go's client or behind nginx must work here too. The two forgive different faults. */
const repairs = { go: repairAsGo, nginx: repairAsNginx } as const;

/**
 * As `parseResponseHead`, but accepts the faults that another program accepts. The result has only valid headers. Its connection
 * must end after a faulty answer, because the server may see the end of that answer elsewhere.
 */
export function parseLooseHead(text: string, method: string, like: keyof typeof repairs): ResponseHead {
  try {
    return parseResponseHead(text, method);
  } catch (error) {
    const [first = '', ...lines] = text.split('\r\n');
    const [, version, status] = /^HTTP\/(\d\.\d) +(\d{3})(?!\d)/.exec(first) ?? [];
    if (!(error instanceof MalformedHead) || status === undefined) throw error;
    const statusLine = `HTTP/${version === '1.0' ? '1.0' : '1.1'} ${status}`;
    return { ...parseResponseHead([statusLine, ...repairs[like](lines)].join('\r\n'), method), keepsAlive: false };
  }
}

const nameOf = (line: string): string => line.slice(0, Math.max(0, line.indexOf(':'))).toLowerCase();

/** Joins continued lines, skips names with spaces, and lets Transfer-Encoding win over Content-Length. */
function repairAsGo(lines: readonly string[]): readonly string[] {
  const joined =
    lines.length > 0
      ? lines
          .join('\n')
          .replaceAll(/\n[ \t]/g, ' ')
          .split('\n')
      : [];
  const hasCoding = joined.some((line) => nameOf(line) === 'transfer-encoding');
  const isSkipped = (name: string): boolean =>
    name.indexOf(' ') > 0 ? isToken(name.replaceAll(' ', '')) : hasCoding && name === 'content-length';
  return joined.filter((line) => !isSkipped(nameOf(line)));
}

/** Skips a word without a colon and a name that is no token, such as 'X-Time(ms)'. Control characters in values become spaces. */
function repairAsNginx(lines: readonly string[]): readonly string[] {
  return lines.flatMap((line) => {
    const [name = ''] = line.split(':', 1);
    if (!/^[!-~\x80-\xff]+$/.test(name)) return [line];
    // nginx refuses NUL and a single CR.
    return name !== line && isToken(name) ? [line.replaceAll(/[^\0\t\r -~\x80-\xff]/g, ' ')] : [];
  });
}
