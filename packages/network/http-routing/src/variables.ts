/** The parts of a request that variables stand for. */
export interface RequestVariables {
  readonly method: string;
  readonly scheme: string;
  /** As the client sent it, perhaps with a port. */
  readonly authority: string;
  readonly host: string;
  /** The path without dot segments, and the query. Each character is a byte. */
  readonly target: string;
  readonly address: string;
}

const escaped = (text: string): string =>
  text.replaceAll(/[^\w.~-]/g, (byte) => `%${byte.charCodeAt(0).toString(16).toUpperCase().padStart(2, '0')}`);

/** The names are those of nginx and ingress-nginx. */
const variables = new Map<string, (request: RequestVariables) => string>([
  ['scheme', ({ scheme }) => scheme],
  ['pass_access_scheme', ({ scheme }) => scheme],
  ['host', ({ host }) => host],
  ['server_name', ({ host }) => host],
  ['http_host', ({ authority }) => authority],
  ['best_http_host', ({ authority }) => authority],
  ['request_method', ({ method }) => method],
  ['request_uri', ({ target }) => target],
  ['escaped_request_uri', ({ target }) => escaped(target)],
  ['remote_addr', ({ address }) => address],
]);

const variable = /\$(?:\{(\w*)\}|(\w*))/g;

/** Replaces `$name` and `${name}`. */
export function withVariables(text: string, request: RequestVariables): string {
  return text.replaceAll(
    variable,
    (all, braced?: string, plain?: string) => variables.get(braced ?? plain ?? '')?.(request) ?? all,
  );
}

/** The first variable in the text that `withVariables` does not replace. */
export function unknownVariable(text: string): string | undefined {
  return [...text.matchAll(variable)].find(([, braced, plain]) => !variables.has(braced ?? plain ?? ''))?.[0];
}
