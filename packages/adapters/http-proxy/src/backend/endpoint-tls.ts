import { isIP } from 'node:net';
import {
  type ConnectionOptions,
  checkServerIdentity,
  createSecureContext,
  type DetailedPeerCertificate,
} from 'node:tls';
import type { BackendTls } from '@trireme/http-routing';
import { intermediatesOf } from '../access/client-certificate.ts';

/** The options for connections to an endpoint. Throws if OpenSSL refuses the key pair. */
export function endpointTls({ name = '', sendsName, verify, pair }: BackendTls): ConnectionOptions {
  return {
    secureContext: createSecureContext({ ca: verify?.ca, cert: pair?.certificate, key: pair?.key }),
    servername: sendsName && !isIP(name) ? name : '',
    rejectUnauthorized: verify !== undefined,
    checkServerIdentity(_, certificate) {
      // Node.js passes the whole chain, although its types do not say so.
      const isTooLong = verify && intermediatesOf(certificate as DetailedPeerCertificate) > verify.maxIntermediates;
      return isTooLong ? new Error('the chain of its certificate is too long') : checkServerIdentity(name, certificate);
    },
  };
}
