import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type Ca, createCa, type Issued, issue } from '@trireme/pki';

export interface CertificateFiles {
  readonly cert: string;
  readonly key: string;
}

/** Certificate files of a cluster on loopback. */
export interface ClusterCertificates {
  readonly ca: Ca;
  readonly caFile: string;
  readonly client: { readonly ca: string; readonly cert: string; readonly key: string };
  /** For each member: the certificates for clients and for peers. */
  readonly members: readonly { readonly serving: CertificateFiles; readonly peer: CertificateFiles }[];
}

/** One CA with P-256 keys, shared by all contenders. */
export async function makeCertificates(
  directory: string,
  memberCount: number,
  nowMs: number,
): Promise<ClusterCertificates> {
  const ca = await createCa({ subject: { commonName: 'bench' }, validDays: 30, nowMs });
  const caFile = join(directory, 'ca.crt');
  await writeFile(caFile, ca.certificatePem);
  const make = (commonName: string, organizations: readonly string[] = []): Promise<Issued> =>
    issue(ca, {
      subject: { commonName, organizations },
      // etcd's gateway uses the serving certificate as a client of its own member.
      usages: ['server', 'client'],
      names: { dns: ['localhost'], ips: ['127.0.0.1'] },
      validDays: 30,
      nowMs,
    });
  const save = async (name: string, issued: Issued): Promise<CertificateFiles> => {
    const files = { cert: join(directory, `${name}.crt`), key: join(directory, `${name}.key`) };
    await writeFile(files.cert, issued.certificatePem);
    await writeFile(files.key, issued.privateKeyPem, { mode: 0o600 });
    return files;
  };
  const members: { serving: CertificateFiles; peer: CertificateFiles }[] = [];
  for (let number = 1; number <= memberCount; number++)
    members.push({
      serving: await save(`serving-${number}`, await make('bench')),
      // Our members identify each other by this name; etcd accepts any.
      peer: await save(`peer-${number}`, await make(`member-${number}`)),
    });
  const client = await make('bench-client', ['system:masters']);
  return {
    ca,
    caFile,
    client: { ca: ca.certificatePem, cert: client.certificatePem, key: client.privateKeyPem },
    members,
  };
}
