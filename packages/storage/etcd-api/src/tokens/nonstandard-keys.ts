import { constants, type KeyObject, sign, verify } from 'node:crypto';
import { getOwn } from '@trireme/base';
import { decodeProtectedHeader, type JWTPayload, UnsecuredJWT } from 'jose';

// jose refuses some keys that etcd's flag takes: RSA below 2048 bits, RSA-PSS key files, and a curve of another method.
// With those, Node makes and checks the signature.

const curves: Readonly<Record<string, string>> = { ES256: 'prime256v1', ES384: 'secp384r1', ES512: 'secp521r1' };
const encode = (value: object): string => Buffer.from(JSON.stringify(value)).toString('base64url');

export function isNonstandardKey(alg: string, { asymmetricKeyType, asymmetricKeyDetails }: KeyObject): boolean {
  const { namedCurve, modulusLength = 2048 } = asymmetricKeyDetails ?? {};
  return asymmetricKeyType === 'rsa-pss' || modulusLength < 2048 || namedCurve !== getOwn(curves, alg);
}

export function signNonstandard(alg: string, key: KeyObject, claims: object): string {
  const data = `${encode({ alg, typ: 'JWT' })}.${encode(claims)}`;
  return `${data}.${sign(`sha${alg.slice(2)}`, Buffer.from(data), withOptions(alg, key)).toString('base64url')}`;
}

/** Rejects if the token is malformed, forged or expired. */
export async function verifyNonstandard(
  alg: string,
  key: KeyObject,
  token: string,
  currentDate: Date,
): Promise<{ readonly payload: JWTPayload }> {
  const [header, payload, signature = ''] = token.split('.');
  const data = Buffer.from(`${header}.${payload}`);
  const isSigned = verify(`sha${alg.slice(2)}`, data, withOptions(alg, key), Buffer.from(signature, 'base64url'));
  if (!isSigned || decodeProtectedHeader(token).alg !== alg) throw new Error('the signature is wrong');
  return UnsecuredJWT.decode(`${encode({ alg: 'none' })}.${payload}.`, { currentDate });
}

function withOptions(alg: string, key: KeyObject) {
  const pss = { padding: constants.RSA_PKCS1_PSS_PADDING, saltLength: constants.RSA_PSS_SALTLEN_DIGEST };
  return { key, dsaEncoding: 'ieee-p1363' as const, ...(alg.startsWith('PS') && pss) };
}
