import { goQuote } from '@trireme/api-machinery';
import { dialErrors, getOwn, isJsonObject, messageOf } from '@trireme/base';

/** Error codes of Node's sockets and TLS, and the words that Kubernetes' users know and search for. */
const goWords: Readonly<Record<string, string>> = {
  ...dialErrors,
  DEPTH_ZERO_SELF_SIGNED_CERT: unknownAuthority(),
  SELF_SIGNED_CERT_IN_CHAIN: unknownAuthority(),
  UNABLE_TO_GET_ISSUER_CERT: unknownAuthority(),
  UNABLE_TO_GET_ISSUER_CERT_LOCALLY: unknownAuthority(),
  UNABLE_TO_VERIFY_LEAF_SIGNATURE: unknownAuthority(),
  CERT_HAS_EXPIRED: 'tls: failed to verify certificate: x509: certificate has expired or is not yet valid',
  CERT_NOT_YET_VALID: 'tls: failed to verify certificate: x509: certificate has expired or is not yet valid',
};

function unknownAuthority(): string {
  return 'tls: failed to verify certificate: x509: certificate signed by unknown authority';
}

interface SocketError {
  readonly code?: unknown;
  readonly address?: unknown;
  readonly port?: unknown;
  readonly host?: unknown;
  readonly hostname?: unknown;
}

/** The reason why a request got no answer, in upstream's words if there are any. */
export function explainFailure(error: unknown): string {
  const source = error instanceof Error && error.cause instanceof Error ? error.cause : error;
  const { code, address, port, host, hostname } = source as SocketError;
  if (code === 'ERR_TLS_CERT_ALTNAME_INVALID') {
    return `tls: failed to verify certificate: x509: certificate is not valid for ${host}`;
  }
  if (code === 'ENOTFOUND') return `dial tcp: lookup ${hostname}: no such host`;
  const words = typeof code === 'string' ? getOwn(goWords, code) : undefined;
  if (!words) return messageOf(source);
  return address === undefined ? words : `dial tcp ${address}:${port}: ${words}`;
}

/** For status codes that need no details. */
const statusWords: Readonly<Record<number, string>> = {
  400: 'the server rejected our request for an unknown reason',
  401: 'the server has asked for the client to provide credentials',
  404: 'the server could not find the requested resource',
  405: 'the server does not allow this method on the requested resource',
  409: 'the server reported a conflict',
  422: 'the server rejected our request due to an error in our request',
  429: 'the server has received too many requests and has asked us to try again later',
  503: 'the server is currently unable to handle the request',
  504: 'the server was unable to return a response in the time allotted, but may still be processing the request',
};

/** The longest part of a body that becomes part of an error. */
const shownLength = 2048;

/** The message for an answer with an error status. A Status object in the body has its own. */
export function explainStatus(status: number, body: string): string {
  const text = body.slice(0, shownLength).trim() || 'unknown';
  const known = statusMessage(body) ?? statusWords[status];
  if (known) return known;
  if (status >= 500) return `an error on the server (${goQuote(text)}) has prevented the request from succeeding`;
  if (status === 403 || status === 406 || status === 415) return text;
  return `the server responded with the status code ${status} but did not return more information`;
}

function statusMessage(body: string): string | undefined {
  if (!body.startsWith('{')) return undefined;
  try {
    const parsed: unknown = JSON.parse(body);
    if (isJsonObject(parsed) && parsed.kind === 'Status' && typeof parsed.message === 'string') return parsed.message;
  } catch {
    // Not JSON, so the text itself is the explanation.
  }
  return undefined;
}
