import type { RoundTrip } from '@trireme/adapter-system';
import { fromUtf8, messageOf } from '@trireme/base';
import { type HttpTransport, readBody } from '@trireme/ports';

export const answerTimeoutMs = 2000;
/** For answers that decide the verdict. It is longer than an election, and than the pauses of a busy machine. */
export const patientTimeoutMs = 5000;

const limitBytes = 256 * 1024 * 1024;

export type Answer =
  | (RoundTrip & { readonly text: string; readonly date: string | undefined; readonly problem?: undefined })
  | { readonly problem: string; readonly status?: number };

/** Sends a GET. A failure is a value, so that it can be shown. */
export async function ask(transport: HttpTransport, path: string, timeoutMs = answerTimeoutMs): Promise<Answer> {
  const signal = AbortSignal.timeout(timeoutMs);
  try {
    const sentMs = Date.now();
    const request = { method: 'GET', path, headers: { accept: 'application/json, */*' }, signal };
    const { status, headers, body } = await transport.request(request);
    const receivedMs = Date.now();
    const bytes = await readBody(body, limitBytes);
    if (!bytes) return { problem: 'the answer is too large' };
    const text = fromUtf8(bytes);
    if (status === 200) return { text, date: headers.date, sentMs, receivedMs };
    const message = jsonOf<{ message?: string }>({ text })?.message ?? text;
    return { problem: `status ${status}: ${message.trim().split('\n')[0]?.slice(0, 200)}`, status };
  } catch (error) {
    return { problem: signal.aborted ? `no answer within ${timeoutMs / 1000}s` : messageOf(error) };
  }
}

export function jsonOf<T>(answer: Answer | { readonly text: string }): T | undefined {
  try {
    return 'text' in answer ? (JSON.parse(answer.text) as T) : undefined;
  } catch {
    return undefined;
  }
}
