import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { readManifest } from '@trireme/cluster';
import { type CreateClusterOptions, createCluster } from '@trireme/cluster/node';
import { createCa, createSigningRequest, issue } from '@trireme/pki';
import { createVirtualTime } from '@trireme/testkit';
import { createAs, type Demo } from './demo.ts';
import { core, password } from './demo-objects.ts';
import { serveCluster } from './served-cluster.ts';

const images: NonNullable<CreateClusterOptions['images']> = {
  // It has no shell.
  'web:1': {
    serve: (port, _, { podName }) =>
      port === 8080 ? { status: 200, body: `<b>Hello from ${podName}</b>` } : undefined,
    exec: async () => 127,
  },
};

async function objectsWithKeys(): Promise<readonly object[]> {
  const validity = { validDays: 90, nowMs: Date.now() - 3_600_000 };
  const ca = await createCa({ subject: { commonName: 'Example CA' }, ...validity });
  const [subject, names] = [{ commonName: 'shop', organizations: ['sellers'] }, { dns: ['shop.example'] }];
  const { certificatePem, privateKeyPem } = await issue(ca, { subject, names, usages: ['server'], ...validity });
  const stringData = { 'tls.crt': certificatePem, 'tls.key': privateKeyPem, phrase: password };
  const annotations = { 'kubectl.kubernetes.io/last-applied-configuration': JSON.stringify({ stringData }) };
  const request = createSigningRequest(privateKeyPem, subject, names);
  const [apiVersion, signerName] = ['certificates.k8s.io/v1', 'example.com/shops'];
  const metadata = { namespace: 'sample', name: 'sample', annotations };
  const stubPKCS10Request = createSigningRequest(privateKeyPem, subject).replace(/-----.*|\s/g, '');
  const holder = {
    podName: 'a',
    podUID: 'b',
    serviceAccountName: 'c',
    serviceAccountUID: 'd',
    nodeName: 'e',
    nodeUID: 'f',
  };
  return [
    core('Secret', 'sample', 'sample', { metadata, type: 'kubernetes.io/tls', stringData }),
    core('ClusterTrustBundle', undefined, 'sample', { apiVersion, spec: { trustBundle: ca.certificatePem } }),
    core('CertificateSigningRequest', undefined, 'sample', {
      apiVersion,
      spec: { signerName, request: btoa(request), usages: ['server auth'] },
    }),
    core('PodCertificateRequest', 'sample', 'sample', {
      apiVersion,
      spec: { signerName, stubPKCS10Request, ...holder },
    }),
  ];
}

/** A cluster with an object of every kind, most of them named "sample" in the namespace "sample". */
export async function startEveryKind(app: string): Promise<Demo> {
  const objects = readManifest(readFileSync(join(import.meta.dirname, 'testdata/every-kind.yaml')));
  const time = createVirtualTime(Date.now() - 90_000);
  const cluster = await createCluster({ nodes: 1, time, images, capacity: { cpus: 4, memoryBytes: 8 * 2 ** 30 } });
  // The namespace, the definition and the quota need their controllers first.
  for (const [batch, waitMs] of [
    [[...objects.slice(0, 6), ...(await objectsWithKeys())], 5000],
    [objects.slice(6), 85_000],
  ] as const) {
    await cluster.run(createAs(cluster, 'admin', batch));
    await cluster.sleep(waitMs);
  }
  return { cluster, ...(await serveCluster(cluster, time, app)) };
}
