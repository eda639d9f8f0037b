import { fromBase64, fromUtf8, isJsonObject, toBase64Url, utf8 } from '@trireme/base';
import { goQuote } from '../errors/go-quote.ts';
import { statusErrors } from '../errors/status-errors.ts';

/** The position at which the next page of a list starts. */
export interface ContinuePoint {
  /** The revision of the first page; -1 for a list that continues inconsistently at the newest revision. */
  readonly revision: number;
  /** The first key of the next page, relative to the prefix of the list. */
  readonly startKey: string;
}

const version = 'meta.k8s.io/v1';

/** The token for `metadata.continue`, in upstream's format. */
export function encodeContinue({ revision, startKey }: ContinuePoint): string {
  const text = JSON.stringify({ v: version, rv: revision, start: startKey });
  return toBase64Url(utf8(text));
}

function parseToken(token: string): unknown {
  const standard = token.replaceAll('-', '+').replaceAll('_', '/');
  const bytes = fromBase64(standard.padEnd(Math.ceil(standard.length / 4) * 4, '='));
  if (!bytes) throw statusErrors.badRequest('continue key is not valid: illegal base64 data');
  try {
    return JSON.parse(fromUtf8(bytes));
  } catch {
    throw statusErrors.badRequest('continue key is not valid: it holds no JSON');
  }
}

/** Throws a StatusError 400 if the token is invalid. */
export function decodeContinue(token: string): ContinuePoint {
  const parsed = parseToken(token);
  const { v, rv, start } = isJsonObject(parsed) ? parsed : {};
  if (v !== version) {
    throw statusErrors.badRequest(
      `continue key is not valid: server does not recognize this encoded version ${goQuote(String(v ?? ''))}`,
    );
  }
  if (typeof rv !== 'number' || !Number.isSafeInteger(rv) || rv === 0 || rv < -1) {
    throw statusErrors.badRequest(
      `continue key is not valid: incorrect encoded start resourceVersion (version ${version})`,
    );
  }
  if (typeof start !== 'string' || start === '') {
    throw statusErrors.badRequest(`continue key is not valid: encoded start key empty (version ${version})`);
  }
  // Clients can change a token, so its key must not leave the prefix of the list.
  if (start.split('/').some((part) => part === '..' || part === '.')) {
    throw statusErrors.badRequest(`continue key is not valid: ${start}`);
  }
  return { revision: rv, startKey: start };
}
