import type { RoundTrip } from '@trireme/adapter-system';
import { messageOf } from '@trireme/base';
import { requestText } from '@trireme/client';
import type { HttpTransport } from '@trireme/ports';

export const answerTimeoutMs = 2000;
/** For answers that decide the verdict. It is longer than an election, and than the pauses of a busy machine. */
export const patientTimeoutMs = 5000;

const accepted = { accept: 'application/json, */*' };

export type Answer =
  | (RoundTrip & { readonly text: string; readonly date: string | undefined; readonly problem?: undefined })
  | { readonly problem: string; readonly status?: number };

/** Sends a GET, and measures its round trip. A failure is a value, so that it can be shown. */
export async function measure(transport: HttpTransport, path: string, timeoutMs = answerTimeoutMs): Promise<Answer> {
  const signal = AbortSignal.timeout(timeoutMs);
  try {
    const sentMs = Date.now();
    const { status, headers, text } = await requestText(transport, { path, headers: accepted, signal });
    const receivedMs = Date.now();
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
