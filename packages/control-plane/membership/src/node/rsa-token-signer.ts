import { createPrivateKey, createPublicKey, type KeyObject, sign, verify } from 'node:crypto';
import { promisify } from 'node:util';
import type { TokenSigner } from '@trireme/apiserver';
import type { JsonObject } from '@trireme/base';
import type { HeldSecrets } from '../host/secrets/held-secrets.ts';
import { trustedTokenKeys } from '../secrets/cluster-secrets.ts';
import { type KeyPair, tokenKeyId } from '../secrets/pem.ts';

const signAsync = promisify(sign) as unknown as (algorithm: string, data: Uint8Array, key: object) => Promise<Buffer>;

interface TrustedKey {
  readonly id: string;
  readonly publicKey: KeyObject;
}

/**
 * Signs service account tokens with RS256, in a thread pool instead of on the event loop. During a rotation, tokens of both keys
 * are valid.
 */
export function createRsaTokenSigner(held: HeldSecrets): TokenSigner {
  const read = (): Keys => keysOf(held.current().serviceAccountKey, trustedTokenKeys(held.current()));
  let keys = read();
  held.onChange(() => {
    keys = read();
  });
  return signerOf(() => keys);
}

/** Signs with one RSA key that never changes. */
export function rsaTokenSignerOf(privateKeyPem: string): TokenSigner {
  const publicKey = createPublicKey(privateKeyPem);
  if (publicKey.asymmetricKeyType !== 'rsa')
    throw new Error(`sign service account tokens: the key is of type ${publicKey.asymmetricKeyType}. Give an RSA key.`);
  const pair = { privateKeyPem, publicKeyPem: publicKey.export({ type: 'spki', format: 'pem' }).toString() };
  const keys = keysOf(pair, [pair]);
  return signerOf(() => keys);
}

type Keys = ReturnType<typeof keysOf>;

function signerOf(keys: () => Keys): TokenSigner {
  return {
    get keyId() {
      return keys().id;
    },
    sign: async (data) => new Uint8Array(await signAsync('sha256', data, keys().privateKey)),
    verify: async (data, signature, wanted) =>
      keys().trusted.some(
        ({ id, publicKey }) => (wanted === undefined || wanted === id) && verify('sha256', data, publicKey, signature),
      ),
    publicKeys: () => keys().published,
  };
}

function keysOf(serviceAccountKey: KeyPair, trustedPairs: readonly KeyPair[]) {
  const trusted = trustedPairs.map(trustedKey);
  return {
    id: tokenKeyId(serviceAccountKey.publicKeyPem),
    privateKey: createPrivateKey(serviceAccountKey.privateKeyPem),
    trusted,
    published: trusted.map(published),
  };
}

function trustedKey({ publicKeyPem }: KeyPair): TrustedKey {
  return { id: tokenKeyId(publicKeyPem), publicKey: createPublicKey(publicKeyPem) };
}

function published({ id, publicKey }: TrustedKey): JsonObject {
  const { kty = 'RSA', n = '', e = '' } = publicKey.export({ format: 'jwk' });
  return { kty, n, e, use: 'sig', alg: 'RS256', kid: id };
}
