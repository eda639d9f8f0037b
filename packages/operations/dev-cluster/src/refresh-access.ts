import { dirname, join } from 'node:path';
import { ensureAccess } from '@trireme/adapter-credentials';
import { writeFileAtomically } from '@trireme/adapter-system';
import { type ClusterSecrets, caBundle } from '@trireme/membership';
import { ensureCertificate } from '@trireme/membership/host';
import { certificateFiles, readSecrets, systemPki } from '@trireme/membership/node';
import type { ClusterSpec } from './cluster-spec.ts';
import type { Home } from './home.ts';
import { refreshMerged } from './merged-kubeconfigs.ts';

/** Makes sure that the administrator's certificate and kubeconfigs are valid. */
export async function refreshAccess(
  home: Home,
  spec: ClusterSpec,
  secrets: ClusterSecrets,
  nowMs: number,
): Promise<void> {
  const ca = caBundle(secrets);
  const files = certificateFiles(dirname(home.etcdClient.cert));
  const subject = { commonName: 'kubernetes-admin', organizations: ['system:masters'] };
  const issued = await ensureCertificate(
    { pki: systemPki, files },
    'admin',
    secrets.ca,
    { subject, usages: ['client'] },
    nowMs,
  );
  writeFileAtomically(home.etcdClient.ca, ca, 0o644);
  const access = {
    server: `https://127.0.0.1:${spec.port}`,
    ca,
    cert: issued.certificatePem,
    key: issued.privateKeyPem,
  };
  await ensureAccess(home.adminKubeconfig, spec.name, access);
  // An unreadable kubeconfig of the user must not prevent a start. `kubeconfig --merge` reports the problem.
  await refreshMerged(home, spec.name, access).catch(() => undefined);
}

/** The secrets of a cluster that `up` created here. Every member has a copy; the newest counts. */
export function readClusterSecrets(home: Home, spec: ClusterSpec): ClusterSecrets | undefined {
  const copies = spec.members.flatMap(({ ordinal }) => readSecrets(join(home.memberDirectory(ordinal), 'pki')) ?? []);
  return copies.toSorted((a, b) => b.generation - a.generation)[0];
}
