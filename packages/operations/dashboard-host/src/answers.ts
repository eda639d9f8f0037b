import { StatusError } from '@trireme/api-machinery';
import { emptyBytes, fromUtf8, isJsonObject, type JsonObject, messageOf, utf8 } from '@trireme/base';
import { type Headers, type HttpRequest, type HttpResponse, readBody } from '@trireme/ports';

/** Makes an answer data: a browser does not run it, and does not give it to another site. */
export const dataHeaders: Headers = {
  'content-security-policy': "sandbox; default-src 'none'; frame-ancestors 'none'",
  'x-content-type-options': 'nosniff',
  'cross-origin-resource-policy': 'same-origin',
  'referrer-policy': 'same-origin',
  'cache-control': 'no-store',
};

export function json(value: unknown, status = 200, headers: Headers = {}): HttpResponse {
  const body = utf8(JSON.stringify(value));
  return { status, headers: { ...dataHeaders, 'content-type': 'application/json', ...headers }, body };
}

/** For a person who reads the answer in the browser's window. */
export function text(status: number, message: string): HttpResponse {
  const headers = { ...dataHeaders, 'content-type': 'text/plain; charset=utf-8' };
  return { status, headers, body: utf8(`${message}\n`) };
}

export function redirect(location: string, headers: Headers = {}): HttpResponse {
  return { status: 303, headers: { ...dataHeaders, location, ...headers }, body: emptyBytes };
}

/** A Status, so that the app reads errors of the host like those of the API. */
export function failure(code: number, message: string): HttpResponse {
  return json({ apiVersion: 'v1', kind: 'Status', metadata: {}, status: 'Failure', code, message }, code);
}

export function failureOf(error: unknown): HttpResponse {
  if (error instanceof StatusError && error.status.code) return json(error.status, error.status.code);
  const cause = error instanceof Error ? error.cause : undefined;
  return failure((cause instanceof StatusError && cause.status.code) || 502, messageOf(error));
}

const maxBodyBytes = 32 * 1024;

/** A text field of a small JSON body. Undefined if the body is something else. */
export async function readField(request: HttpRequest, name: string): Promise<string | undefined> {
  const value = (await readObject(request))?.[name];
  return typeof value === 'string' && value.trim() !== '' ? value.trim() : undefined;
}

/** Undefined unless the body is a small JSON object. */
export async function readObject({ body }: HttpRequest): Promise<JsonObject | undefined> {
  const source = fromUtf8((await readBody(body, maxBodyBytes)) ?? emptyBytes);
  try {
    const value: unknown = JSON.parse(source);
    return isJsonObject(value) ? value : undefined;
  } catch {
    return undefined;
  }
}
