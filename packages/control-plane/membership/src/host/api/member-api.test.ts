import { X509Certificate } from 'node:crypto';
import { CodedError, fromUtf8, utf8 } from '@trireme/base';
import { createSigningRequest, generateKeyPair } from '@trireme/pki';
import { type HttpResponse, readBody, silentLogger } from '@trireme/ports';
import { createMemoryKv, createSeededRandom, createVirtualTime } from '@trireme/testkit';
import { describe, expect, it, vi } from 'vitest';
import type { NodeClaim } from '../../admission/node-claim.ts';
import {
  type AgentJoinAnswer,
  type AgentJoinRequest,
  type ServerJoinRequest,
  statusPath,
  tokensPath,
} from '../../messages.ts';
import { createSecrets, nodeKeyOf, systemPki } from '../../node/system-pki.ts';
import { type ListedToken, parseJoinToken } from '../../tokens/token.ts';
import { kubeletCa } from '../certificates/kubelet-ca.ts';
import { createJoinTokens } from '../join/join-tokens.ts';
import { holdSecrets } from '../secrets/held-secrets.ts';
import { joinRoutes } from './join-routes.ts';
import { withMemberApi } from './member-api.ts';
import { json, type MemberRoute } from './member-route.ts';
import { answerTokenRequest } from './token-routes.ts';

const random = createSeededRandom(1);
const secrets = await createSecrets('test', random, Date.now());
const tokens = createJoinTokens({
  kv: createMemoryKv({ time: createVirtualTime() }),
  random,
  nowMs: Date.now,
  first: { server: undefined, agent: undefined },
  cas: () => [secrets.ca],
});
const agentSecret = await tokens.create({ role: 'agent', ttlMs: 3_600_000 });
const serverSecret = await tokens.create({ role: 'server', ttlMs: 3_600_000 });
const network = {
  podCidr: '10.244.0.0/16',
  serviceCidr: '10.96.0.0/16',
  dnsAddress: '10.96.0.10',
  clusterDomain: 'cluster.local',
};
const endpoints = ['https://10.0.0.1:6443', 'https://10.0.0.2:6443'];
const report = { ready: true, memberId: '1', leaderId: '1', term: 2, revision: 3, raftIndex: 4, dataBytes: 5 };
const claims: NodeClaim[] = [];
const audited: Record<string, unknown>[] = [];
const held = holdSecrets(secrets, () => undefined);
const routes: MemberRoute[] = [
  ...joinRoutes({
    time: Date,
    pki: systemPki,
    held,
    settings: { clusterName: 'test', network },
    hosts: { own: ['10.0.0.1', 'fd00::1'], further: ['API.example.com', '10.0.0.100'] },
    endpoints: async () => endpoints,
    claimNode: async (claim) => {
      if (claim.nodeName === 'taken') throw new CodedError('name-taken', 'it belongs to another machine');
      claims.push(claim);
    },
    addMember: async () => ({ memberId: '2', clusterName: 'test', peers: [], replaced: ['7'] }),
  }),
  { method: 'GET', path: statusPath, answer: async () => json(report) },
  { path: tokensPath, answer: (request) => answerTokenRequest({ tokens, held }, request) },
];
const handler = withMemberApi(
  {
    logger: silentLogger,
    tokens,
    async recordRequest({ request, user }, answer) {
      const annotations = new Map<string, string>();
      const response = await answer(annotations);
      audited.push({
        path: request.path,
        user: user?.name,
        status: response.status,
        ...Object.fromEntries(annotations),
      });
      return response;
    },
  },
  routes,
  async () => ({ status: 418, headers: {}, body: utf8('the API') }),
);

const ask = async (
  method: string,
  path: string,
  more: { token?: string; body?: unknown; commonName?: string; organizations?: string[]; from?: string } = {},
) => {
  const headers: Record<string, string> = more.token ? { authorization: `Bearer ${more.token}` } : {};
  const certificate = more.organizations && {
    commonName: more.commonName ?? 'x',
    organizations: more.organizations,
    fingerprint: '',
  };
  const body =
    more.body === undefined ? undefined : utf8(typeof more.body === 'string' ? more.body : JSON.stringify(more.body));
  const response: HttpResponse = await handler(
    { method, path, headers, body },
    { address: more.from ?? '127.0.0.1:41000', certificate },
  );
  return { status: response.status, text: fromUtf8((await readBody(response.body, 1 << 20)) ?? new Uint8Array()) };
};

const keys = await generateKeyPair('ec');
const nodeSubject = `O=system:nodes\nO=trireme:machine:${nodeKeyOf(keys.publicKeyPem).slice(0, 16)}\nCN=system:node:node-9`;
const joinRequest = (nodeName: string): AgentJoinRequest => ({
  nodeName,
  addresses: ['10.0.0.9'],
  kubeletClient: createSigningRequest(keys.privateKeyPem, {
    commonName: 'whatever',
    organizations: ['system:masters'],
  }),
  kubeletServing: createSigningRequest(keys.privateKeyPem, { commonName: 'whatever' }, { dns: ['evil.example'] }),
  proxyClient: createSigningRequest(keys.privateKeyPem, { commonName: 'whatever' }),
});

const serverRequest: ServerJoinRequest = {
  memberId: '2',
  name: 'm2',
  peerUrl: 'https://10.0.0.2:6380',
  readsEncryptedSecrets: true,
};

describe('the member API', () => {
  it('passes other requests to the apiserver', async () => {
    expect(await ask('GET', '/api/v1/pods')).toEqual({ status: 418, text: 'the API' });
  });

  it('serves the CA without authentication, and the status to administrators only', async () => {
    expect((await ask('GET', '/trireme/v1/ca')).text.trim()).toBe(secrets.ca.certificatePem.trim());
    expect((await ask('GET', '/trireme/v1/status')).status).toBe(403);
    expect((await ask('GET', '/trireme/v1/status', { organizations: ['system:nodes'] })).status).toBe(403);
    expect(JSON.parse((await ask('GET', '/trireme/v1/status', { organizations: ['system:masters'] })).text)).toEqual(
      report,
    );
  });

  it('audits tokens by their id, from their creation to each join', async () => {
    const administrator = { organizations: ['system:masters'] };
    audited.length = 0;
    const created = await ask('POST', '/trireme/v1/tokens', {
      ...administrator,
      body: { role: 'server', ttlMs: 60_000 },
    });
    const { secret } = parseJoinToken((JSON.parse(created.text) as { token: string }).token);
    const id = (await tokens.list()).find(({ expiresMs = 0, createdMs }) => expiresMs - createdMs === 60_000)?.id;
    await ask('POST', '/trireme/v1/join/server', { token: secret, body: serverRequest });
    await ask('POST', '/trireme/v1/join/agent', { token: secret, body: joinRequest('node-9') });
    await ask('DELETE', `/trireme/v1/tokens/${id}`, administrator);
    expect(audited).toEqual([
      {
        path: '/trireme/v1/tokens',
        status: 200,
        'trireme.dev/token-id': id,
        'trireme.dev/token-role': 'server',
        'trireme.dev/token-ttl': '60s',
      },
      {
        path: '/trireme/v1/join/server',
        user: `trireme:join-token:${id}`,
        status: 200,
        'trireme.dev/token-id': id,
        'trireme.dev/member': 'm2',
        'trireme.dev/member-id': '2',
        'trireme.dev/peer-url': serverRequest.peerUrl,
        'trireme.dev/removed-member-ids': '7',
      },
      { path: '/trireme/v1/join/agent', status: 401, 'trireme.dev/token-id': id },
      { path: `/trireme/v1/tokens/${id}`, status: 200 },
    ]);
  });

  it('lists all members, for clients of the cluster only', async () => {
    expect((await ask('GET', '/trireme/v1/endpoints')).status).toBe(403);
    const answer = await ask('GET', '/trireme/v1/endpoints', { organizations: ['system:nodes'] });
    expect(JSON.parse(answer.text)).toMatchObject({ endpoints });
  });

  it("signs certificates for the joining node's own name, whatever its signing requests contain", async () => {
    const answer = await ask('POST', '/trireme/v1/join/agent', {
      token: agentSecret,
      body: joinRequest('node-9'),
    });
    const { kubeletClient, kubeletServing, ...rest } = JSON.parse(answer.text) as AgentJoinAnswer;
    expect(rest).toMatchObject({ clusterName: 'test', network, endpoints });
    expect(new X509Certificate(kubeletClient).subject).toBe(nodeSubject);
    const serving = new X509Certificate(kubeletServing);
    expect(serving.subjectAltName).toBe('DNS:node-9, IP Address:10.0.0.9');
    expect(serving.keyUsage).toEqual(['1.3.6.1.5.5.7.3.1']);
    expect(claims.at(-1)).toMatchObject({ nodeName: 'node-9', nodeKey: nodeKeyOf(keys.publicKeyPem) });
  });

  it("signs no expired certificate when this member's clock shows a time before the CA", async () => {
    const nowMs = Date.now();
    const clock = vi.spyOn(Date, 'now').mockReturnValue(nowMs - 400 * 86_400_000);
    const answer = await ask('POST', '/trireme/v1/join/agent', { token: agentSecret, body: joinRequest('node-9') });
    clock.mockRestore();
    const { kubeletClient } = JSON.parse(answer.text) as AgentJoinAnswer;
    expect(new X509Certificate(kubeletClient).validToDate.getTime()).toBeGreaterThan(nowMs);
  });

  it("signs a node's serving certificate with a CA that kubeconfigs do not trust", async () => {
    const body = { ...joinRequest('kubernetes'), addresses: ['10.0.0.1'] };
    const answer = await ask('POST', '/trireme/v1/join/agent', { token: agentSecret, body });
    const { kubeletServing, kubeletClient } = JSON.parse(answer.text) as AgentJoinAnswer;
    const kubelets = await kubeletCa(systemPki, secrets.ca, 'test', Date.now());
    const signedBy = (pem: string): unknown =>
      [secrets.ca, kubelets].map(({ certificatePem }) =>
        new X509Certificate(pem).verify(new X509Certificate(certificatePem).publicKey),
      );
    expect([signedBy(kubeletServing), signedBy(kubeletClient)]).toEqual([
      [false, true],
      [true, false],
    ]);
  });

  it.each([
    ['another machine', '10.0.0.9:41000', 'DNS:n, IP Address:10.0.0.9'],
    ['a machine behind a load balancer', '10.0.0.100:41000', 'DNS:n, IP Address:10.0.0.9'],
    [
      "a member's machine",
      '[fd00::1]:41000',
      'DNS:n, IP Address:10.0.0.9, IP Address:10.0.0.2, IP Address:FD00:0:0:0:0:0:0:1',
    ],
  ])("keeps the API's addresses out of the serving certificate of a node on %s", async (_, from, names) => {
    const body = {
      ...joinRequest('n'),
      addresses: ['10.0.0.9', '10.0.0.2', 'fd00:0::1', '10.96.0.1', '::ffff:10.96.0.1'],
    };
    const answer = await ask('POST', '/trireme/v1/join/agent', { token: agentSecret, body, from });
    expect(new X509Certificate(JSON.parse(answer.text).kubeletServing).subjectAltName).toBe(names);
  });

  it.each(['kubernetes', 'api.example.com'])('refuses a new node %s, but renews an old one', async (name) => {
    const from = '10.0.0.9:41000';
    const body = joinRequest(name);
    expect(await ask('POST', '/trireme/v1/join/agent', { token: agentSecret, body, from })).toEqual({
      status: 400,
      text: expect.stringContaining('is a name of the API'),
    });
    const node = { commonName: `system:node:${name}`, organizations: ['system:nodes'] };
    expect((await ask('POST', '/trireme/v1/renew/agent', { ...node, body, from })).status).toBe(200);
  });

  it("gives no node the name of the API's Service, wherever it asks from", async () => {
    const body = joinRequest('kubernetes.default.svc');
    const node = { commonName: 'system:node:kubernetes.default.svc', organizations: ['system:nodes'] };
    expect((await ask('POST', '/trireme/v1/join/agent', { token: agentSecret, body })).status).toBe(400);
    expect((await ask('POST', '/trireme/v1/renew/agent', { ...node, body })).status).toBe(400);
  });

  it('renews the certificates of a node that shows one, and of no other node', async () => {
    const renew = (commonName: string, organizations: string[]) =>
      ask('POST', '/trireme/v1/renew/agent', { commonName, organizations, body: joinRequest('node-9') });
    const answer = JSON.parse((await renew('system:node:node-9', ['system:nodes'])).text) as AgentJoinAnswer;
    expect(new X509Certificate(answer.kubeletClient).subject).toBe(nodeSubject);
    const refused = [await renew('system:node:node-8', ['system:nodes']), await renew('system:node:node-9', [])];
    expect(refused.map(({ status }) => status)).toEqual([403, 403]);
  });

  it("takes only this cluster's certificate for the name and the key as proof, also an expired one", async () => {
    const otherKey = (await generateKeyPair('ec')).publicKeyPem;
    const certify = (name: string, key = keys.publicKeyPem, ca = secrets.ca) =>
      systemPki.certify(ca, key, { subject: { commonName: `system:node:${name}` }, usages: ['client'] }, 0);
    const wrong = [
      undefined,
      'x',
      certify('n', otherKey),
      certify('m'),
      certify('n', keys.publicKeyPem, secrets.peerCa),
    ];
    claims.length = 0;
    for (const certificate of await Promise.all([certify('n'), ...wrong]))
      await ask('POST', '/trireme/v1/join/agent', { token: agentSecret, body: { ...joinRequest('n'), certificate } });
    expect(claims.map((claim) => claim.hasCertificate)).toEqual([true, ...wrong.map(() => false)]);
  });

  it("renews with an invalid certificate only if it is this cluster's, for the name and the key, and expired or not valid yet", async () => {
    const renew = async (ca: typeof secrets.ca, name: string, key: string, days: number): Promise<number> => {
      const subject = { commonName: `system:node:${name}`, organizations: ['system:nodes'] };
      const invalidCertificatePem = await systemPki.certify(
        ca,
        key,
        { subject, usages: ['client'] },
        Date.now() + days * 86_400_000,
      );
      const request = {
        method: 'POST',
        path: '/trireme/v1/renew/agent',
        headers: {},
        body: utf8(JSON.stringify(joinRequest('n'))),
      };
      return (await handler(request, { address: '10.0.0.9:1', invalidCertificatePem })).status;
    };
    const [own, other] = [keys.publicKeyPem, (await generateKeyPair('ec')).publicKeyPem];
    expect(await renew(secrets.ca, 'n', own, 400)).toBe(200);
    const wrong = [
      renew(secrets.peerCa, 'n', own, 400),
      renew(secrets.ca, 'm', own, 400),
      renew(secrets.ca, 'n', other, 400),
      renew(secrets.peerCa, 'n', own, -400),
    ];
    expect(await Promise.all(wrong)).toEqual([403, 403, 403, 403]);
    expect(await renew(secrets.ca, 'n', own, -400)).toBe(200);
  });

  it('creates, lists and revokes tokens for administrators', async () => {
    const admin = { organizations: ['system:masters'] };
    const create = (body: object) => ask('POST', '/trireme/v1/tokens', { ...admin, body });
    const list = async () => JSON.parse((await ask('GET', '/trireme/v1/tokens', admin)).text) as ListedToken[];
    const { token } = JSON.parse((await create({ role: 'agent', ttlMs: 1e6, description: 'mine' })).text);
    const secret = parseJoinToken(token).secret;
    const join = () => ask('POST', '/trireme/v1/join/agent', { token: secret, body: joinRequest('n') });
    expect((await join()).status).toBe(200);
    const id = (await list()).find(({ description }) => description === 'mine')?.id;
    const revoke = () => ask('DELETE', `/trireme/v1/tokens/${id}`, admin);
    expect([(await revoke()).status, (await revoke()).status]).toEqual([200, 404]);
    expect(await join()).toEqual({ status: 401, text: expect.stringContaining('it was revoked') });
    for (const wrong of [{ role: 'king', ttlMs: 1 }, { role: 'agent' }, { role: 'agent', ttlMs: 1e12 }])
      expect((await create(wrong)).status).toBe(400);
    expect((await ask('GET', '/trireme/v1/tokens', { organizations: ['system:nodes'] })).status).toBe(403);
  });

  it.each([
    ['no token', undefined, joinRequest('n'), 401],
    ["the server's token", serverSecret, joinRequest('n'), 401],
    ['a bad name', agentSecret, joinRequest('Bad Name'), 400],
    ['the name of another machine', agentSecret, joinRequest('taken'), 409],
    ['a name as its address', agentSecret, { ...joinRequest('n'), addresses: ['api.example'] }, 400],
    ['no signing request', agentSecret, { ...joinRequest('n'), kubeletClient: 'x' }, 400],
    ['no JSON', agentSecret, 'hello', 400],
    ['a body without end', agentSecret, 'x'.repeat(70_000), 400],
  ])('refuses an agent with %s', async (_, token, body, status) => {
    expect((await ask('POST', '/trireme/v1/join/agent', { ...(token ? { token } : {}), body })).status).toBe(status);
  });

  it('returns the secrets only to a server with the right token', async () => {
    const body = serverRequest;
    expect((await ask('POST', '/trireme/v1/join/server', { token: agentSecret, body })).status).toBe(401);
    const answer = await ask('POST', '/trireme/v1/join/server', { token: serverSecret, body });
    expect(JSON.parse(answer.text)).toMatchObject({
      memberId: '2',
      secrets: { sealingKey: secrets.sealingKey },
      network,
    });
  });

  it.each([
    ['no id', { memberId: undefined }, 'is not a member id'],
    ['an id that is too large', { memberId: '9007199254740993' }, 'is not a member id'],
    ['no URL', { peerUrl: 'over there' }, 'a member needs a name, and a URL'],
    ['a version that cannot read encrypted Secrets', { readsEncryptedSecrets: undefined }, 'cannot read them'],
  ])('refuses a server with %s', async (_, wrong, message) => {
    const body = { ...serverRequest, ...wrong };
    const answer = await ask('POST', '/trireme/v1/join/server', { token: serverSecret, body });
    expect(answer).toEqual({ status: 400, text: expect.stringContaining(message) });
  });

  it('answers 404 to other paths', async () => {
    expect((await ask('GET', '/trireme/v1/secrets')).status).toBe(404);
  });
});
