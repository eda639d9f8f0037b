import {
  createECDH,
  createPrivateKey,
  createPublicKey,
  generateKeyPair as generate,
  hkdfSync,
  type KeyObject,
} from 'node:crypto';
import { promisify } from 'node:util';
import { invariant } from '@trireme/base';

export interface KeyPair {
  /** PKCS #8. */
  readonly privateKeyPem: string;
  /** SubjectPublicKeyInfo. */
  readonly publicKeyPem: string;
}

const generateAsync = promisify(generate);

/** 'ec' is P-256, for TLS; 'rsa' is 2048 bits, for service account tokens (every JWT library verifies RS256). */
export async function generateKeyPair(type: 'ec' | 'rsa'): Promise<KeyPair> {
  const { privateKey, publicKey } =
    type === 'ec'
      ? await generateAsync('ec', { namedCurve: 'P-256' })
      : await generateAsync('rsa', { modulusLength: 2048 });
  return pemOf(privateKey, publicKey);
}

function pemOf(privateKey: KeyObject, publicKey: KeyObject): KeyPair {
  return {
    privateKeyPem: privateKey.export({ type: 'pkcs8', format: 'pem' }).toString(),
    publicKeyPem: publicKey.export({ type: 'spki', format: 'pem' }).toString(),
  };
}

/** The order of the P-256 group (SEC 2, section 2.4.2). A private key is between 1 and this number minus 1. */
const p256Order = 0xffffffff00000000ffffffffffffffffbce6faada7179e84f3b9cac2fc632551n;

/**
 * Derives a P-256 key from another private key and a purpose. All owners of the first key get the same result without
 * communication. The derived key reveals nothing about the first.
 */
export function deriveKeyPair(privateKeyPem: string, purpose: string): KeyPair {
  const { d: secret = '' } = createPrivateKey(privateKeyPem).export({ format: 'jwk' });
  invariant(secret !== '', 'keys can be derived only from EC or RSA keys');
  // 16 extra bytes make the distribution of the remainder nearly uniform (FIPS 186-5, A.2.1).
  const wide = Buffer.from(hkdfSync('sha256', Buffer.from(secret, 'base64url'), '', purpose, 48));
  const scalar = (BigInt(`0x${wide.toString('hex')}`) % (p256Order - 1n)) + 1n;
  const ecdh = createECDH('prime256v1');
  ecdh.setPrivateKey(scalar.toString(16).padStart(64, '0'), 'hex');
  const point = ecdh.getPublicKey();
  const key = createPrivateKey({
    format: 'jwk',
    key: {
      kty: 'EC',
      crv: 'P-256',
      d: Buffer.from(scalar.toString(16).padStart(64, '0'), 'hex').toString('base64url'),
      x: point.subarray(1, 33).toString('base64url'),
      y: point.subarray(33).toString('base64url'),
    },
  });
  return pemOf(key, createPublicKey(key));
}

/** The public key of a private key. */
export function publicKeyOf(privateKeyPem: string): string {
  return createPublicKey(createPrivateKey(privateKeyPem)).export({ type: 'spki', format: 'pem' }).toString();
}

/**
 * A private key in the form for kubeconfigs: an EC key in SEC 1 ('BEGIN EC PRIVATE KEY'). Java's fabric8 client takes every
 * key in PKCS #8 for an RSA key. Other keys stay as they are.
 */
export function kubeconfigKeyOf(privateKeyPem: string): string {
  if (!privateKeyPem.includes('-----BEGIN PRIVATE KEY-----')) return privateKeyPem;
  const key = createPrivateKey(privateKeyPem);
  return key.asymmetricKeyType === 'ec' ? key.export({ type: 'sec1', format: 'pem' }).toString() : privateKeyPem;
}
