import { hmac } from '@noble/hashes/hmac.js';
import { sha256 } from '@noble/hashes/sha2.js';
import { CodedError, toBase64Url, utf8 } from '@trireme/base';
import { type Ca, caHash, deriveSecret, sha256Hex } from '../secrets/pem.ts';

export type JoinRole = 'server' | 'agent';

/** A join token: 'trireme.<role>.<fingerprint of the CA>.<secret>'. */
export interface JoinToken {
  readonly role: JoinRole;
  readonly caHash: string;
  readonly secret: string;
}

/** `caPem`: the cluster's CA. */
export function joinToken(caPem: string, role: JoinRole, secret: string): string {
  return `trireme.${role}.${caHash(caPem)}.${secret}`;
}

export function parseJoinToken(text: string): JoinToken {
  const match = /^trireme\.(server|agent)\.([0-9a-f]{64})\.([A-Za-z0-9_-]{16,})$/.exec(text.trim());
  if (!match) {
    throw new CodedError(
      'bad-token',
      'read the token: it is not of the form trireme.ROLE.FINGERPRINT.SECRET. Print a new one on a member with: ./trireme token',
    );
  }
  return { role: match[1] as JoinRole, caHash: match[2] ?? '', secret: match[3] ?? '' };
}

/** The token that `read` returns. Undefined if there is none, or if it cannot be read or parsed. */
export function optionalToken(read: () => string | undefined): string | undefined {
  try {
    const token = read();
    if (token !== undefined) parseJoinToken(token);
    return token;
  } catch {
    return undefined;
  }
}

/** A join token as the store keeps it: without its secret. */
export interface TokenRecord {
  readonly role: JoinRole;
  readonly createdMs: number;
  /** Absent: the token never expires. Only clusters of the first release have such tokens. */
  readonly expiresMs?: number;
  readonly description?: string;
}

export interface ListedToken extends TokenRecord {
  readonly id: string;
}

/** 'unknown': never created, or revoked. */
export type TokenRuling = 'valid' | 'unknown' | 'expired' | 'other-role';

export function judgeToken(record: TokenRecord | undefined, role: JoinRole, nowMs: number): TokenRuling {
  if (!record) return 'unknown';
  if (record.expiresMs !== undefined && record.expiresMs <= nowMs) return 'expired';
  return record.role === role ? 'valid' : 'other-role';
}

export const tokenIdLength = 10;

/** The id under which the token is listed. It does not reveal the secret. */
export function tokenIdOf(secret: string): string {
  return sha256Hex(secret).slice(0, tokenIdLength);
}

/** A token that an owner of the CA's key signs for processes on its own machine. It works while no member runs yet, and is not in the store. */
export function signToken(ca: Pick<Ca, 'privateKeyPem'>, role: JoinRole, expiresMs: number): string {
  return `${expiresMs}-${toBase64Url(hmac(sha256, deriveSecret(ca, 'join tokens'), utf8(`${role} ${expiresMs}`)))}`;
}

/** True for what `signToken` returns, by its form alone. */
export function hasSignedForm(secret: string): boolean {
  return /^\d{13}-.{43}$/.test(secret);
}

export function isSignedToken(ca: Ca, role: JoinRole, secret: string, nowMs: number): boolean {
  const expiresMs = Number(/^(\d+)-/.exec(secret)?.[1]);
  // Hashes are compared, so the time of the comparison reveals nothing about the right token.
  return expiresMs > nowMs && sha256Hex(secret) === sha256Hex(signToken(ca, role, expiresMs));
}

/** Why a token is refused, and what to do. */
export function refusalText(ruling: Exclude<TokenRuling, 'valid'>, role: JoinRole): string {
  const an = role === 'agent' ? 'an agent' : 'a server';
  const reasons = {
    unknown: 'this cluster does not have this token: it was revoked, or has a typing error',
    expired: 'this token has expired',
    'other-role': `this is not the token for ${an}`,
  } as const;
  return `${reasons[ruling]}. Print a new one on a member with: ./trireme token`;
}
