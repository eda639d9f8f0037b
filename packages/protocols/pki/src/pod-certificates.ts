import { createPublicKey, generateKeyPair, type KeyObject, X509Certificate } from 'node:crypto';
import { promisify } from 'node:util';
import { getOwn, invariant, pemBlocks, pemText } from '@trireme/base';
import type { PodCertificates, PodKey } from '@trireme/ports';
import { certify, clockSlackMs, createCa, hasCaBit } from './certificate.ts';
import { createSigningRequest, inspectSigningRequest } from './request.ts';

const generate = promisify(generateKeyPair);
const curves: Readonly<Record<string, string>> = {
  ECDSAP256: 'prime256v1',
  ECDSAP384: 'secp384r1',
  ECDSAP521: 'secp521r1',
};

function generatePair(keyType: string): Promise<{ readonly privateKey: KeyObject }> {
  const namedCurve = getOwn(curves, keyType);
  if (namedCurve) return generate('ec', { namedCurve });
  if (keyType === 'ED25519') return generate('ed25519', {});
  invariant(keyType === 'RSA3072' || keyType === 'RSA4096', `unknown key type ${keyType}`);
  return generate('rsa', { modulusLength: Number(keyType.slice(3)) });
}

/** The port `CreatePodKey`. */
export async function createPodKey(keyType: string): Promise<PodKey> {
  const { privateKey } = await generatePair(keyType);
  const privateKeyPem = privateKey.export({ type: 'pkcs8', format: 'pem' }).toString();
  const [request] = pemBlocks(createSigningRequest(privateKeyPem, { commonName: '' }));
  return { privateKeyPem, request: request?.base64 ?? '' };
}

function keyTypeOf({ asymmetricKeyType: type, asymmetricKeyDetails: details }: KeyObject): string {
  if (type === 'rsa') return `RSA${details?.modulusLength}`;
  if (type !== 'ec') return String(type).toUpperCase();
  return (
    Object.keys(curves).find((name) => getOwn(curves, name) === details?.namedCurve) ?? `ECDSA ${details?.namedCurve}`
  );
}

const textOf = (key: KeyObject): string => key.export({ type: 'spki', format: 'der' }).toString('base64');

/** Parsers throw for input that they cannot read. */
function parsed<T>(parse: () => T): T | undefined {
  try {
    return parse();
  } catch {
    return undefined;
  }
}

const backdateMs = 60_000;

/** The port `PodCertificates`. `clusterDomain` is the trust domain of SPIFFE, and ends the names of Services. */
export function createPodCertificates(clusterDomain: string): PodCertificates {
  return {
    readCertificate: async (base64) =>
      parsed(() => {
        const certificate = new X509Certificate(Buffer.from(base64, 'base64'));
        const names = certificate.subjectAltName?.split(', ') ?? [];
        return {
          isCa: hasCaBit(certificate.raw),
          notBeforeMs: certificate.validFromDate.getTime(),
          notAfterMs: certificate.validToDate.getTime(),
          publicKey: textOf(certificate.publicKey),
          dnsNames: names.flatMap((name) => (name.startsWith('DNS:') ? [name.slice(4)] : [])),
        };
      }),
    readRequest: async (base64) =>
      parsed(() => {
        const { publicKeyPem, isSigned } = inspectSigningRequest(pemText('CERTIFICATE REQUEST', base64));
        const key = createPublicKey(publicKeyPem);
        return { publicKey: textOf(key), keyType: keyTypeOf(key), isSigned };
      }),
    createCa: (nowMs) => createCa({ subject: { commonName: `pods of ${clusterDomain}` }, validDays: 3650, nowMs }),
    async issue(ca, { publicKey, namespace, serviceAccount, services, nowMs, validSeconds }) {
      const hosts = services.map((name) => `${name}.${namespace}.svc`);
      return certify(ca, pemText('PUBLIC KEY', publicKey), {
        // Programs that compare common names must not take a pod for a user of the API.
        subject: { commonName: 'pod' },
        names: {
          uris: [`spiffe://${clusterDomain}/ns/${namespace}/sa/${serviceAccount}`],
          dns: hosts.flatMap((host) => [host, `${host}.${clusterDomain}`]),
        },
        usages: ['client', 'server'],
        // In the middle of a second, so that both ends are rounded alike.
        nowMs: Math.floor(nowMs / 1000) * 1000 + 500 + clockSlackMs - backdateMs,
        validDays: (validSeconds * 1000 - clockSlackMs) / 86_400_000,
      });
    },
  };
}
