import { type ForwardAuth, type RequestVariables, withVariables } from '@trireme/http-routing';
import { type Fields, fieldOf } from '@trireme/http1';
import type { Login } from '../action.ts';
import { changeRequestFields, withHyphens } from '../forwarded-fields.ts';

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
  /** Resolves at the end of the answer, with undefined if the body is incomplete or too large. */
  readonly body?: Promise<Buffer | undefined>;
}

/** Servers trust these headers to describe the original request, so those of the client are dropped. */
const described =
  /^(host|content-length|x-(forwarded|original)-.*|x-auth-request-redirect|x-sent-from|x-real-ip|x-scheme)$/;

/** `fields` are those for the endpoint. The server gets the headers that ingress-nginx or Traefik sends. */
export function authRequest(
  auth: ForwardAuth,
  { variables: original, target: filtered = original.target }: Login,
  fields: Fields,
  signal: AbortSignal,
): AuthRequest {
  const { method, server, usesTls, traefik } = auth;
  const port = server.type === 'outside' && server.port !== (usesTls ? 443 : 80) ? `:${server.port}` : '';
  const own = traefik ? fieldsOfTraefik(original.method, filtered, fields) : fieldsOfNginx(auth, original);
  // Credentials are the client's to send, even if the answer replaces them.
  const copied = auth.copiedHeaders.filter((name) => name !== 'authorization' && name !== 'cookie').map(withHyphens);
  const passed = fields.filter(([name]) => !described.test(withHyphens(name)) && !copied.includes(withHyphens(name)));
  const sent = passed.filter(([name]) => traefik?.sentHeaders?.includes(name) ?? true);
  const set = auth.extraHeaders?.map(({ name, value }) => ({ name, value: withVariables(value, original, 'header') }));
  const target = traefik ? auth.target : withVariables(auth.target, original);
  return {
    method,
    target,
    authority: `${server.host ?? original.host}${port}`,
    fields: changeRequestFields([...own, ...sent], { set }),
    usesTls,
    signal,
  };
}

function fieldsOfNginx(auth: ForwardAuth, original: RequestVariables): Fields {
  return [
    ['x-original-url', `${original.scheme}://${original.authority}${original.target}`],
    ['x-original-uri', original.target],
    ['x-original-method', original.method],
    ['x-sent-from', 'nginx-ingress-controller'],
    ['x-real-ip', original.address],
    ['x-scheme', original.scheme],
    ['x-forwarded-for', original.address],
    ['x-forwarded-host', original.authority],
    ['x-auth-request-redirect', withVariables(auth.requestRedirect, original)],
    ...(/^P/.test(auth.method) ? [['content-length', '0'] as const] : []),
  ];
}

function fieldsOfTraefik(method: string, target: string, fields: Fields): Fields {
  // The data path or a filter has set these, never the client.
  const own = fields.filter(([name]) => /^x-(forwarded-(for|host|port|proto)|real-ip)$/.test(name));
  return [['x-forwarded-method', method], ['x-forwarded-uri', target], ...own];
}

/** The values of the headers that the endpoint gets from the answer. */
export function copiedValues({ copiedHeaders }: ForwardAuth, { fields }: AuthAnswer) {
  return copiedHeaders.flatMap((name) => {
    const value = fieldOf(fields, name);
    return value ? [{ name, value }] : [];
  });
}
