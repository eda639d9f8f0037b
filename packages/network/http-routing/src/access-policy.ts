import type { ServicePort } from './service-port.ts';

/** Says which clients a rule serves. */
export interface AccessPolicy {
  /** CIDRs. If given, all other clients get 403. */
  readonly allowedRanges?: readonly string[] | undefined;
  /** CIDRs. They win over `allowedRanges`. */
  readonly deniedRanges?: readonly string[] | undefined;
  readonly basicAuth?: BasicAuth | undefined;
  readonly forwardAuth?: ForwardAuth | undefined;
  /** An allowed address or one login is enough. A client certificate is required regardless. */
  readonly needsOnlyOne?: boolean | undefined;
  /** The handshake precedes the path, so all rules of a host that have this field must agree on `trust`. */
  readonly clientCertificate?: ClientCertificatePolicy | undefined;
}

export interface BasicAuth {
  readonly realm: string;
  /** Each hash has a format that `hashFormatOf` knows. */
  readonly users: readonly { readonly name: string; readonly hash: string }[];
  /** The endpoint gets the header Authorization. */
  readonly keepsHeader?: boolean | undefined;
  /** In lower case. The endpoint gets the user's name in this header. Not together with `needsOnlyOne`. */
  readonly userHeader?: string | undefined;
}

/** Asks another server about each request. The texts may have the variables of `withVariables`. */
export interface ForwardAuth {
  readonly server: AuthServer;
  readonly usesTls: boolean;
  readonly method: string;
  /** The path and the query. */
  readonly target: string;
  /** Clients are sent here instead of getting 401. */
  readonly signInUrl: string | undefined;
  /** The value of the header X-Auth-Request-Redirect. */
  readonly requestRedirect: string;
  /** In lower case. The endpoint gets these headers from the server's answer, and never from the client. */
  readonly copiedHeaders: readonly string[];
  /** Replace or complete the usual headers for the server. */
  readonly extraHeaders?: readonly { readonly name: string; readonly value: string }[];
  /** Traefik's protocol: X-Forwarded-* describe the request, and the client gets each answer but 2xx. `target` has no variables. */
  readonly traefik?: {
    /** In lower case. If given, the server gets only these headers of the client. */
    readonly sentHeaders: readonly string[] | undefined;
    /** The cookies of the server that an admitted client gets. */
    readonly cookies: readonly string[];
    /** Otherwise a redirect to a path leads to the server's own host. */
    readonly keepsLocation: boolean;
  };
}

export type AuthServer =
  | { readonly type: 'service'; readonly host: string; readonly backend: ServicePort }
  /** The data path's own rules for this host. Undefined: the host of the request. */
  | { readonly type: 'own-host'; readonly host: string | undefined }
  | { readonly type: 'outside'; readonly host: string; readonly port: number };

/** In PEM. */
export interface Trust {
  readonly ca: string;
  readonly crl?: string | undefined;
  /** The handshake fails without a valid certificate. Otherwise the rule of each request decides. */
  readonly isEnforced?: boolean | undefined;
}

export interface ClientCertificatePolicy {
  readonly trust: Trust;
  /** 'optional': a client may have no certificate. 'unchecked': it may also have an invalid one. */
  readonly mode: 'required' | 'optional' | 'unchecked';
  readonly maxIntermediates: number;
  /** An RE2 expression for a part of the subject. */
  readonly subjectPattern: string | undefined;
  /** Clients without a valid certificate are sent here instead of getting 400. */
  readonly errorUrl: string | undefined;
  readonly passesCertificate: boolean;
}

/** Limits for each client address. All rules with the same `source` share them. */
export interface RateLimits {
  /** `burst` requests beyond the rate pass at once. */
  readonly rates: readonly { readonly perSecond: number; readonly burst: number }[];
  readonly maxOpenRequests: number | undefined;
  /** CIDRs. */
  readonly exemptRanges: readonly string[];
  /** For a request beyond a limit. Default 503. */
  readonly status?: 429;
}

const hashFormats = [
  // Higher costs take several seconds of the thread that all hosts share.
  ['bcrypt', /^\$2[aby]\$(0[4-9]|1[0-4])\$[./A-Za-z\d]{53}$/],
  ['md5-crypt', /^\$(apr1|1)\$[!-#%-~]{0,8}\$[./A-Za-z\d]{22}$/],
  ['sha-crypt', /^\$[56]\$(rounds=[1-9]\d{3,5}\$)?[!-#%-~]{0,16}\$([./A-Za-z\d]{43}){1,2}$/],
  ['sha1', /^\{SHA\}[+/A-Za-z\d]{27}=$/],
  ['plain', /^\{PLAIN\}./],
] as const;

/** The format of a password hash of htpasswd. Undefined if the data path cannot check it. */
export function hashFormatOf(hash: string): (typeof hashFormats)[number][0] | undefined {
  return hashFormats.find(([, pattern]) => pattern.test(hash))?.[0];
}
