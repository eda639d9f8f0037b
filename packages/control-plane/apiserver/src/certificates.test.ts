import { toBase64, utf8 } from '@trireme/base';
import type { CertificateIssuer, CertificateRequest } from '@trireme/ports';
import { beforeEach, describe, expect, it } from 'vitest';
import { type Answer, startTestServer, type TestServer } from './testing/harness.ts';

const requests = '/apis/certificates.k8s.io/v1/certificatesigningrequests';
const pem = (label: string, text: string): string => `-----BEGIN ${label}-----\n${text}\n-----END ${label}-----\n`;

const certificate = (content: string): string => pem('CERTIFICATE', toBase64(utf8(content)));

/** Requests are JSON between PEM lines, so that tests can read them. */
const issuer: CertificateIssuer = {
  async read(requestPem) {
    const [, text = ''] = requestPem.split('\n');
    const none = { organizations: [], dnsNames: [], ipAddresses: [], emailAddresses: [], uris: [] };
    return { ...none, ...(JSON.parse(text) as Pick<CertificateRequest, 'commonName'>) };
  },
  issue: async (requestPem, { use, validSeconds }) =>
    certificate(`${use} ${validSeconds} ${(await issuer.read(requestPem)).commonName}`),
};

let test: TestServer;
beforeEach(async () => {
  test = await startTestServer({ options: { certificates: issuer } });
});

const ask = (content: object, spec: object = {}, options = {}): Promise<Answer> => {
  const request = toBase64(utf8(pem('CERTIFICATE REQUEST', JSON.stringify(content))));
  const signerName = 'kubernetes.io/kube-apiserver-client';
  const complete = { request, signerName, usages: ['client auth'], username: 'somebody else', ...spec };
  return test.ask('POST', requests, { metadata: { name: 'ann' }, spec: complete }, options);
};
const decide = async (type: string, options = {}): Promise<Answer> => {
  const { json } = await test.ask('GET', `${requests}/ann`);
  const status = { conditions: [{ type, status: 'True', reason: 'Test' }] };
  return test.ask('PUT', `${requests}/ann/approval`, { ...json, status }, options);
};
const outcome = async (): Promise<unknown> => {
  await test.time.settle();
  const { status } = (await test.ask('GET', `${requests}/ann`)).json;
  return (status?.certificate as unknown) ?? status?.conditions;
};

describe('a certificate signing request', () => {
  it('names its author, and gets a certificate after its approval', async () => {
    const user = { name: 'admin', groups: ['system:masters'] };
    expect((await ask({ commonName: 'ann' }, {}, { user })).json.spec).toMatchObject({ username: 'admin' });
    expect(await outcome()).toBeUndefined();
    expect((await decide('Approved')).json.status?.conditions).toMatchObject([{ lastUpdateTime: expect.any(String) }]);
    expect(await outcome()).toBe(toBase64(utf8(certificate('client 31536000 ann'))));
  });

  it('gets none after its denial, and fails if its signer refuses it', async () => {
    await ask({ commonName: 'ann' });
    await decide('Denied');
    expect(await outcome()).toMatchObject([{ type: 'Denied' }]);
    await test.ask('DELETE', `${requests}/ann`);
    await ask({ commonName: 'ann' }, { usages: ['server auth'] });
    await decide('Approved');
    const message = 'invalid usage for client certificate: server auth';
    expect(await outcome()).toMatchObject([{ type: 'Approved' }, { type: 'Failed', message }]);
  });

  it('keeps its decision when a signer sends another version of it', async () => {
    await ask({ commonName: 'ann' }, { signerName: 'example.com/own' });
    const { json } = await decide('Approved');
    const status = { conditions: [{ type: 'Approved', status: 'False' }] };
    expect((await test.ask('PUT', `${requests}/ann/status`, { ...json, status })).json.status).toEqual(json.status);
  });

  it.each([
    ['readable', 200],
    ['damaged', 422],
  ])('answers a signer whose second certificate is %s with %i', async (content, code) => {
    const readCertificate = async (base64: string) => (base64 === toBase64(utf8('readable')) ? {} : undefined);
    const pods = { readCertificate } as CertificateIssuer['pods'];
    test = await startTestServer({ options: { certificates: { ...issuer, pods } } });
    const { json } = await ask({ commonName: 'ann' }, { signerName: 'example.com/own' });
    const status = { certificate: toBase64(utf8(certificate('readable') + certificate(content))) };
    expect((await test.ask('PUT', `${requests}/ann/status`, { ...json, status })).status).toBe(code);
  });

  it('cannot ask for all rights', async () => {
    const { status, json } = await ask({ commonName: 'ann', organizations: ['system:masters'] });
    expect([status, json.message]).toEqual([
      403,
      expect.stringContaining(
        'use of kubernetes.io/kube-apiserver-client signer with system:masters group is not allowed',
      ),
    ]);
  });

  it.each([
    ['RSA', ['client auth', 'digital signature', 'key encipherment']],
    ['ECDSA', ['client auth', 'digital signature']],
  ])('of a kubelet with an %s key is approved if its author may create it', async (_, usages) => {
    const spec = { signerName: 'kubernetes.io/kube-apiserver-client-kubelet', usages };
    const node = { name: 'system:node:n1', groups: ['system:nodes'] };
    const content = { commonName: node.name, organizations: node.groups };
    await ask(content, spec, { user: node });
    expect(await outcome()).toBeUndefined();
    await test.ask('DELETE', `${requests}/ann`);
    const role = 'system:certificates.k8s.io:certificatesigningrequests:selfnodeclient';
    const roleRef = { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', name: role };
    const subjects = [{ apiGroup: 'rbac.authorization.k8s.io', kind: 'Group', name: 'system:nodes' }];
    const bindings = '/apis/rbac.authorization.k8s.io/v1/clusterrolebindings';
    await test.ask('POST', bindings, { metadata: { name: 'renew' }, roleRef, subjects });
    await test.time.settle();
    await ask({ ...content, commonName: 'system:node:n2' }, spec, { user: node });
    expect(await outcome()).toBeUndefined();
    await test.ask('DELETE', `${requests}/ann`);
    await ask(content, spec, { user: node });
    await expect.poll(outcome).toBe(toBase64(utf8(certificate('client 31536000 system:node:n1'))));
  });

  it('for the name of an agent waits for a person', async () => {
    const spec = {
      signerName: 'kubernetes.io/kube-apiserver-client-kubelet',
      usages: ['client auth', 'digital signature'],
    };
    await test.ask('POST', '/api/v1/nodes', { metadata: { name: 'n1', annotations: { 'trireme.dev/node-key': 'a' } } });
    await test.time.settle();
    await ask({ commonName: 'system:node:n1', organizations: ['system:nodes'] }, spec);
    expect(await outcome()).toBeUndefined();
    await test.ask('DELETE', `${requests}/ann`);
    await ask({ commonName: 'system:node:n2', organizations: ['system:nodes'] }, spec);
    expect(await outcome()).toBeDefined();
  });

  it('is approved and signed only with permission for its signer', async () => {
    const rules = [{ apiGroups: ['certificates.k8s.io'], resources: ['*'], verbs: ['get', 'update'] }];
    const rbac = '/apis/rbac.authorization.k8s.io/v1';
    await test.ask('POST', `${rbac}/clusterroles`, { metadata: { name: 'clerk' }, rules });
    const roleRef = { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', name: 'clerk' };
    const subjects = [{ apiGroup: 'rbac.authorization.k8s.io', kind: 'User', name: 'bob' }];
    await test.ask('POST', `${rbac}/clusterrolebindings`, { metadata: { name: 'clerk' }, roleRef, subjects });
    await test.time.settle();
    await ask({ commonName: 'ann' });
    const options = { user: { name: 'bob' } };
    expect((await decide('Approved', options)).json.message).toContain('user not permitted to approve requests with');
    const { json } = await test.ask('GET', `${requests}/ann`);
    const status = { certificate: toBase64(utf8(pem('CERTIFICATE', 'AAAA'))) };
    const signed = await test.ask('PUT', `${requests}/ann/status`, { ...json, status }, options);
    expect(signed.json.message).toContain('user not permitted to sign requests with');
  });
});

it('the health of the control plane is computed', async () => {
  const { json, headers } = await test.ask('GET', '/api/v1/componentstatuses');
  expect(headers.warning).toContain('v1 ComponentStatus is deprecated in v1.19+');
  const items = json.items as unknown as readonly { metadata: { name: string }; conditions: readonly object[] }[];
  expect(items.map(({ metadata, conditions }) => [metadata.name, conditions[0]])).toEqual([
    ['controller-manager', expect.objectContaining({ status: 'False' })],
    ['etcd-0', { type: 'Healthy', status: 'True', message: 'ok' }],
    ['scheduler', expect.objectContaining({ status: 'False' })],
  ]);
  expect((await test.ask('GET', '/api/v1/componentstatuses/etcd-0')).status).toBe(200);
  expect((await test.ask('GET', '/api/v1/componentstatuses/other')).status).toBe(404);
  expect((await test.ask('DELETE', '/api/v1/componentstatuses/etcd-0')).status).toBe(405);
});
