import { X509Certificate } from 'node:crypto';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { silentLogger } from '@trireme/ports';
import { createSeededRandom, createVirtualTime } from '@trireme/testkit';
import { afterEach, expect, it } from 'vitest';
import { certificateFiles } from '../../node/member-files.ts';
import { createSecrets, systemPki } from '../../node/system-pki.ts';
import { holdSecrets } from '../secrets/held-secrets.ts';
import { kubeletBundle } from './kubelet-ca.ts';
import { apiSigning, ensureCertificate, renewedCertificate } from './renewed-certificate.ts';

const dayMs = 86_400_000;
const directory = mkdtempSync(join(tmpdir(), 'renewed-'));
const [pki, files] = [systemPki, certificateFiles(directory)];
afterEach(() => rmSync(directory, { recursive: true, force: true }));

it('a running process replaces its certificate before it expires', async () => {
  const time = createVirtualTime();
  const secrets = await createSecrets('c', createSeededRandom(1), time.now());
  const held = holdSecrets(secrets, () => undefined);
  const options = { subject: { commonName: 'kube-apiserver' }, usages: ['server'] as const };
  const tls = await renewedCertificate(
    { time, logger: silentLogger, pki, files, held },
    'apiserver',
    apiSigning,
    options,
  );
  const first = tls();
  const ends = (): number => new Date(new X509Certificate(tls().cert).validTo).getTime();
  time.skewWallClock(290 * dayMs);
  await time.advance(5000);
  expect(tls()).toBe(first);
  time.skewWallClock(10 * dayMs);
  await time.advance(5000);
  // Issuing runs in real time, not on the virtual clock.
  await expect.poll(tls).not.toBe(first);
  expect(ends() - time.now()).toBeGreaterThan(300 * dayMs);
  expect(tls().clientCa).toBe(secrets.ca.certificatePem);

  const { ca } = await createSecrets('c', createSeededRandom(2), time.now());
  const before = tls();
  await held.replace({ ...secrets, ca, caCrossPem: 'the cross certificate' });
  expect(tls().cert).not.toBe(before.cert);
  expect(tls().cert).toContain('the cross certificate');
  expect(new X509Certificate(tls().cert).verify(new X509Certificate(ca.certificatePem).publicKey)).toBe(true);
});

it('a server whose clock jumps past the end of its certificate stays valid for clients with a right clock', async () => {
  const rightMs = Date.UTC(2026, 0);
  const { ca } = await createSecrets('c', createSeededRandom(1), rightMs);
  const spec = { subject: { commonName: 'kube-apiserver' }, usages: ['server'] as const };
  const at = async (ms: number) => {
    const { certificatePem } = await ensureCertificate({ pki, files }, 'apiserver', ca, spec, ms);
    const { validFromDate, validToDate } = new X509Certificate(certificatePem);
    return [validFromDate, validToDate].map((date) => Math.round((date.getTime() - rightMs) / dayMs) + 0);
  };
  await at(rightMs);
  expect(await at(rightMs + 425 * dayMs)).toEqual([0, 790]);
  expect(await at(rightMs + 2000 * dayMs)).toEqual([1541, 2365]);
});

it("keeps the kubelets' CA until the cluster's CA changes", async () => {
  const [own, other] = [
    await createSecrets('c', createSeededRandom(1), 0),
    await createSecrets('c', createSeededRandom(2), 0),
  ];
  const first = await kubeletBundle({ pki, files }, own, 'c', 0);
  expect(await kubeletBundle({ pki, files }, own, 'c', 0)).toBe(first);
  expect(await kubeletBundle({ pki, files }, other, 'c', 0)).not.toBe(first);
});

it('replaces a kept certificate if its subject has changed, for example when a client leaves system:masters', async () => {
  const ca = await pki.createCa('ca', 0);
  const of = async (organizations?: readonly string[]) => {
    const subject = { commonName: 'a client, of kubelets', ...(organizations && { organizations }) };
    return (await ensureCertificate({ pki, files }, 'client', ca, { subject, usages: ['client'] }, 0)).certificatePem;
  };
  const master = await of(['system:masters']);
  expect(await of(['system:masters'])).toBe(master);
  const plain = await of();
  expect(plain).not.toBe(master);
  expect(await of([])).toBe(plain);
});

it('replaces a certificate whose key file is empty or of another pair', async () => {
  const ca = await pki.createCa('ca', 0);
  const ensure = () =>
    ensureCertificate({ pki, files }, 'peer', ca, { subject: { commonName: 'p' }, usages: ['client'] }, 0);
  for (const key of ['', ca.privateKeyPem]) {
    const before = await ensure();
    files.write('peer.key', key);
    expect((await ensure()).certificatePem).not.toBe(before.certificatePem);
  }
});
