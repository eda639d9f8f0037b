import { hkdf } from '@noble/hashes/hkdf.js';
import { sha256 } from '@noble/hashes/sha2.js';
import { bytesToHex } from '@noble/hashes/utils.js';
import { type Bytes, CodedError, fromBase64, toBase64Url, utf8 } from '@trireme/base';

/** A certificate with its private key (PKCS #8), in PEM. */
export interface CertifiedKey {
  readonly certificatePem: string;
  readonly privateKeyPem: string;
}

/** A certificate authority. Its key never leaves the members. */
export type Ca = CertifiedKey;

export interface KeyPair {
  readonly privateKeyPem: string;
  readonly publicKeyPem: string;
}

/** The fingerprint of a CA. Join tokens contain it, so a joining machine can verify the cluster before it sends the secret. */
export function caHash(certificatePem: string): string {
  return bytesToHex(sha256(contentOf(certificatePem, 'CERTIFICATE')));
}

/** A short identifier of a CA: the beginning of its fingerprint. */
export function caMark(certificatePem: string): string {
  return caHash(certificatePem).slice(0, 16);
}

export function certificatesIn(bundlePem: string): readonly string[] {
  return bundlePem.match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----\n?/g) ?? [];
}

/** 32 bytes that every owner of the CA's key can compute, and that do not reveal the key. */
export function deriveSecret({ privateKeyPem }: Pick<Ca, 'privateKeyPem'>, purpose: string): Bytes {
  return hkdf(sha256, contentOf(privateKeyPem, 'PRIVATE KEY'), undefined, utf8(purpose), 32);
}

/** The `kid` of the service account tokens that a key signs. */
export function tokenKeyId(publicKeyPem: string): string {
  return toBase64Url(sha256(contentOf(publicKeyPem, 'PUBLIC KEY')));
}

export function sha256Hex(text: string): string {
  return bytesToHex(sha256(utf8(text)));
}

function contentOf(pem: string, label: string): Bytes {
  const content = fromBase64(new RegExp(`-----BEGIN ${label}-----([^-]+)-----END`).exec(pem)?.[1] ?? '-');
  if (content) return content;
  throw new CodedError('invalid-pem', `read a ${label.toLowerCase()}: the text has no PEM block "${label}"`);
}
