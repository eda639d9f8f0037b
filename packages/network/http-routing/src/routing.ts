import type { AccessPolicy, RateLimits } from './access-policy.ts';
import type { ServicePort } from './service-port.ts';
import type { RuleVariables } from './variables.ts';

/**
 * Decides how a node's HTTP data path answers requests. Plain data, so it can be sent to another thread. Ingresses and Gateways
 * are each translated to a routing of their own, and `mergeRoutings` combines them. The endpoints of Services change far more
 * often, so they are not part of it: see `HttpBackend`.
 */
export interface HttpRouting {
  /** At most one for each `listenerName`. */
  readonly listeners: readonly HttpListener[];
  /** CIDRs of pods and Services. Network policies do not filter a node, so no server of type 'outside' may be there. */
  readonly clusterRanges?: readonly string[] | undefined;
  /** CIDRs of proxies in front, whose headers tell the address and the scheme of a client. */
  readonly trustedRanges?: readonly string[] | undefined;
}

export interface HttpListener {
  readonly port: number;
  /** The Gateway whose own Service has the port. Absent: the shared Service, `httpService`, has it. */
  readonly gatewayUid?: string | undefined;
  /** The port of the node's address. Default: `nodePortOf`. */
  readonly nodePort?: number | undefined;
  /** Chosen by the server name of the TLS handshake; the most specific host wins. Absent: the port speaks HTTP without TLS. */
  readonly certificates?: readonly ServerCertificate[] | undefined;
  /**
   * The most specific host that matches a request decides alone: if none of its rules match, the answer is 404, and less specific
   * hosts are not tried. Of two equal hosts, the first counts.
   */
  readonly hosts: readonly VirtualHost[];
  /** On a port with TLS. They compete with `hosts` for the server name of a handshake, and lose against an equal host. */
  readonly tlsStreams?: readonly TlsStream[] | undefined;
  /** The port passes on all that arrives, and has no hosts. */
  readonly stream?: { readonly protocol: 'TCP' | 'UDP'; readonly destinations: readonly Destination[] } | undefined;
  /** Answered before any rule, so that no login and no redirect is in their way. */
  readonly challenges?: AcmeChallenges | undefined;
}

export interface AcmeChallenges {
  readonly hosts: readonly string[];
  /** Of the key of the cluster's ACME account. */
  readonly thumbprint: string;
}

/** TLS connections whose content is not read. A connection is closed unless it gets a destination with a backend. */
export interface TlsStream {
  readonly host: HostPattern;
  /** Otherwise the endpoint does the handshake. */
  readonly endsTls: boolean;
  readonly destinations: readonly Destination[];
}

export interface ServerCertificate {
  readonly host: HostPattern;
  /** In PEM, followed by intermediate certificates. Undefined: the data path signs a certificate of its own. */
  readonly pair: { readonly certificate: string; readonly key: string } | undefined;
}

/** Names are in lower case. */
export type HostPattern =
  | { readonly type: 'any' }
  | { readonly type: 'exact'; readonly name: string }
  /** Names that end in '.' and `domain`, with one more label (as in an Ingress) or with any number (as in a Gateway). */
  | { readonly type: 'wildcard'; readonly domain: string; readonly labels: 'one' | 'many' };

export interface VirtualHost {
  readonly host: HostPattern;
  /** Names a listener of a Gateway. A request gets 421 if the server name of its handshake belongs to another one. */
  readonly section?: string | undefined;
  /** In order of precedence: the first rule that matches decides. */
  readonly rules: readonly HttpRule[];
}

export interface HttpRule {
  /** The object that has the rule, for logs: 'Ingress default/web'. */
  readonly source: string;
  /** All given conditions must hold. */
  readonly match: HttpMatch;
  /** Applied in order. A redirect answers the request. */
  readonly filters?: readonly HttpFilter[] | undefined;
  /** Chosen at random by weight. Empty, or with no weight above 0: the answer is 500. */
  readonly destinations: readonly Destination[];
  readonly timeouts?: HttpTimeouts | undefined;
  /** Redirects and answers to preflight requests need only the client certificate. */
  readonly access?: AccessPolicy | undefined;
  readonly rateLimits?: RateLimits | undefined;
  /** A larger body gets 413. */
  readonly maxBodyBytes?: number | undefined;
  readonly variables?: RuleVariables | undefined;
  readonly affinity?: CookieAffinity | undefined;
  /** Lets a request choose between the first destination and the second, the canary, whatever their weights. A canary without endpoints gets no requests. */
  readonly canary?: CanaryChoice | undefined;
  /**
   * The rule stands for protection that the data path cannot provide. It also takes the requests whose path an endpoint might
   * read as one that it matches, such as '/admin%2Fusers'.
   */
  readonly isRefusal?: boolean | undefined;
}

/** A cookie keeps a client at its destination and its endpoint. */
export interface CookieAffinity {
  readonly name: string;
  readonly path: string;
  /** 'Max-Age=3600' */
  readonly attributes: readonly string[];
  /** Otherwise the cookie is marked as secure only for clients that use TLS. */
  readonly isAlwaysSecure: boolean;
}

/** The header and the cookie choose by the values 'always' and 'never'. */
export interface CanaryChoice {
  /** In lower case. */
  readonly header: string | undefined;
  /** Replaces 'always' and 'never' of the header. */
  readonly headerValue: string | undefined;
  /** As `headerValue`, which wins: an RE2 expression for a part of the value. */
  readonly headerPattern: string | undefined;
  readonly cookie: string | undefined;
}

export interface BackendTls {
  /** The name that the certificate of an endpoint must have. */
  readonly name?: string | undefined;
  /** The handshake has `name` as its server name. */
  readonly sendsName?: boolean | undefined;
  /** Absent: any certificate is accepted. `ca` is in PEM; undefined stands for the public CAs. */
  readonly verify?: { readonly ca: string | undefined; readonly maxIntermediates: number } | undefined;
  /** The certificate must have one of these instead of `name`. */
  readonly altNames?: readonly { readonly type: 'DNS' | 'URI'; readonly value: string }[] | undefined;
  /** The client certificate of the data path. */
  readonly pair?: ServerCertificate['pair'];
}

export interface HttpMatch {
  /** Absent: any path. */
  readonly path?: PathMatch | undefined;
  /** 'GET' */
  readonly method?: string | undefined;
  /** Names are in lower case. */
  readonly headers?: readonly ValueMatch[] | undefined;
  readonly query?: readonly ValueMatch[] | undefined;
}

/** Equal paths match alike: see `canonicalPath`. */
export type PathMatch =
  | { readonly type: 'exact'; readonly path: string }
  /** By path elements: '/a' and '/a/' match '/a', '/a/' and '/a/b', but not '/ab'. */
  | { readonly type: 'prefix'; readonly path: string }
  /** By characters: '/a' also matches '/ab'. */
  | { readonly type: 'start'; readonly path: string }
  /** An RE2 expression for the whole path. */
  | { readonly type: 'regex'; readonly pattern: string };

export type ValueMatch =
  | { readonly type: 'exact'; readonly name: string; readonly value: string }
  /** An RE2 expression for the whole value. */
  | { readonly type: 'regex'; readonly name: string; readonly pattern: string };

export type Destination = { readonly weight: number } & (
  | {
      /** Without endpoints, the answer is 503. */
      readonly backend: ServicePort;
      /** Overrides the protocol that the Service's port names. */
      readonly protocol?: 'h2c' | undefined;
      /** Absent: no TLS. With it, the protocol 'h2c' means HTTP/2 over TLS. */
      readonly tls?: BackendTls | undefined;
      /** Applied after those of the rule, to requests for this destination only. */
      readonly filters?: readonly HttpFilter[] | undefined;
    }
  /** Answers requests itself, as for a reference to a Service that does not exist. */
  | { readonly status: 400 | 404 | 500 | 503 }
);

export type HttpFilter =
  | ({ readonly type: 'request-headers' } & HeaderChanges)
  | ({ readonly type: 'response-headers' } & HeaderChanges)
  | {
      readonly type: 'redirect';
      readonly status: 301 | 302 | 303 | 307 | 308;
      readonly scheme?: 'http' | 'https' | undefined;
      readonly host?: string | undefined;
      /** Absent: the default port of `scheme` if that is set, else the port of the listener. */
      readonly port?: number | undefined;
      readonly path?: PathChange | undefined;
      /** Requests that have `scheme` pass. */
      readonly onlyOtherScheme?: boolean;
      /** Methods other than GET get 308 instead of 301, and 307 instead of 302. */
      readonly keepsMethod?: boolean;
    }
  /** Redirects if the replacement changes the URL, as with `keepsMethod`. */
  | ({ readonly type: 'redirect-regex'; readonly status: 301 | 302 } & Replacement)
  /** `url` may have the variables of `withVariables`. `keepsQuery` joins queries as 'rewrite-to' does. */
  | { readonly type: 'redirect-to'; readonly status: number; readonly url: string; readonly keepsQuery?: boolean }
  /** `target` is in visible ASCII and may have variables. Its query goes before that of the request, and replaces it if `target` ends in '?'. */
  | { readonly type: 'rewrite-to'; readonly target: string }
  | { readonly type: 'edit-path'; readonly edit: PathEdit }
  /** The logins of the rule see the request as it is here. Without this filter, they see the headers after all filters. */
  | { readonly type: 'login' }
  /** Answers preflight requests, and adds its headers to the other answers. */
  | ({ readonly type: 'cors' } & CorsPolicy)
  | { readonly type: 'rewrite'; readonly host?: string | undefined; readonly path?: PathChange | undefined }
  /** Sends a copy of the request to another backend and ignores the answer. */
  | { readonly type: 'mirror'; readonly backend: ServicePort /** From 0 to 1. Default 1. */; readonly share?: number };

/** Says which pages of other origins a browser may allow to send requests. In each list, '*' stands for all. */
export interface CorsPolicy {
  /** 'https://example.com:8443', 'https://*.example.com', 'http://*'. */
  readonly origins: readonly string[];
  /** The number of labels that '*.' in an origin stands for. Default 'many'. */
  readonly wildcardLabels?: 'one' | 'many';
  readonly methods: readonly string[];
  /** The headers that a page may send. */
  readonly headers: readonly string[];
  /** The headers of the answer that a page may read. */
  readonly exposedHeaders: readonly string[];
  readonly allowsCredentials: boolean;
  /** The time for which a browser may keep the answer to a preflight request. */
  readonly maxAgeSeconds: number;
}

/** Names are in lower case. */
export interface HeaderChanges {
  readonly set?: readonly HeaderValue[] | undefined;
  readonly add?: readonly HeaderValue[] | undefined;
  readonly remove?: readonly string[] | undefined;
  /** The values have the variables of `withVariables`. */
  readonly hasVariables?: boolean;
}

export interface HeaderValue {
  readonly name: string;
  readonly value: string;
}

/** The query stays. */
export type PathChange =
  | { readonly type: 'full'; readonly path: string }
  /** Replaces the part that the rule's match of type 'prefix' found. */
  | { readonly type: 'prefix'; readonly path: string };

/** A change that does not depend on the rule's match. The query stays. */
export type PathEdit =
  | { readonly type: 'add-prefix'; readonly prefix: string }
  /** Removes the first prefix that the path has. */
  | { readonly type: 'strip-prefix'; readonly prefixes: readonly string[]; readonly areRegex: boolean }
  | ({ readonly type: 'replace' } & Replacement);

/** Replaces each match of an RE2 expression. `$1` and `${name}` stand for its groups, as in Go. */
export interface Replacement {
  readonly pattern: string;
  readonly replacement: string;
}

export interface HttpTimeouts {
  /** From the first byte of the request to the last byte of the answer. Absent or 0: no limit. */
  readonly requestMs?: number | undefined;
  /** For each attempt at an endpoint, until its answer begins. */
  readonly backendRequestMs?: number | undefined;
  /** For a new connection to an endpoint. */
  readonly connectMs?: number | undefined;
  /** Between two parts of the request's body. Only for endpoints that speak HTTP/1.1. */
  readonly sendSilenceMs?: number | undefined;
  /** From the end of the request until the answer begins, and between two parts of the answer. */
  readonly readSilenceMs?: number | undefined;
}

/** '' for all hosts. Equal patterns have equal texts. */
export function hostText(host: HostPattern): string {
  if (host.type === 'any') return '';
  return host.type === 'exact' ? host.name : `*.${host.domain}`;
}
