import { constants } from 'node:crypto';
import type { Socket } from 'node:net';
import { createServer, type Server, type TLSSocket, type TlsOptions } from 'node:tls';
import type { Destination, ServerCertificate, Trust } from '@trireme/http-routing';
import { type ClientHandshake, clientHandshake, trustKey } from './access/client-certificate.ts';
import { peekServerName } from './client/peek-server-name.ts';
import { limits } from './limits.ts';
import type { PortRouting } from './port-routing.ts';
import type { ServerCertificates } from './server-certificates.ts';

export interface TlsContext {
  readonly certificates: ServerCertificates;
  routing(): PortRouting;
}

/** Does the TLS handshakes of a port. */
export interface TlsAcceptor {
  accept(socket: Socket): void;
  /** Must be called when the routing has changed. */
  refresh(): Promise<void>;
}

const tlsOptions: TlsOptions = {
  ALPNProtocols: ['h2', 'http/1.1'],
  handshakeTimeout: limits.handshakeMs,
  minVersion: 'TLSv1.2',
};

/**
 * Node.js asks either all clients of a server for a certificate or none, and browsers show that question to their users. So
 * each host that checks certificates has a server of its own, which does not listen.
 */
export function createTlsAcceptor(
  { certificates, routing }: TlsContext,
  serve: (socket: TLSSocket, handshake?: ClientHandshake) => void,
  forward: (socket: Socket, destinations: readonly Destination[]) => void,
): TlsAcceptor {
  const SNICallback: TlsOptions['SNICallback'] = (name, done) => {
    certificates.contextOf(routing().certificates?.find(name.toLowerCase())).then(
      (secure) => done(null, secure),
      (error: Error) => done(error),
    );
  };
  const usual = createServer({ ...tlsOptions, SNICallback }, (socket) => serve(socket));
  /** Offers no protocol, since that of the endpoints is not known. */
  const ofStreams = createServer({ ...tlsOptions, ALPNProtocols: undefined, SNICallback }, (socket) => {
    const stream = routing().tlsStreamOf?.((socket.servername || '').toLowerCase());
    forward(socket, stream?.endsTls ? stream.destinations : []);
  });
  const checking = new Map<Trust, Map<ServerCertificate | undefined, Promise<Server>>>();

  const createChecking = async (trust: Trust, certificate: ServerCertificate | undefined): Promise<Server> => {
    const key = trustKey(trust);
    const options: TlsOptions = {
      ...tlsOptions,
      ...(await certificates.pairOf(certificate)),
      ca: trust.ca,
      crl: trust.crl?.match(/-----BEGIN X509 CRL-----[^-]*-----END X509 CRL-----|-----BEGIN X509 CRL/g) ?? undefined,
      requestCert: true,
      // Otherwise the rule of each request decides, and explains a refusal.
      rejectUnauthorized: trust.isEnforced ?? false,
      // A resumed session has no chain to check.
      secureOptions: constants.SSL_OP_NO_TICKET,
    };
    return createServer(options, (socket) => serve(socket, clientHandshake(socket, key)));
  };
  const serverFor = (name: string): Promise<Server> | Server => {
    const trust = routing().trustOf?.(name);
    if (!trust) return usual;
    const certificate = routing().certificates?.find(name);
    const ofTrust = checking.get(trust) ?? new Map<ServerCertificate | undefined, Promise<Server>>();
    // With a trust that OpenSSL refuses, the handshake checks nothing, and so the rules refuse each request.
    const server = ofTrust.get(certificate) ?? createChecking(trust, certificate).catch(() => usual);
    checking.set(trust, ofTrust.set(certificate, server));
    return server;
  };
  const handOver = async (socket: Socket, name: string): Promise<void> => {
    const stream = routing().tlsStreamOf?.(name);
    if (stream && (!stream.endsTls || stream.destinations.length === 0)) return forward(socket, stream.destinations);
    const server = stream ? ofStreams : await serverFor(name);
    if (!socket.destroyed) server.emit('connection', socket);
  };

  return {
    accept(socket) {
      if (routing().trustOf ?? routing().tlsStreamOf) peekServerName(socket, (name) => void handOver(socket, name));
      else usual.emit('connection', socket);
    },
    async refresh() {
      checking.clear();
      // Clients that name no host in the handshake get the certificate for all hosts.
      usual.setSecureContext(await certificates.pairOf(routing().certificates?.find('')));
    },
  };
}
