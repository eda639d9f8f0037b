import { request } from 'node:https';
import { type ConnectionOptions, connect, type TLSSocket } from 'node:tls';
import { renewalMs } from '@trireme/adapter-credentials';
import { timeoutMs } from './observe.ts';
import type { PortFacts, Status } from './security-facts.ts';

export interface Address {
  readonly host: string;
  readonly port: number;
}

/** PEM texts. */
export interface ClientCertificate {
  readonly cert: string;
  readonly key: string;
}

/** Renewal is periodic, so it can be a little late. */
const renewalGraceMs = 86_400_000;

/** TLS 1.2 suites without forward secrecy or authenticated encryption, or with short tags. */
const weakSuites = [
  'ECDHE-ECDSA-AES256-SHA384',
  'ECDHE-RSA-AES256-SHA384',
  'ECDHE-ECDSA-AES128-SHA256',
  'ECDHE-RSA-AES128-SHA256',
  'ECDHE-ECDSA-AES256-CCM8',
  'ECDHE-ECDSA-AES256-SHA',
  'ECDHE-RSA-AES256-SHA',
  'AES256-GCM-SHA384',
  'AES128-GCM-SHA256',
  'AES256-SHA',
].join(':');

/** Connects to a TLS port as a client without a certificate. Undefined if the port does not answer. */
export async function readPort(address: Address, path: string, nowMs: number): Promise<PortFacts | undefined> {
  const [certificate, weakSuite, anonymous] = await Promise.all([
    certificateOf(address),
    acceptedSuite(address),
    statusFor(address, path),
  ]);
  if (certificate === undefined || weakSuite === undefined || anonymous === undefined) return undefined;
  const isTls = certificate !== '';
  return { isTls, isOverdue: isTls && isOverdue(certificate, nowMs), weakSuite, anonymous };
}

/** The certificate of a port in PEM; '' if the handshake fails. Undefined if the port does not answer. */
export function certificateOf(address: Address): Promise<string | undefined> {
  return handshake(address, {}, (socket) => socket.getPeerX509Certificate()?.toString() ?? '', '');
}

export function isOverdue(certificatePem: string, nowMs: number): boolean {
  return renewalMs(certificatePem) + renewalGraceMs < nowMs;
}

/** Whether one of the CAs has signed the certificate of a port. Undefined if the port does not answer. */
export function isSignedBy(address: Address, ca: readonly string[]): Promise<boolean | undefined> {
  const options = { ca: [...ca], checkServerIdentity: () => undefined };
  return handshake(address, options, (socket) => socket.authorized, undefined);
}

function acceptedSuite(address: Address): Promise<string | undefined> {
  const options = { ciphers: weakSuites, minVersion: 'TLSv1.2', maxVersion: 'TLSv1.2' } as const;
  return handshake(address, options, (socket) => socket.getCipher().standardName, 'none');
}

function handshake<T>(
  { host, port }: Address,
  options: ConnectionOptions,
  read: (socket: TLSSocket) => T,
  refused: T | undefined,
): Promise<T | undefined> {
  return new Promise((resolve) => {
    const socket = connect({ host, port, rejectUnauthorized: false, timeout: timeoutMs, ...options });
    const end = (answer: T | undefined): void => {
      resolve(answer);
      socket.destroy();
    };
    socket.once('secureConnect', () => end(read(socket)));
    socket.once('timeout', () => end(undefined));
    socket.once('error', (error) => end(isUnreachable(error) ? undefined : refused));
  });
}

/** Undefined if the port does not answer. */
export function statusFor(
  { host, port }: Address,
  path: string,
  client?: ClientCertificate,
): Promise<Status | undefined> {
  return new Promise((resolve) => {
    const sent = request(
      { host, port, path, rejectUnauthorized: false, agent: false, timeout: timeoutMs, ...client },
      (answer) => {
        resolve(answer.statusCode);
        answer.destroy();
      },
    );
    sent.once('timeout', () => sent.destroy(Object.assign(new Error('no answer'), { code: 'ETIMEDOUT' })));
    sent.once('error', (error) => resolve(isUnreachable(error) ? undefined : 'closed'));
    sent.end();
  });
}

function isUnreachable(error: NodeJS.ErrnoException): boolean {
  return ['ECONNREFUSED', 'EHOSTUNREACH', 'ENETUNREACH', 'ETIMEDOUT'].includes(error.code ?? '');
}
