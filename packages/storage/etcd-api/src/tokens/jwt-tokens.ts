import { constants, createPrivateKey, createPublicKey, KeyObject, sign, verify } from 'node:crypto';
import { CodedError, getOwn } from '@trireme/base';
import type { Clock } from '@trireme/ports';
import { decodeProtectedHeader, type JWTPayload, jwtVerify, SignJWT, UnsecuredJWT } from 'jose';
import { RpcError } from '../mapping/index.ts';
import type { SignedTokens } from '../service/index.ts';

// jose refuses some keys that etcd's flag takes: RSA below 2048 bits, RSA-PSS key files, and a curve of another method.
// With those, Node makes and checks the signature.

const curves: Readonly<Record<string, string>> = { ES256: 'prime256v1', ES384: 'secp384r1', ES512: 'secp521r1' };
const encode = (value: object): string => Buffer.from(JSON.stringify(value)).toString('base64url');

export interface JwtOptions {
  /** A name of RFC 7518, such as RS256, or EdDSA. */
  readonly signMethod: string;
  /** PEM files, or the secret of an HMAC as the private key. Without a private key, tokens can only be verified. */
  readonly publicKey?: Buffer | undefined;
  readonly privateKey?: Buffer | undefined;
  readonly ttlMs: number;
}

interface Keys {
  readonly signing: KeyObject | Buffer | undefined;
  readonly verifying: KeyObject | Buffer;
}

/** Tokens like those of etcd's `--auth-token jwt`: the user and the revision of users and roles, signed. */
export function createJwtTokens({ ttlMs, ...options }: JwtOptions, clock: Pick<Clock, 'now'>): SignedTokens {
  const { signMethod: alg } = options;
  const { signing, verifying } = keysOf(options);
  const nonstandard = verifying instanceof KeyObject && isNonstandardKey(alg, verifying);
  return {
    async sign({ user, revision }) {
      if (!signing) throw new RpcError('unknown', 'auth: token signing attempted with verify-only key');
      const exp = Math.floor((clock.now() + ttlMs) / 1000);
      const claims = { exp, revision, username: user };
      if (nonstandard && signing instanceof KeyObject) return signNonstandard(alg, signing, claims);
      return await new SignJWT(claims).setProtectedHeader({ alg, typ: 'JWT' }).sign(signing);
    },
    async verify(token) {
      // The algorithm is fixed. A token must not choose a weaker one.
      const checks = { algorithms: [alg], currentDate: new Date(clock.now()) };
      const verified = await (nonstandard
        ? verifyNonstandard(alg, verifying, token, checks.currentDate)
        : jwtVerify(token, verifying, checks)
      ).catch(() => undefined);
      const { username: user, revision } = verified?.payload ?? {};
      return typeof user === 'string' && typeof revision === 'number' ? { user, revision } : undefined;
    },
  };
}

const keyTypes: Readonly<Record<string, RegExp>> = { RS: /^rsa$/, PS: /^rsa/, ES: /^ec$/, Ed: /^ed25519$/ };

/** `KeyObject.equals` leaves an error in OpenSSL for keys of different types, and the next use of any key throws it. */
function isSameKey(a: KeyObject, b: KeyObject): boolean {
  return a.asymmetricKeyType === b.asymmetricKeyType && a.equals(b);
}

function keysOf({ signMethod, publicKey, privateKey }: Omit<JwtOptions, 'ttlMs'>): Keys {
  if (!/^(?:(?:HS|RS|PS|ES)(?:256|384|512)|EdDSA)$/.test(signMethod))
    fail(`the sign-method '${signMethod}' is unknown`);
  const family = signMethod.slice(0, 2);
  if (family === 'HS')
    return {
      signing: privateKey,
      verifying: privateKey?.length ? privateKey : fail('HMAC needs a secret as the priv-key'),
    };
  const signing = privateKey && createPrivateKey(privateKey);
  const verifying = createPublicKey(publicKey ?? privateKey ?? fail('a priv-key or a pub-key is needed'));
  if (signing && !isSameKey(createPublicKey(signing), verifying)) fail('the pub-key does not belong to the priv-key');
  if (!getOwn(keyTypes, family)?.test(verifying.asymmetricKeyType ?? '')) fail(`the keys are not for ${signMethod}`);
  return { signing, verifying };
}

function fail(why: string): never {
  throw new CodedError('bad-jwt-options', `use JSON web tokens: ${why}.`);
}

function isNonstandardKey(alg: string, { asymmetricKeyType, asymmetricKeyDetails }: KeyObject): boolean {
  const { namedCurve, modulusLength = 2048 } = asymmetricKeyDetails ?? {};
  return asymmetricKeyType === 'rsa-pss' || modulusLength < 2048 || namedCurve !== getOwn(curves, alg);
}

function signNonstandard(alg: string, key: KeyObject, claims: object): string {
  const data = `${encode({ alg, typ: 'JWT' })}.${encode(claims)}`;
  return `${data}.${sign(`sha${alg.slice(2)}`, Buffer.from(data), withOptions(alg, key)).toString('base64url')}`;
}

/** Rejects if the token is malformed, forged or expired. */
async function verifyNonstandard(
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
