import { X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';
import {
  type ConnectionOptions,
  checkServerIdentity,
  createSecureContext,
  type DetailedPeerCertificate,
  type PeerCertificate,
} from 'node:tls';
import type { BackendTls } from '@trireme/http-routing';
import { intermediatesOf } from '../access/client-certificate.ts';

/** The options for connections to an endpoint. Throws if OpenSSL refuses the key pair. */
export function endpointTls({ name = '', sendsName, verify, pair, altNames }: BackendTls): ConnectionOptions {
  return {
    secureContext: createSecureContext({ ca: verify?.ca, cert: pair?.certificate, key: pair?.key }),
    servername: sendsName && !isIP(name) ? name : '',
    rejectUnauthorized: verify !== undefined,
    checkServerIdentity(_, certificate) {
      // Node.js passes the whole chain, although its types do not say so.
      const isTooLong = verify && intermediatesOf(certificate as DetailedPeerCertificate) > verify.maxIntermediates;
      if (isTooLong) return new Error('the chain of its certificate is too long');
      if (!altNames) return checkServerIdentity(name, certificate);
      const isNamed = altNames.some((wanted) => hasAltName(certificate, wanted));
      return isNamed ? undefined : new Error('its certificate has none of the expected names');
    },
  };
}

function hasAltName({ raw }: PeerCertificate, { type, value }: NonNullable<BackendTls['altNames']>[number]): boolean {
  const certificate = new X509Certificate(raw);
  // Node.js escapes the commas of a value, so a value cannot pass as a second name.
  if (certificate.subjectAltName?.split(', ').includes(`${type}:${value}`)) return true;
  return type === 'DNS' && certificate.checkHost(value, { subject: 'never', partialWildcards: false }) !== undefined;
}
