import type { CancelSignal } from './time.ts';

/** Gets certificates from a CA by RFC 8555. One call runs at a time. No call rejects: failures are values. */
export interface AcmeClient {
  /** The URL of the CA's directory. */
  readonly directory: string;
  /** Absent: the CA checks hosts by HTTP-01, and the caller must answer each token with 'TOKEN.THUMBPRINT'. */
  readonly dnsProvider?: string | undefined;
  /** The DNS names of the first certificate in this PEM text, in lower case. None for a malformed text. */
  hostsOf(certificate: string): readonly string[];
  createAccount(signal: CancelSignal): Promise<AcmeAccount | AcmeFailure>;
  order(accountKey: string, hosts: readonly string[], signal: CancelSignal): Promise<IssuedCertificate | AcmeFailure>;
}

export interface AcmeAccount {
  /** In PEM. */
  readonly key: string;
  /** Of the public key, by RFC 7638. */
  readonly thumbprint: string;
}

export interface IssuedCertificate {
  /** In PEM, with its chain. */
  readonly certificate: string;
  readonly key: string;
  readonly expiresMs: number;
}

export interface AcmeFailure {
  /** 'not-sent': the CA has seen nothing. 'no-account': it does not know the key. */
  readonly failure: 'not-sent' | 'no-account' | 'rate-limited' | 'other';
  /** One line, without credentials. */
  readonly message: string;
  /** The end of a rate limit, if the CA has named it. */
  readonly retryMs?: number | undefined;
}
