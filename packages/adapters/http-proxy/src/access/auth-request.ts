import { type ForwardAuth, type RequestVariables, withVariables } from '@trireme/http-routing';
import { type Fields, fieldOf } from '@trireme/http1';
import { withHyphens } from '../forwarded-fields.ts';

/** A request without a body to the server of a forward authentication. */
export interface AuthRequest {
  readonly method: string;
  readonly target: string;
  readonly authority: string;
  /** Without `host`. */
  readonly fields: Fields;
  readonly usesTls: boolean;
  readonly signal: AbortSignal;
}

export interface AuthAnswer {
  readonly status: number;
  readonly fields: Fields;
}

/** Servers trust these headers to describe the original request, so those of the client are dropped. */
const described =
  /^(host|content-length|x-(forwarded|original)-.*|x-auth-request-redirect|x-sent-from|x-real-ip|x-scheme)$/;

/** `fields` are those for the endpoint. The server gets the headers that ingress-nginx sends. */
export function authRequest(
  auth: ForwardAuth,
  original: RequestVariables,
  fields: Fields,
  signal: AbortSignal,
): AuthRequest {
  const { method, server, usesTls } = auth;
  const port = server.type === 'outside' && server.port !== (usesTls ? 443 : 80) ? `:${server.port}` : '';
  const own: Fields = [
    ['x-original-url', `${original.scheme}://${original.authority}${original.target}`],
    ['x-original-uri', original.target],
    ['x-original-method', original.method],
    ['x-sent-from', 'nginx-ingress-controller'],
    ['x-real-ip', original.address],
    ['x-scheme', original.scheme],
    ['x-forwarded-for', original.address],
    ['x-forwarded-host', original.authority],
    ['x-auth-request-redirect', withVariables(auth.requestRedirect, original)],
    ...(/^P/.test(method) ? [['content-length', '0'] as const] : []),
  ];
  // Credentials are the client's to send, even if the answer replaces them.
  const copied = auth.copiedHeaders.filter((name) => name !== 'authorization' && name !== 'cookie').map(withHyphens);
  const passed = fields.filter(([name]) => !described.test(withHyphens(name)) && !copied.includes(withHyphens(name)));
  const target = withVariables(auth.target, original);
  return {
    method,
    target,
    authority: `${server.host ?? original.host}${port}`,
    fields: [...own, ...passed],
    usesTls,
    signal,
  };
}

/** The values of the headers that the endpoint gets from the answer. */
export function copiedValues({ copiedHeaders }: ForwardAuth, { fields }: AuthAnswer) {
  return copiedHeaders.flatMap((name) => {
    const value = fieldOf(fields, name);
    return value ? [{ name, value }] : [];
  });
}
