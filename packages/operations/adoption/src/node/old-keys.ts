import { createPrivateKey, X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { createSystemRandom } from '@trireme/adapter-system';
import { messageOf } from '@trireme/base';
import { caMark } from '@trireme/membership';
import { createSecrets, systemPki, writeNextStart, writeSecrets } from '@trireme/membership/node';
import { publicKeyOf } from '@trireme/pki';
import type { OldInstallation } from '../old-installation.ts';
import { type AdoptionRecord, refusal } from './record.ts';

export function readOldKeys({ keys, name }: OldInstallation) {
  const read = (file: string): string => readFileSync(file, 'utf8');
  try {
    const tokenKey = createPrivateKey(read(`${keys.serviceAccount}.key`));
    if (tokenKey.asymmetricKeyType !== 'rsa') throw new Error('the key of service accounts is not an RSA key');
    const privateKeyPem = tokenKey.export({ type: 'pkcs8', format: 'pem' }).toString();
    const names = new X509Certificate(read(`${keys.serving}.crt`)).subjectAltName ?? '';
    return {
      serverCa: { certificatePem: read(`${keys.serverCa}.crt`), privateKeyPem: read(`${keys.serverCa}.key`) },
      clientCa: new X509Certificate(read(`${keys.clientCa}.crt`)),
      serviceAccountKey: { privateKeyPem, publicKeyPem: publicKeyOf(privateKeyPem) },
      hosts:
        names.match(/(?<=DNS:|IP Address:)[^,]+/g)?.filter((host) => !/^(kubernetes(\.default|$)|0:0)/.test(host)) ??
        [],
    };
  } catch (error) {
    throw refusal(
      `read the keys of ${name}: ${messageOf(error)}. Begin on its server, which prints the line for nodes`,
    );
  }
}

/** The new cluster gets a CA of its own, which the old one signs. So it never holds the key of an old CA. */
export async function takeOverKeys({ old, serverDir }: AdoptionRecord, clusterName: string): Promise<void> {
  const { serverCa, clientCa, serviceAccountKey } = readOldKeys(old);
  const secrets = await createSecrets(clusterName, createSystemRandom(), Date.now());
  writeSecrets(join(serverDir, 'pki'), {
    ...secrets,
    serviceAccountKey,
    caCrossPem: await systemPki.crossSign(serverCa, secrets.ca, Date.now()),
    adopted: {
      clientCaPem: clientCa.toString(),
      clientCaName: systemPki.readCertificate(clientCa.toString())?.subject.commonName ?? '',
      caMark: caMark(secrets.ca.certificatePem),
    },
  });
  writeNextStart(serverDir, { type: 'found' });
}
