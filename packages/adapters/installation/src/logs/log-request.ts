import { getOwn, hasCode, messageOf, utf8 } from '@trireme/base';
import type { HttpRequest, HttpResponse } from '@trireme/ports';
import type { LogSource } from './log-source.ts';
import { type LogRange, mostLines, openLog } from './open-log.ts';

/** POST of PART below it streams a log of a member. It is no GET, so that audit policies that skip reads record it. */
export const memberLogsPath = '/trireme/v1/logs/';

/** GET of /componentLogs/PART at a kubelet streams a log of its node. */
export const nodeLogsRoot = 'componentLogs';

const headers = { 'content-type': 'text/plain; charset=utf-8', 'x-content-type-options': 'nosniff' };

export function logQuery({ tail, follow }: LogRange): string {
  return `?tail=${tail}&follow=${follow}`;
}

/** Streams the log that the rest of the path names, until the client leaves or `ending` aborts. The caller has authorized the request. */
export async function answerLogRequest(
  sources: Readonly<Record<string, LogSource>>,
  prefix: string,
  { path, signal }: Pick<HttpRequest, 'path' | 'signal'>,
  ending: AbortSignal,
): Promise<HttpResponse> {
  const refuse = (status: number, text: string): HttpResponse => ({ status, headers, body: utf8(`${text}\n`) });
  const [part = '', search] = path.slice(prefix.length).split('?');
  const source = getOwn(sources, part);
  if (!source) return refuse(400, `there is no such part. Parts: ${Object.keys(sources).join(', ')}`);
  const query = new URLSearchParams(search);
  const tail = query.get('tail') ?? '200';
  if (!/^\d+$/.test(tail) || Number(tail) > mostLines) return refuse(400, `tail must be from 0 to ${mostLines}`);
  if (ending.aborted) return refuse(503, 'the process is ending');
  const left = new AbortController();
  signal?.addEventListener('abort', () => left.abort());
  if (signal?.aborted) left.abort();
  const range = { tail: Number(tail), follow: query.get('follow') === 'true' };
  try {
    return {
      status: 200,
      headers,
      body: await openLog(source, { ...range, signal: AbortSignal.any([left.signal, ending]) }),
    };
  } catch (error) {
    if (hasCode(error, 'no-log')) return refuse(409, messageOf(error));
    throw error;
  }
}
