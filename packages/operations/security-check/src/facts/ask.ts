import { fromUtf8, utf8 } from '@trireme/base';
import { type HttpTransport, readBody } from '@trireme/ports';
import { timeoutMs } from './time-limit.ts';

export interface Answer {
  readonly status: number;
  readonly headers: Readonly<Record<string, string>>;
  readonly text: string;
}

/** Undefined if no answer comes. */
export async function ask(
  transport: HttpTransport,
  method: 'GET' | 'POST',
  path: string,
  headers: Readonly<Record<string, string>> = {},
  body?: object,
): Promise<Answer | undefined> {
  try {
    const response = await transport.request({
      method,
      path,
      headers: { ...headers, ...(body ? { 'content-type': 'application/json' } : {}) },
      ...(body ? { body: utf8(JSON.stringify(body)) } : {}),
      signal: AbortSignal.timeout(timeoutMs),
    });
    const bytes = await readBody(response.body, 64 * 1024 * 1024);
    return { status: response.status, headers: response.headers, text: fromUtf8(bytes ?? utf8('')) };
  } catch {
    return undefined;
  }
}
