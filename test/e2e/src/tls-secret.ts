import { createCa, issue } from '@trireme/pki';
import type { Space } from './space.ts';

/** Creates the Secret `certificate` for a host. Returns the options with which a request names that host and verifies it. */
export async function createTlsSecret(space: Space, host: string, issuedMs = Date.now()) {
  const dates = { validDays: 2, nowMs: issuedMs };
  const signer = await createCa({ subject: { commonName: 'tests' }, ...dates });
  const subject = { commonName: host };
  const issued = await issue(signer, { subject, usages: ['server'], names: { dns: [host] }, ...dates });
  const stringData = { 'tls.crt': issued.certificatePem, 'tls.key': issued.privateKeyPem };
  const metadata = { name: 'certificate' };
  await space.apply({ apiVersion: 'v1', kind: 'Secret', type: 'kubernetes.io/tls', metadata, stringData });
  return { servername: host, headers: { host }, ca: signer.certificatePem };
}
