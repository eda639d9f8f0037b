import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { connect, createServer, type TLSSocket } from 'node:tls';
import { describe, expect, it, onTestFinished } from 'vitest';
import { certify, createCa, crossSign, issue } from './certificate.ts';
import { generateKeyPair } from './keys.ts';
import { createSigningRequest, readSigningRequest } from './request.ts';

const nowMs = Date.now();
const root = await createCa({ subject: { commonName: 'test ca' }, validDays: 10, nowMs });

describe('certificates', () => {
  it('can be cross-signed by a CA with an RSA key, as kubeadm has', async () => {
    const valid = { validDays: 1, nowMs };
    const old = await createCa({ ...valid, subject: { commonName: 'old' }, keys: await generateKeyPair('rsa') });
    const [cross, issuer] = [new X509Certificate(crossSign(old, root, valid)), new X509Certificate(old.certificatePem)];
    expect([cross.checkIssued(issuer), cross.verify(issuer.publicKey)]).toEqual([true, true]);
  });

  it('contain subject, names and usages, and are signed by their CA', async () => {
    const issued = await issue(root, {
      subject: { commonName: 'system:node:n1', organizations: ['system:nodes', 'second, with comma'] },
      usages: ['server', 'client'],
      names: { dns: ['n1', 'localhost'], ips: ['127.0.0.1', 'fd00::1'] },
      validDays: 1,
      nowMs,
    });
    const certificate = new X509Certificate(issued.certificatePem);
    expect(certificate.verify(new X509Certificate(root.certificatePem).publicKey)).toBe(true);
    expect(certificate.checkHost('localhost')).toBe('localhost');
    expect(certificate.checkIP('127.0.0.1')).toBe('127.0.0.1');
    expect(certificate.checkHost('other')).toBeUndefined();
    expect(certificate.keyUsage).toEqual(['1.3.6.1.5.5.7.3.1', '1.3.6.1.5.5.7.3.2']);
    expect(certificate.ca).toBe(false);
    expect(new Date(certificate.validTo).getTime()).toBeLessThanOrEqual(nowMs + 86_400_000);
  });

  it('work for mutual TLS, which refuses certificates of another CA', async () => {
    const stranger = await createCa({ subject: { commonName: 'test ca' }, validDays: 1, nowMs });
    const of = (ca: typeof root, name: string) =>
      issue(ca, {
        subject: { commonName: name },
        usages: ['server', 'client'],
        names: { dns: ['localhost'] },
        validDays: 1,
        nowMs,
      });
    const [server, client, intruder] = await Promise.all([of(root, 's'), of(root, 'c'), of(stranger, 'c')]);
    const seen: string[] = [];
    const listener = createServer(
      {
        cert: server.certificatePem,
        key: server.privateKeyPem,
        ca: root.certificatePem,
        requestCert: true,
        rejectUnauthorized: true,
      },
      (socket: TLSSocket) => {
        seen.push(String(socket.getPeerCertificate().subject.CN));
        socket.end('welcome');
      },
    ).listen(0, '127.0.0.1');
    await once(listener, 'listening');
    const address = listener.address();
    const port = typeof address === 'object' && address ? address.port : 0;
    const talk = async (who: typeof client): Promise<string> => {
      const socket = connect({
        port,
        host: '127.0.0.1',
        servername: 'localhost',
        ca: root.certificatePem,
        cert: who.certificatePem,
        key: who.privateKeyPem,
      });
      let text = '';
      socket.on('data', (data) => {
        text += data;
      });
      await Promise.race([once(socket, 'close'), once(socket, 'error').then(() => undefined)]);
      return text;
    };
    try {
      expect(await talk(client)).toBe('welcome');
      expect(await talk(intruder)).toBe('');
      expect(seen).toEqual(['c']);
    } finally {
      listener.close();
    }
  });
});

it('a cross-signed CA serves clients that trust the former one, the new one, or both', async () => {
  const next = await createCa({ subject: { commonName: 'next ca' }, validDays: 10, nowMs });
  const own = await issue(next, {
    subject: { commonName: 's' },
    usages: ['server'],
    names: { dns: ['localhost'] },
    validDays: 1,
    nowMs,
  });
  const cert = `${own.certificatePem}${crossSign(root, next, { validDays: 10, nowMs })}`;
  const listener = createServer({ cert, key: own.privateKeyPem }, (socket) => socket.end()).listen(0, '127.0.0.1');
  onTestFinished(() => void listener.close());
  await once(listener, 'listening');
  const { port } = listener.address() as AddressInfo;
  const stranger = await createCa({ subject: { commonName: 'next ca' }, validDays: 1, nowMs });
  const accepts = async (...cas: readonly (typeof root)[]): Promise<boolean> => {
    const ca = cas.map(({ certificatePem }) => certificatePem).join('');
    const socket = connect({ port, host: '127.0.0.1', servername: 'localhost', ca });
    const accepted = await once(socket, 'secureConnect').then(
      () => true,
      () => false,
    );
    socket.destroy();
    return accepted;
  };
  expect([await accepts(root), await accepts(next), await accepts(next, root)]).toEqual([true, true, true]);
  expect(await accepts(stranger)).toBe(false);
});

describe('signing requests', () => {
  it('keep subject and names, and give a certificate for their key', async () => {
    const keys = await generateKeyPair('ec');
    const pem = createSigningRequest(
      keys.privateKeyPem,
      { commonName: 'system:node:n2', organizations: ['system:nodes'] },
      { ips: ['10.0.0.2'], dns: ['n2'] },
    );
    const request = readSigningRequest(pem);
    expect(request.subject).toEqual({ commonName: 'system:node:n2', organizations: ['system:nodes'] });
    expect(request.names).toEqual({ dns: ['n2'], ips: ['10.0.0.2'], emails: [], uris: [] });
    const certificate = new X509Certificate(
      certify(root, request.publicKeyPem, { subject: request.subject, usages: ['client'], validDays: 1, nowMs }),
    );
    expect(certificate.publicKey.export({ type: 'spki', format: 'pem' })).toBe(keys.publicKeyPem);
  });

  it('are refused without a signature by their key', async () => {
    const keys = await generateKeyPair('ec');
    const pem = createSigningRequest(keys.privateKeyPem, { commonName: 'a' });
    const der = Buffer.from(pem.replaceAll(/-----[^-]+-----|\n/g, ''), 'base64');
    const last = der.length - 1;
    der[last] = (der[last] ?? 0) ^ 1;
    const forged = `-----BEGIN CERTIFICATE REQUEST-----\n${der.toString('base64')}\n-----END CERTIFICATE REQUEST-----\n`;
    expect(() => readSigningRequest(forged)).toThrow('signature does not match');
    expect(() => readSigningRequest('hello')).toThrow('not a PEM encoded');
  });
});
