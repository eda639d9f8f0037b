import { createHash, X509Certificate } from 'node:crypto';
import type { DetailedPeerCertificate, TLSSocket } from 'node:tls';
import type { Trust } from '@trireme/http-routing';

/** The result of a handshake that asked for a client certificate. */
export interface ClientHandshake {
  /** The `trustKey` of the CAs that it was checked with. */
  readonly trust: string;
  /** Undefined if the client has sent none. */
  readonly certificate: ClientCertificate | undefined;
}

interface ClientCertificate {
  /** As in RFC 2253: 'CN=alice,O=Example'. */
  readonly subject: string;
  readonly issuer: string;
  readonly pem: string;
  readonly intermediates: number;
  /** The code of OpenSSL, if the certificate is not valid. */
  readonly problem: string | undefined;
}

export function trustKey({ ca, crl = '' }: Trust): string {
  return createHash('sha256').update(`${ca}\0${crl}`).digest('base64');
}

export function clientHandshake(socket: TLSSocket, trust: string): ClientHandshake {
  const chain = socket.getPeerCertificate(true);
  if (!chain?.raw) return { trust, certificate: undefined };
  const parsed = new X509Certificate(chain.raw);
  return {
    trust,
    certificate: {
      subject: distinguishedName(parsed.subject),
      issuer: distinguishedName(parsed.issuer),
      pem: parsed.toString(),
      intermediates: intermediatesOf(chain),
      problem: socket.authorized ? undefined : String(socket.authorizationError),
    },
  };
}

/** The number of certificates between the first of a chain and its root. */
export function intermediatesOf(first: DetailedPeerCertificate): number {
  const seen = new Set<DetailedPeerCertificate>();
  for (let each = first; each && !seen.has(each); each = each.issuerCertificate) seen.add(each);
  return Math.max(0, seen.size - 2);
}

/** Node.js gives the parts on lines and in the opposite order, or nothing for an empty name. */
function distinguishedName(lines = ''): string {
  const text = lines.split('\n').reverse().join(',');
  return text.replaceAll(/[^ -~]+/g, (part) =>
    Buffer.from(part).toString('hex').toUpperCase().replaceAll(/../g, '\\$&'),
  );
}
