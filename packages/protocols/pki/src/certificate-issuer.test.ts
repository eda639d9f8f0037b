import { X509Certificate } from 'node:crypto';
import { expect, it } from 'vitest';
import { createCa } from './certificate.ts';
import { createCertificateIssuer } from './certificate-issuer.ts';
import { generateKeyPair } from './keys.ts';
import { createSigningRequest } from './request.ts';

const nowMs = Date.now();
const caOf = (commonName: string) => createCa({ subject: { commonName }, validDays: 10, nowMs });

it('issues certificates of the CA for their use, with the content of the request', async () => {
  const [client, kubelet, keys] = await Promise.all([caOf('a'), caOf('b'), generateKeyPair('ec')]);
  const issuer = createCertificateIssuer({ client, kubelet: async () => kubelet });
  const subject = { commonName: 'system:node:n1', organizations: ['system:nodes'] };
  const names = { dns: ['n1'], emails: ['n1@example.com'], uris: ['spiffe://n1'] };
  const request = createSigningRequest(keys.privateKeyPem, subject, names);
  expect(await issuer.read(request)).toEqual({
    ...subject,
    dnsNames: ['n1'],
    ipAddresses: [],
    emailAddresses: ['n1@example.com'],
    uris: ['spiffe://n1'],
  });
  for (const [use, ca, usage] of [
    ['client', client, '1.3.6.1.5.5.7.3.2'],
    ['kubelet', kubelet, '1.3.6.1.5.5.7.3.1'],
  ] as const) {
    const issued = new X509Certificate(await issuer.issue(request, { use, nowMs, validSeconds: 600 }));
    expect(issued.verify(new X509Certificate(ca.certificatePem).publicKey)).toBe(true);
    expect([issued.keyUsage, issued.checkHost('n1')]).toEqual([[usage], 'n1']);
    expect(Date.parse(issued.validTo) - nowMs).toBeLessThanOrEqual(600_000);
  }
});
