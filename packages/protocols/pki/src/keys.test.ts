import { X509Certificate } from 'node:crypto';
import { expect, it } from 'vitest';
import { createCa, deriveKeyPair, generateKeyPair, issue } from './index.ts';

const first = await generateKeyPair('ec');

it('a derived key depends on its source and its purpose', async () => {
  const derived = deriveKeyPair(first.privateKeyPem, 'a');
  expect(deriveKeyPair(first.privateKeyPem, 'a')).toEqual(derived);
  const others = [first, deriveKeyPair(first.privateKeyPem, 'b'), deriveKeyPair(derived.privateKeyPem, 'a')];
  expect(others.map(({ publicKeyPem }) => publicKeyPem)).not.toContain(derived.publicKeyPem);
});

it('a CA derived twice verifies the certificates of both', async () => {
  const own = () =>
    createCa({
      subject: { commonName: 'kubelets' },
      validDays: 10,
      nowMs: Date.now(),
      keys: deriveKeyPair(first.privateKeyPem, 'kubelets'),
    });
  const [one, other] = [await own(), await own()];
  const options = { subject: { commonName: 'n1' }, usages: ['server'], validDays: 1, nowMs: Date.now() } as const;
  const issued = new X509Certificate((await issue(one, options)).certificatePem);
  const root = new X509Certificate(other.certificatePem);
  expect([issued.checkIssued(root), issued.verify(root.publicKey)]).toEqual([true, true]);
});
