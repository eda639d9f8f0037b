import { getOwn } from '@trireme/base';

/** The parts of a request and of its rule that variables stand for. */
export interface RequestVariables {
  readonly method: string;
  readonly scheme: string;
  readonly port: number;
  /** As the client sent it, perhaps with a port. */
  readonly authority: string;
  readonly host: string;
  /** The path without dot segments, and the query. Each character is a byte. */
  readonly target: string;
  readonly address: string;
  readonly ofRule: RuleVariables | undefined;
  /** By its name in lower case. */
  header(name: string): string | undefined;
  /** The groups of the rule's regular expression. */
  groups(): readonly string[];
}

const ruleVariables = ['namespace', 'ingress_name', 'service_name', 'service_port'] as const;
export type RuleVariables = Readonly<Record<(typeof ruleVariables)[number], string>>;

const escapeByte = (byte: string): string => `%${byte.charCodeAt(0).toString(16).toUpperCase().padStart(2, '0')}`;
const queryOf = ({ target }: RequestVariables): string => /\?(.*)/.exec(target)?.[1] ?? '';

/** The names are those of nginx and ingress-nginx. */
const variables: Readonly<Record<string, (request: RequestVariables) => string>> = {
  scheme: ({ scheme }) => scheme,
  pass_access_scheme: ({ scheme }) => scheme,
  host: ({ host }) => host,
  server_name: ({ host }) => host,
  server_port: ({ port }) => String(port),
  http_host: ({ authority }) => authority,
  best_http_host: ({ authority }) => authority,
  request_method: ({ method }) => method,
  request_uri: ({ target }) => target,
  escaped_request_uri: ({ target }) => target.replaceAll(/[^\w.~-]/g, escapeByte),
  uri: ({ target }) => target.replace(/\?.*/, ''),
  args: queryOf,
  query_string: queryOf,
  is_args: (request) => (queryOf(request) === '' ? '' : '?'),
  remote_addr: ({ address }) => address,
  proxy_add_x_forwarded_for: ({ address }) => address,
  ...Object.fromEntries(ruleVariables.map((name) => [name, ({ ofRule }: RequestVariables) => ofRule?.[name] ?? ''])),
};

const variable = /\$(?:\{\w*\}|\d|\w*)/g;
const nameOf = (found: string): string => found.replaceAll(/[${}]/g, '');
const groupOrHeader = /^([1-9]|http_[a-z\d_]+)$/;
/** Each variable can be as long as the head of a request. */
const maxVariables = 32;

/** The characters that a group or a header must not bring into a path, and into a query, where they would add parameters. */
const unsafeInPath = /[^\w\-.~!$&'()*+,;=:@/%]/g;
const unsafeInQuery = /[^\w\-.~!$'()*,:@/%]/g;

/** Replaces `$name`, `${name}`, `$http_HEADER` and the groups `$1` to `$9`, in a URL or a path, or in the value of a header. */
export function withVariables(text: string, request: RequestVariables, use: 'url' | 'header' = 'url'): string {
  let groups: readonly string[] | undefined;
  let count = 0;
  const expanded = text.replaceAll(variable, (found, at: number) => {
    if (++count > maxVariables) return found;
    const name = nameOf(found);
    const known = getOwn(variables, name);
    if (known || !groupOrHeader.test(name)) return known?.(request) ?? found;
    const isGroup = name.length === 1;
    if (isGroup) groups ??= request.groups();
    const value = (isGroup ? groups?.[Number(name) - 1] : request.header(name.slice(5).replaceAll('_', '-'))) ?? '';
    return use === 'header' ? value : inUrl(value, text.slice(0, at));
  });
  // Browsers would read the first segment of a client's path as a host.
  return use === 'url' && !text.startsWith('//') ? expanded.replace(/^\/[/\\]+/, '/') : expanded;
}

function inUrl(value: string, before: string): string {
  const escaped = value.replaceAll(before.includes('?') ? unsafeInQuery : unsafeInPath, escapeByte);
  // Without a slash, the value would continue the name of the host.
  const followsHost = /^[^/?]*\/\/[^/?]*[\w}\]]$/.test(before) && !/\$\{?\d/.test(before);
  return followsHost && !escaped.startsWith('/') ? `/${escaped}` : escaped;
}

/** The first variable in the text that `withVariables` does not replace. */
export function unknownVariable(text: string): string | undefined {
  return text
    .match(variable)
    ?.find(
      (found, at) => at >= maxVariables || !(getOwn(variables, nameOf(found)) || groupOrHeader.test(nameOf(found))),
    );
}
