import type { HttpTransport } from '@trireme/ports';
import type { ClusterSecrets } from '../secrets/cluster-secrets.ts';
import type { Ca, CertifiedKey, KeyPair } from '../secrets/pem.ts';
import type { MemberRecord, NextStart } from '../start/member-record.ts';
import type { DirectoryFacts } from '../start/plan-start.ts';

export interface Subject {
  readonly commonName: string;
  readonly organizations?: readonly string[];
}

export interface HostNames {
  readonly dns?: readonly string[];
  readonly ips?: readonly string[];
}

export interface CertificateSpec {
  readonly subject: Subject;
  readonly usages: readonly ('server' | 'client')[];
  readonly names?: HostNames;
  /** Default: shortly before it is issued. */
  readonly validFromMs?: number | undefined;
}

/** Creates keys, and signs and reads certificates. All texts are PEM. A certificate is valid from shortly before `nowMs`. */
export interface Pki {
  /** With `derivation`, the key is derived from that of another CA, so all members get the same one. */
  createCa(
    commonName: string,
    nowMs: number,
    derivation?: { readonly from: Ca; readonly purpose: string },
  ): Promise<Ca>;
  /** A certificate for `next` that clients accept if they trust only `present`. */
  crossSign(present: Ca, next: Ca, nowMs: number): Promise<string>;
  createServiceAccountKey(): Promise<KeyPair>;
  /** Creates a key and a certificate for it. */
  issue(ca: Ca, spec: CertificateSpec, nowMs: number): Promise<CertifiedKey>;
  certify(ca: Ca, publicKeyPem: string, spec: CertificateSpec, nowMs: number): Promise<string>;
  /** The public key of a signing request. Throws 'invalid-request' unless its author has the private key. */
  requestedKey(requestPem: string): Promise<string>;
  /** SHA-256 in hexadecimal. */
  keyFingerprint(publicKeyPem: string): string;
  /** Reads the first certificate of the text. Undefined if there is none. */
  readCertificate(pem: string): Certificate | undefined;
}

export interface Certificate {
  readonly subject: Required<Subject>;
  readonly notBeforeMs: number;
  readonly notAfterMs: number;
  /** When its owner replaces it. */
  readonly renewalMs: number;
  keyFingerprint(): string;
  /** False also for a text that is no key. */
  belongsTo(privateKeyPem: string): boolean;
  isSignedBy(caPem: string): boolean;
  /** True if it has all these names, is valid already, and is not due for renewal. */
  serves(names: HostNames, nowMs: number): boolean;
}

/** The files NAME.crt and NAME.key of a member. They can be issued again, so they need not survive a power cut. */
export interface CertificateFiles {
  read(fileName: string): string | undefined;
  write(fileName: string, pem: string): void;
}

/** A member's data directory. Each write is atomic and durable. A damaged file reads as undefined. */
export interface MemberFiles {
  /** For messages. */
  readonly directory: string;
  inspect(): Promise<DirectoryFacts>;
  readRecord(): MemberRecord | undefined;
  writeRecord(record: MemberRecord): void;
  readSecrets(): ClusterSecrets | undefined;
  writeSecrets(secrets: ClusterSecrets): void;
  readNextStart(): NextStart | undefined;
  writeNextStart(note: NextStart): void;
  /** Moves all files of the member to a new directory inside, the record first. Returns its path, or undefined if there were none. */
  setAside(prefix: string, nowMs: number): string | undefined;
}

/**
 * Connects to the first member that answers at one of the addresses, as the user typed them. Without `credentials`, the server
 * is not verified. Throws 'bad-address'.
 */
export type ConnectToMembers = (
  addresses: readonly string[],
  credentials?: { readonly caPem: string; readonly token: string },
) => HttpTransport;
