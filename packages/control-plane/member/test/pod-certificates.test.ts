import { X509Certificate } from 'node:crypto';
import { timeText } from '@trireme/api-machinery';
import { createDirectTransport } from '@trireme/apiserver';
import { pemBlocks, pemText } from '@trireme/base';
import { createApiClient } from '@trireme/client';
import { createCluster, type ServedCluster } from '@trireme/cluster/node';
import { createCa, createPodCertificates, createPodKey, issue } from '@trireme/pki';
import { waitFor } from '@trireme/programs';
import { clustertrustbundles, podcertificaterequests, pods, secrets } from '@trireme/schema/resources';
import type { PodCertificateRequest } from '@trireme/schema/types/certificates/v1';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { peerOf } from '../src/index.ts';

const namespace = 'default';
let cluster: ServedCluster;
beforeAll(async () => {
  cluster = await createCluster({ nodes: 2, https: true });
  await cluster.apply(`
apiVersion: v1
kind: Service
metadata: { name: web }
spec: { selector: { app: web }, ports: [{ port: 443 }] }`);
});
afterAll(() => cluster.stop());

const clientOf = (commonName: string, ...organizations: string[]) =>
  createApiClient(createDirectTransport(cluster.handler, peerOf({ commonName, organizations })), {
    time: cluster.time,
  });

async function requestOf(name: string, source: string): Promise<PodCertificateRequest> {
  await cluster.apply(`
apiVersion: v1
kind: Pod
metadata: { name: ${name}, labels: { app: web } }
spec:
  nodeName: node-1
  containers: [{ name: web, image: example/web }]
  volumes: [{ name: tls, projected: { sources: [{ podCertificate: { credentialBundlePath: all.pem, ${source} } }] } }]`);
  return await waitFor(cluster, 'a request', async () => {
    const { items } = await cluster.client
      .resource(podcertificaterequests)
      .list({ fieldSelector: `spec.podName=${name}` });
    return items.find(({ spec, status }) => status?.conditions || spec.signerName !== 'trireme.dev/pod');
  });
}

const bundlesOf = async (signerName: string) =>
  (await cluster.client.resource(clustertrustbundles).list({ fieldSelector: `spec.signerName=${signerName}` })).items;
const runs = (name: string) =>
  waitFor(
    cluster,
    name,
    async () => (await cluster.client.resource(pods).get({ name, namespace })).status?.phase === 'Running',
  );

it.each(['ECDSAP256', 'ECDSAP521', 'ED25519', 'RSA3072'])(
  'the built-in signer certifies a key of the type %s',
  async (keyType) => {
    const name = keyType.toLowerCase();
    const { status } = await requestOf(
      name,
      `signerName: trireme.dev/pod, keyType: ${keyType}, maxExpirationSeconds: 3600`,
    );
    const leaf = new X509Certificate(status?.certificateChain ?? '');
    const [bundle, ...others] = await bundlesOf('trireme.dev/pod');
    expect([leaf.verify(new X509Certificate(bundle?.spec.trustBundle ?? '').publicKey), others]).toEqual([true, []]);
    expect(leaf.subjectAltName).toBe(
      'DNS:web.default.svc, DNS:web.default.svc.cluster.local, URI:spiffe://cluster.local/ns/default/sa/default',
    );
    expect(leaf.validToDate.getTime() - leaf.validFromDate.getTime()).toBe(3_600_000);
    await runs(name);
  },
);

it('the built-in signer gets a new CA when its Secret is deleted, and keeps the old bundle', async () => {
  await requestOf('before', 'signerName: trireme.dev/pod, keyType: ED25519');
  await cluster.client.resource(secrets).delete({ name: 'trireme-pod-ca', namespace: 'kube-system' });
  await requestOf('after', 'signerName: trireme.dev/pod, keyType: ED25519');
  expect(await bundlesOf('trireme.dev/pod')).toHaveLength(2);
});

it('the built-in signer denies annotations', async () => {
  const { status } = await requestOf(
    'noted',
    'signerName: trireme.dev/pod, keyType: ED25519, userAnnotations: { a.io/b: c }',
  );
  expect(status?.conditions).toMatchObject([{ type: 'Denied', reason: 'InvalidUnverifiedUserAnnotations' }]);
});

it('another signer must have the right, and certify the requested key', async () => {
  const request = await requestOf('other', 'signerName: example.com/ca, keyType: ECDSAP384');
  const tools = createPodCertificates('example.com');
  const ca = await tools.createCa(Date.now());
  const answer = async (requestText: string, validSeconds = 7200) => {
    const { publicKey = '' } = (await tools.readRequest(requestText)) ?? {};
    const pod = { publicKey, namespace, serviceAccount: 'default', services: [], nowMs: Date.now(), validSeconds };
    const certificateChain = await tools.issue(ca, pod);
    const { validFromDate: from, validToDate: to } = new X509Certificate(certificateChain);
    const [notBefore, beginRefreshAt, notAfter] = [from.getTime(), from.getTime() + 900_000, to.getTime()].map(
      timeText,
    );
    const conditions = [
      { type: 'Issued', status: 'True', reason: 'Test', message: '', lastTransitionTime: notBefore ?? '' },
    ];
    return { ...request, status: { conditions, certificateChain, notBefore, beginRefreshAt, notAfter } };
  };
  const decide = (object: PodCertificateRequest, client = cluster.client) =>
    client.resource(podcertificaterequests).update(object, { subresource: 'status' });
  const own = request.spec.stubPKCS10Request;
  await expect(decide(await answer((await createPodKey('ED25519')).request))).rejects.toThrow(
    'not issued to the requested public key',
  );
  await expect(decide(await answer(own, 3599))).rejects.toThrow('lifetime must be >= 1 hour');
  await expect(decide(await answer(own, 86_401))).rejects.toThrow('must be <= spec.maxExpirationSeconds');
  await cluster.apply(`
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: { name: writer }
rules: [{ apiGroups: [certificates.k8s.io], resources: [podcertificaterequests/status, clustertrustbundles], verbs: ['*'] }]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: { name: writer }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: writer }
subjects: [{ kind: User, name: writer }]`);
  const writer = clientOf('writer');
  const good = await answer(own);
  await expect(decide(good, writer)).rejects.toThrow('not permitted to "sign"');
  await expect(writer.resource(clustertrustbundles).create(bundleOf(ca.certificatePem))).rejects.toThrow(
    'not permitted to attest',
  );
  const issued = await decide(good);
  await expect(decide({ ...issued, status: {} })).rejects.toThrow('immutable after');
  await runs('other');
});

it.each([
  ['node-2', {}, 'is not the requesting node'],
  ['node-1', { podUID: 'other' }, 'there is no pod'],
  ['node-1', { nodeUID: 'other' }, 'there is no node'],
  ['node-1', { serviceAccountName: 'admin' }, 'differs from running pod'],
  ['node-1', { serviceAccountUID: 'other' }, 'there is no service account'],
  ['node-1', { signerName: 'trireme.dev/pod' }, 'does not mount a podCertificate projected volume'],
  ['node-1', { stubPKCS10Request: 'AAAA' }, 'must be a valid PKCS#10 CSR'],
])('%s cannot ask with %o', async (node, change, message) => {
  const { spec, ...request } = await requestOf('guarded', 'signerName: example.com/ca, keyType: ED25519');
  const forged = { ...request, metadata: { name: 'forged', namespace }, spec: { ...spec, ...change } };
  const client = clientOf(`system:node:${node}`, 'system:nodes');
  await expect(client.resource(podcertificaterequests).create(forged)).rejects.toThrow(message);
});

const bundleOf = (trustBundle: string, name = 'example.com:ca:first') =>
  ({
    apiVersion: 'certificates.k8s.io/v1',
    kind: 'ClusterTrustBundle',
    metadata: { name },
    spec: { signerName: 'example.com/ca', trustBundle },
  }) as const;

it('a trust bundle has only distinct CAs', async () => {
  const options = { subject: { commonName: 'test' }, validDays: 1, nowMs: Date.now() };
  const ca = await createCa(options);
  const leaf = await issue(ca, { ...options, usages: ['server'] });
  const create = (text: string, name?: string) =>
    cluster.client.resource(clustertrustbundles).create(bundleOf(text, name));
  await expect(create('')).rejects.toThrow('at least one trust anchor');
  await expect(create(ca.privateKeyPem)).rejects.toThrow('entry 0 has bad block type: PRIVATE KEY');
  await expect(create(pemText('CERTIFICATE', 'AAAA'))).rejects.toThrow('entry 0 does not parse as X.509');
  await expect(create(ca.certificatePem + leaf.certificatePem)).rejects.toThrow('entry 1 does not have the CA bit set');
  await expect(create(ca.certificatePem.repeat(2))).rejects.toThrow('duplicate trust anchor (indices [0 1])');
  await expect(create(ca.certificatePem, 'first')).rejects.toThrow('must be named with prefix example.com:ca:');
  await create(`# A comment\r\n${ca.certificatePem.replaceAll('\n', '\r\n')}`);
});

it('the CA of the API server is a trust bundle', async () => {
  const { spec } = await waitFor(
    cluster,
    'the bundle',
    async () => (await bundlesOf('kubernetes.io/kube-apiserver-serving'))[0],
  );
  const [, ca = ''] = /"certificate-authority-data": "([^"]+)"/.exec(cluster.kubeconfig) ?? [];
  expect(pemBlocks(spec.trustBundle)).toEqual(pemBlocks(atob(ca)));
});
