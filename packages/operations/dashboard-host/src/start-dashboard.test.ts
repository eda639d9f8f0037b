import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { request } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createCluster, execTable, type ServedCluster } from '@trireme/cluster/node';
import { contextTarget } from '@trireme/target';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type Dashboard, startDashboard } from './start-dashboard.ts';

const directory = mkdtempSync(join(tmpdir(), 'dashboard-'));
const podPath = 'api/v1/namespaces/default/pods/web';
mkdirSync(join(directory, 'app'));
let cluster: ServedCluster;
let dashboard: Dashboard;
let root: URL;
let cookie: string;

beforeAll(async () => {
  cluster = await createCluster({
    https: true,
    nodes: 2,
    images: { web: { exec: execTable({ hostname: () => 'web\n' }) } },
  });
  await cluster.apply(
    '{ apiVersion: v1, kind: Pod, metadata: { name: web }, spec: { nodeName: node-1, containers: [{ name: web, image: web }] } }',
  );
  writeFileSync(join(directory, 'app/index.html'), '<meta name="csp-nonce" content="" />');
  writeFileSync(join(directory, 'app/app.js'), 'export {}');
  const kubeconfig = join(directory, 'kubeconfig');
  writeFileSync(kubeconfig, cluster.kubeconfig);
  dashboard = await startDashboard(contextTarget([kubeconfig]), { directory: join(directory, 'app') });
  const { headers } = await fetch(dashboard.url, { redirect: 'manual' });
  root = new URL(headers.get('location') ?? '', dashboard.url);
  cookie = headers.get('set-cookie')?.split(';')[0] ?? '';
  await cluster.waitFor('a running pod', async () =>
    (await (await ask(`k8s/${podPath}`)).text()).includes('"Running"'),
  );
});
afterAll(async () => {
  await dashboard?.close();
  await cluster?.stop();
  rmSync(directory, { recursive: true });
});

const ask = (path: string, headers = {}, init: RequestInit = {}) =>
  fetch(new URL(path, root), { ...init, headers: { cookie, ...headers } });

/** `fetch` does not send these headers as given. */
const statusWith = (headers: Record<string, string>) =>
  new Promise((resolve) =>
    request(new URL('session', root), { headers: { cookie, ...headers } }, (answer) =>
      resolve(answer.resume().statusCode),
    ).end(),
  );

function connect(path: string, headers = {}, protocols: string[] = []) {
  const socket = new WebSocket(new URL(path, root), { protocols, headers: { cookie, ...headers } });
  socket.binaryType = 'arraybuffer';
  const received: string[] = [];
  socket.onmessage = ({ data }) => received.push(typeof data === 'string' ? data : Buffer.from(data).toString());
  return {
    socket,
    received,
    closed: new Promise((resolve) => socket.addEventListener('close', ({ code }) => resolve(code))),
  };
}

describe('the guard', () => {
  it('needs the cookie, which only the secret gives, and only for its own path', async () => {
    expect((await fetch(root)).status).toBe(401);
    expect((await ask('session', { cookie: 'trireme-dashboard=other' })).status).toBe(401);
    expect((await ask('/session')).status).toBe(401);
    expect((await fetch(`${dashboard.url}x`, { redirect: 'manual' })).status).toBe(401);
    const { headers } = await fetch(dashboard.url, { redirect: 'manual' });
    expect(headers.get('set-cookie')).toContain(`; Path=${root.pathname}; HttpOnly`);
    expect(root.pathname).toMatch(/^\/[\w-]{16}\/$/);
  });

  it('accepts a single-use address once', async () => {
    const url = dashboard.singleUseUrl();
    const open = async () => (await fetch(url, { redirect: 'manual' })).status;
    expect([await open(), await open()]).toEqual([303, 401]);
  });

  it.each([
    [{ host: 'localhost:9000', origin: 'http://localhost:9000' }, 200],
    [{ host: 'dashboard.example' }, 403],
    [{ origin: 'http://127.0.0.1:1' }, 403],
    [{ origin: 'null' }, 403],
    [{ 'sec-fetch-site': 'same-site', 'sec-fetch-dest': 'image' }, 403],
    [{ 'sec-fetch-site': 'cross-site', 'sec-fetch-dest': 'document' }, 200],
  ])('answers %j with %i', async (headers, status) => {
    expect(await statusWith(headers)).toBe(status);
  });

  it('refuses the WebSocket of another origin', async () => {
    expect(await connect('stream?path=/version', { origin: 'http://127.0.0.1:1' }).closed).toBe(1006);
    expect(await connect('stream?path=/version', { origin: root.origin }).closed).toBe(1000);
  });
});

describe('the routes', () => {
  it('serve the page with the nonce of its policy, and files', async () => {
    const page = await ask('');
    const [, nonce] = /content="(\w+)"/.exec(await page.text()) ?? [];
    expect(page.headers.get('content-security-policy')).toContain(
      `script-src 'self'; style-src 'self' 'nonce-${nonce}'`,
    );
    expect(await (await ask('app.js')).text()).toBe('export {}');
    expect(await (await ask('session')).json()).toMatchObject({
      namespace: 'default',
      login: 'none',
      isSignedIn: true,
    });
  });

  it('act as the user of the kubeconfig, whatever the headers say', async () => {
    const headers = { 'content-type': 'application/json', 'impersonate-user': 'eve', authorization: 'Bearer other' };
    const body = '{"apiVersion":"authentication.k8s.io/v1","kind":"SelfSubjectReview"}';
    const answer = await ask('k8s/apis/authentication.k8s.io/v1/selfsubjectreviews', headers, { method: 'POST', body });
    expect(answer.status).toBe(201);
    expect(await answer.text()).not.toContain('"eve"');
  });

  it('stream a watch, and close with the status of an error', async () => {
    const watch = connect(`stream?path=${encodeURIComponent('/api/v1/namespaces/default/configmaps?watch=1')}`);
    await cluster.apply('{ apiVersion: v1, kind: ConfigMap, metadata: { name: c }, data: { a: ü } }');
    await expect.poll(() => watch.received.join('')).toContain('"a":"ü"');
    watch.socket.close();
    await watch.closed;
    expect(await connect('stream?path=/api/v1/nodes/none').closed).toBe(4404);
  });

  it('run a command in a container', async () => {
    const exec = connect(`k8s/${podPath}/exec?command=hostname&stdout=true`, {}, ['v5.channel.k8s.io']);
    await exec.closed;
    expect(exec.received).toContain('\x01web\n');
  });

  it('explain an object, and try a drain', async () => {
    expect(await (await ask(`why/${podPath}`)).json()).toMatchObject({ kind: 'Explanation' });
    expect((await ask(`why/${podPath}-2`)).status).toBe(404);
    const outcome = await ask('what-if/drain', {}, { method: 'POST', body: '{"node":"node-1"}' });
    expect([outcome.status, await outcome.text()]).toEqual([200, expect.stringContaining('web')]);
  });
});
