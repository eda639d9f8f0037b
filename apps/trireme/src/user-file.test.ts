import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { loadKubeconfig, readContext } from '@trireme/adapter-credentials';
import { readManifest } from '@trireme/cluster';
import { readToken } from '@trireme/membership/node';
import {
  readAdmissionControl,
  readAuthentication,
  readEncryptionFile,
  readProxyCa,
  readSchedulerSetup,
} from '@trireme/server';
import { afterAll, describe, expect, it, onTestFinished } from 'vitest';
import { readManifestFiles } from './commands/options/manifest-files.ts';

const root = mkdtempSync(join(tmpdir(), 'trireme-user-file-'));
afterAll(() => rmSync(root, { recursive: true }));

function saved(name: string, content: string | Uint8Array): string {
  const path = join(root, name);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, content);
  return path;
}

const asPowerShell = (text: string): Buffer => Buffer.from(`\ufeff${text.replaceAll('\n', '\r\n')}`, 'utf16le');
const header = (kind: string, group = 'apiserver'): string => `apiVersion: ${group}.config.k8s.io/v1\nkind: ${kind}\n`;
const kubeconfig = (cluster = 'server: https://a:1', user = 'token: t'): string =>
  `kind: Config\nclusters:\n- name: c\n  cluster: {${cluster}}\nusers:\n- name: u\n  user: {${user}}\n` +
  'contexts:\n- name: x\n  context: {cluster: c, user: u}\ncurrent-context: x\n';

describe.each<[string, string, (file: string) => unknown]>([
  ['a kubeconfig', kubeconfig(), loadKubeconfig],
  ['a context', kubeconfig(), readContext],
  [
    'an encryption configuration',
    `${header('EncryptionConfiguration')}resources:\n- resources: [secrets]\n  providers:\n  - identity: {}\n`,
    readEncryptionFile,
  ],
  [
    'an admission configuration',
    `${header('AdmissionConfiguration')}plugins: []\n`,
    (file) => readAdmissionControl({ admissionControlConfigFile: file }),
  ],
  [
    'an authentication configuration',
    `${header('AuthenticationConfiguration')}anonymous:\n  enabled: false\n`,
    (file) => readAuthentication({ authenticationConfig: file }),
  ],
  [
    'a scheduler configuration',
    `${header('KubeSchedulerConfiguration', 'kubescheduler')}podMaxBackoffSeconds: 77\n`,
    async (file) => JSON.stringify(await readSchedulerSetup(file)),
  ],
])('%s', (_, text, read) => {
  it('is the same in UTF-16, and with Latin-1 in a comment', async () => {
    const expected = await read(saved('plain', text));
    expect(await read(saved('utf-16', asPowerShell(text)))).toEqual(expected);
    expect(await read(saved('latin-1', Buffer.from(`# Grüße\n${text}`, 'latin1')))).toEqual(expected);
  });

  it('is refused with the file, the line and the cause', async () => {
    const file = saved('fenced', `\`\`\`yaml\n${text}\`\`\`\n`);
    await expect(async () => read(file)).rejects.toThrow(`read ${file}: line 1: a Markdown code fence`);
  });
});

it('reads tokens and certificates in UTF-16', () => {
  const [token, pem] = [saved('token', asPowerShell('abc\n')), saved('ca.crt', asPowerShell('A\nB\n'))];
  expect(readToken({ tokenFile: token })).toBe('abc');
  expect(readProxyCa({ requestheaderClientCaFile: pem })).toBe('A\nB\n');
  const cluster = 'server: "a:1", certificate-authority: ca.crt, certificate-authority-data: ""';
  expect(readContext(saved('config', kubeconfig(cluster, 'tokenFile: token')))).toMatchObject({
    url: 'https://a:1',
    tls: { ca: 'A\nB\n' },
    authorization: 'Bearer abc',
  });
});

it.each([
  ['# nothing\n', 'the file is empty'],
  [kubeconfig('server: "localhost:6443"'), 'its server "localhost:6443" has no scheme: write https://localhost:6443'],
  [kubeconfig('server: “https://a:1”'), 'line 4: typographic (smart) quotes'],
  [kubeconfig('server: https://a, certificate-authority-data: ca.crt'), 'certificate-authority-data is not base64'],
  [kubeconfig(undefined, 'username: a, password: 1234'), 'password is not a string'],
  [kubeconfig().replace('cluster: c', 'cluster: d'), 'the cluster "d" of its context "x" does not exist'],
  ['clusters:\n  name: a\n', 'clusters must be a list'],
  ['kind: Pod\n', 'its kind is Pod'],
])('refuses kubeconfig %# with the cause', (text, message) => {
  expect(() => readContext(saved('config', text))).toThrow(message);
});

describe('the values of -f', () => {
  const manifest = (name: string): string => `apiVersion: v1\nkind: ConfigMap\nmetadata: {name: ${name}}\n`;
  const names = async (value: string, recursive = false): Promise<string> =>
    (await readManifestFiles([value], { recursive }))
      .flatMap(readManifest)
      .map(({ metadata }) => metadata.name)
      .join('');
  const a = saved('app/a.yaml', asPowerShell(manifest('a')));
  const c = saved('app/c.yml', manifest('c'));
  const empty = saved('app/empty.yaml', '# nothing\n');
  saved('app/b.yaml/b.json', manifest('b'));
  saved('app/README.md', '```');

  it.each([
    ['a directory', dirname(a), false, 'ac'],
    ['a directory and those within', dirname(a), true, 'abc'],
    ['several files', `${c},${empty},${a}`, false, 'ca'],
    ['a pattern', join(dirname(a), '*.yml'), false, 'c'],
  ])('can be %s', async (_, value, recursive, expected) => {
    expect(await names(value, recursive)).toBe(expected);
  });

  it('can be a URL', async () => {
    const server = createServer(({ url }, response) => response.writeHead(url === '/a' ? 200 : 404).end(manifest('a')));
    onTestFinished(() => void server.close());
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    const origin = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
    expect(await names(`${origin}/a`)).toBe('a');
    await expect(names(`${origin}/b`)).rejects.toThrow('the server answered 404');
  });

  it('must have an object', async () => {
    await expect(names(empty)).rejects.toThrow(`read ${empty}: no objects to apply`);
  });
});
