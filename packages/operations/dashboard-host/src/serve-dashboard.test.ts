import { hash } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createHttpsServer, type HttpsServer } from '@trireme/adapter-http';
import { emptyBytes, fromUtf8 } from '@trireme/base';
import { createCluster, type ServedCluster } from '@trireme/cluster/node';
import { createCa, issue } from '@trireme/pki';
import { type HttpHandler, readBody, silentLogger } from '@trireme/ports';
import { exportJWK, generateKeyPair, SignJWT } from 'jose';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { json } from './answers.ts';
import { serveDashboard } from './serve-dashboard.ts';

const directory = mkdtempSync(join(tmpdir(), 'dashboard-'));
const origin = 'https://dashboard.example';
const keys = await generateKeyPair('RS256');
const keySet = { keys: [await exportJWK(keys.publicKey)] };
let cluster: ServedCluster;
let servers: HttpsServer[] = [];
const clientSecret = 'example-secret_1';
let issuer: string;
let root: string;

const tokenWith = (claims: object = {}): Promise<string> =>
  new SignJWT({ iss: issuer, aud: 'kubernetes', sub: 'ada', ...claims })
    .setProtectedHeader({ alg: 'RS256' })
    .setIssuedAt()
    .setExpirationTime('1h')
    .sign(keys.privateKey);
const documents = (path: string): object =>
  path === '/keys'
    ? keySet
    : {
        issuer,
        jwks_uri: `${issuer}/keys`,
        authorization_endpoint: `${issuer}/authorize`,
        token_endpoint: `${issuer}/token`,
        token_endpoint_auth_methods_supported: ['client_secret_basic', 'client_secret_post'],
      };

/** The code is the query of the authorization request, so the provider needs no state to check PKCE. */
const provider: HttpHandler = async ({ path, headers, body }) => {
  if (path !== '/token') return json(documents(path));
  const form = new URLSearchParams(fromUtf8((await readBody(body, 4096)) ?? emptyBytes));
  // As Google, it does not decode the escapes in the header.
  const secret = form.get('client_secret') ?? atob(headers.authorization?.slice('Basic '.length) ?? '').split(':')[1];
  if (secret !== clientSecret) return json({ error: 'invalid_client' }, 401);
  const asked = new URLSearchParams(form.get('code') ?? '');
  if (hash('sha256', form.get('code_verifier') ?? '', 'base64url') !== asked.get('code_challenge'))
    return json({ error: 'invalid_grant' }, 400);
  return json({
    access_token: 'unused',
    token_type: 'Bearer',
    id_token: await tokenWith({ nonce: asked.get('nonce') }),
  });
};

beforeAll(async () => {
  const validity = { validDays: 1, nowMs: Date.now() };
  const ca = await createCa({ subject: { commonName: 'ca' }, ...validity });
  const own = await issue(ca, {
    subject: { commonName: 'provider' },
    names: { ips: ['127.0.0.1'] },
    usages: ['server'],
    ...validity,
  });
  const listen = { host: '127.0.0.1', port: 0 };
  const tls = { cert: own.certificatePem, key: own.privateKeyPem };
  servers = [await createHttpsServer({ handler: provider, listen: [listen], tls, logger: silentLogger })];
  issuer = `https://127.0.0.1:${servers[0]?.addresses[0]?.port}`;
  const trusted = { issuer: { url: issuer, audiences: ['kubernetes'], certificateAuthority: ca.certificatePem } };
  const settings = { jwt: [{ ...trusted, claimMappings: { username: { claim: 'sub', prefix: '' } } }] };
  cluster = await createCluster({ https: true, nodes: 0, access: { authentication: () => settings } });
  cluster.serve({ url: issuer }, ({ url }) => Response.json(documents(new URL(url).pathname)));
  const { server, 'certificate-authority-data': caData } = JSON.parse(cluster.kubeconfig).clusters[0].cluster;
  const caFile = join(directory, 'ca.crt');
  writeFileSync(caFile, caData, 'base64');
  writeFileSync(join(directory, 'index.html'), '');
  const openId = {
    issuerUrl: issuer,
    clientId: 'kubernetes',
    clientSecret,
    scopes: 'openid',
    ca: ca.certificatePem,
    url: `${origin}/`,
  };
  servers.push(await serveDashboard({ cluster: 'test', server, caFile, listen, openId, directory }));
  root = `http://127.0.0.1:${servers[1]?.addresses[0]?.port}/`;
  await cluster.waitFor("the provider's keys", async () => (await signIn(await tokenWith())).ok);
});
afterAll(async () => {
  await Promise.all(servers.map((server) => server.close(0)));
  await cluster?.stop();
  rmSync(directory, { recursive: true });
});

const get = (path: string, cookie = '') => fetch(`${root}${path}`, { headers: { cookie }, redirect: 'manual' });
const post = (path: string, body: object, headers = {}) =>
  fetch(`${root}${path}`, {
    method: 'POST',
    headers: { origin, 'content-type': 'application/json', ...headers },
    body: JSON.stringify(body),
  });
const signIn = (token: string, headers = {}) => post('login', { token }, headers);
const cookieOf = ({ headers }: Response): string =>
  headers
    .getSetCookie()
    .map((cookie) => cookie.split(';')[0])
    .join('; ');
const whoAmI = (headers: object) =>
  post(
    'k8s/apis/authentication.k8s.io/v1/selfsubjectreviews',
    { apiVersion: 'authentication.k8s.io/v1', kind: 'SelfSubjectReview' },
    headers,
  );

it('has no rights without a user, and only those of the user after', async () => {
  expect((await get('k8s/version')).status).toBe(401);
  expect((await signIn('wrong')).status).toBe(401);
  expect((await signIn(await tokenWith(), { 'content-type': 'text/plain' })).status).toBe(415);
  const login = await signIn(`Bearer ${await tokenWith({ padding: 'x'.repeat(4000) })}\n`);
  for (const each of login.headers.getSetCookie())
    expect([each.length < 4096, each]).toEqual([true, expect.stringContaining('HttpOnly; SameSite=Lax; Secure')]);
  const cookie = cookieOf(login);
  expect(await (await get('session', cookie)).json()).toMatchObject({ login: 'token', isSignedIn: true });
  expect(await (await whoAmI({ cookie })).text()).toContain('"username":"ada"');
  expect((await get('k8s/api/v1/secrets', cookie)).status).toBe(403);
  expect((await whoAmI({ cookie, origin: 'https://other.dashboard.example' })).status).toBe(403);
  expect(await (await get('session', cookie.replace(':ey', ':ex'))).json()).toMatchObject({ isSignedIn: false });
  expect((await whoAmI({ cookie: cookieOf(await post('logout', {}, { cookie })) })).status).toBe(401);
});

it('signs in with OpenID, only in the browser that began', async () => {
  const begin = async () => {
    const answer = await get('login/openid');
    const { searchParams: asked } = new URL(answer.headers.get('location') ?? '');
    return { asked, state: asked.get('state') ?? '', code: String(asked), cookie: cookieOf(answer) };
  };
  const finish = ({ state, code, cookie }: Awaited<ReturnType<typeof begin>>) =>
    get(`login/callback?${new URLSearchParams({ state, code })}`, cookie);
  const [own, other] = [await begin(), await begin()];
  expect(own.asked.get('redirect_uri')).toBe(`${origin}/login/callback`);
  expect(await (await finish({ ...own, cookie: '' })).text()).toContain('has not begun');
  expect(await (await finish({ ...own, state: other.state })).text()).toContain('"state"');
  expect(await (await finish({ ...own, code: other.code })).text()).toContain('invalid_grant');
  const done = await finish(own);
  expect(done.headers.get('location')).toBe(`${origin}/`);
  expect(await (await whoAmI({ cookie: cookieOf(done) })).text()).toContain('"username":"ada"');
});
