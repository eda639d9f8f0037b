import { X509Certificate } from 'node:crypto';
import type { Socket } from 'node:net';
import { TLSSocket } from 'node:tls';
import { hostPort, TupleMap } from '@trireme/base';
import type { Peer } from '@trireme/ports';

const peers = new WeakMap<object, Peer>();

/** The address and certificate of the client. Computed once per connection. */
export function peerOfSocket(socket: Socket): Peer {
  const known = peers.get(socket);
  if (known) return known;
  const peer: Peer = { address: formatAddress(socket), ...certificateOf(socket) };
  peers.set(socket, peer);
  return peer;
}

/** Records whether the client's certificate comes from the CA for proxies. Call it before the first request. */
export function recognizeProxy(
  socket: TLSSocket,
  { clientCa = '', proxyCa = '' }: { readonly clientCa?: string | undefined; readonly proxyCa?: string | undefined },
): void {
  if (!socket.authorized) return;
  let root = socket.getPeerCertificate(true);
  const proxyName = first(root.subject.CN);
  while (root.issuerCertificate && root.issuerCertificate !== root) root = root.issuerCertificate;
  if (!fingerprintsIn(proxyCa).includes(root.fingerprint256)) return;
  const isClient = fingerprintsIn(clientCa).includes(root.fingerprint256);
  peers.set(socket, { address: formatAddress(socket), ...(isClient && certificateOf(socket)), proxyName });
}

/** To read a certificate takes longer than a handshake. CAs change seldom, so the entries stay. */
const fingerprints = new TupleMap(([pem = '']) => {
  const certificates = pem.match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g) ?? [];
  return certificates.map((each) => new X509Certificate(each).fingerprint256);
});
const fingerprintsIn = (pem: string): readonly string[] => fingerprints.at([pem]);

function formatAddress(socket: Socket): string {
  const address = socket.remoteAddress ?? '';
  const plain = address.startsWith('::ffff:') ? address.slice(7) : address;
  return hostPort(plain, socket.remotePort ?? 0);
}

function certificateOf(socket: Socket): Pick<Peer, 'certificate' | 'certificateError' | 'invalidCertificatePem'> {
  if (!(socket instanceof TLSSocket)) return {};
  const shown = socket.getPeerCertificate();
  if (!shown || Object.keys(shown).length === 0) return {};
  if (!socket.authorized) {
    const reason: unknown = socket.authorizationError;
    return {
      certificateError: reason instanceof Error ? reason.message : String(reason ?? 'not verified'),
      invalidCertificatePem: new X509Certificate(shown.raw).toString(),
    };
  }
  const certificate = {
    commonName: first(shown.subject.CN),
    organizations: all(shown.subject.O),
    fingerprint: shown.fingerprint256.replaceAll(':', '').toLowerCase(),
    issuerName: first(shown.issuer.CN),
    notAfterMs: Date.parse(shown.valid_to),
  };
  return { certificate };
}

function all(value: string | string[] | undefined): readonly string[] {
  if (value === undefined) return [];
  return Array.isArray(value) ? value : [value];
}

function first(value: string | string[] | undefined): string {
  return all(value)[0] ?? '';
}
