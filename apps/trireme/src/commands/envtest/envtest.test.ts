import { generateKeyPairSync, type KeyObject, verify } from 'node:crypto';
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createCa, issue, kubeconfig } from '@trireme/pki';
import { bundledProgram, freePorts, run, start } from '@trireme/programs';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';

// The space and the quote must survive the scripts.
const root = mkdtempSync(join(tmpdir(), "envtest's files-"));
const assets = join(root, 'assets');
const tokenKey = generateKeyPairSync('rsa', { modulusLength: 2048 });
const validity = { validDays: 1, nowMs: Date.now() };
const newCa = (commonName: string) => createCa({ subject: { commonName }, ...validity });

beforeAll(async () => {
  const made = await run(process.execPath, [bundledProgram(), 'envtest', '--dir', assets]);
  expect(made).toMatchObject({ code: 0, stdout: `${assets}\n` });
});
afterAll(() => rmSync(root, { recursive: true, force: true }));

/** Makes the files and the flags that envtest makes, and starts kube-apiserver below `parent`. */
async function startApiServer({
  flags = [],
  env = {},
  parent = [],
  key = generateKeyPairSync('ec', { namedCurve: 'P-256' }).privateKey,
}: {
  flags?: string[];
  env?: object;
  parent?: string[];
  key?: KeyObject;
}) {
  const directory = mkdtempSync(join(root, 'certs-'));
  const put = (name: string, text: string | Buffer): string => {
    writeFileSync(join(directory, name), text);
    return join(directory, name);
  };
  const [[port], serverCa, clientCa] = await Promise.all([freePorts(1), newCa('server'), newCa('clients')]);
  const names = { dns: [], ips: ['127.0.0.1'] };
  const serving = await issue(serverCa, {
    subject: { commonName: 'localhost' },
    usages: ['server'],
    names,
    ...validity,
  });
  put('apiserver.crt', serving.certificatePem);
  put('apiserver.key', serving.privateKeyPem);
  const url = `https://127.0.0.1:${port}`;
  const [program = '', ...args] = [
    ...parent,
    join(assets, 'kube-apiserver'),
    ...['--allow-privileged=true', '--authorization-mode=RBAC', '--bind-address=127.0.0.1', `--cert-dir=${directory}`],
    `--client-ca-file=${put('ca.crt', clientCa.certificatePem)}`,
    ...['--disable-admission-plugins=ServiceAccount', '--etcd-servers=http://127.0.0.1:1', `--secure-port=${port}`],
    `--service-account-issuer=${url}/`,
    `--service-account-signing-key-file=${put('sa.key', key.export({ type: 'pkcs8', format: 'pem' }))}`,
    '--service-cluster-ip-range=10.0.0.0/24',
    ...flags,
  ];
  const server = start(program, args, { env: { TRIREME_ENVTEST_NODES: undefined, ...env } });
  onTestFinished(async () => void (await server.stop()));
  const kubectlOf = async (commonName: string, organizations: string[]) => {
    const credentials = await issue(clientCa, {
      subject: { commonName, organizations },
      usages: ['client'],
      ...validity,
    });
    const text = kubeconfig({
      clusterName: 'c',
      userName: 'u',
      server: url,
      caPem: serverCa.certificatePem,
      credentials,
    });
    const own = [`--kubeconfig=${put(commonName, text)}`, `--cache-dir=${join(root, 'cache')}`];
    return async (line: string): Promise<string> => {
      const { stdout, stderr } = await run(join(assets, 'kubectl'), [...own, ...line.split(' ')]);
      return (stdout + stderr).trim();
    };
  };
  const kubectl = await kubectlOf('admin', ['system:masters']);
  const health = () => kubectl('get --raw /healthz');
  await expect.poll(health, { interval: 300 }).toBe('ok');
  return { server, url, directory, kubectl, kubectlOf, health };
}

describe('the assets of envtest', () => {
  it('have an etcd that reports health and then ends', async () => {
    const [port] = await freePorts(1);
    expect(await run(join(assets, 'etcd'), ['--help'])).toMatchObject({ code: 0 });
    const etcd = start(join(assets, 'etcd'), ['--data-dir=/nowhere', `--listen-client-urls=http://127.0.0.1:${port}`]);
    onTestFinished(async () => void (await etcd.stop()));
    await expect.poll(async () => (await fetch(`http://127.0.0.1:${port}/health`)).status).toBe(200);
    expect(await etcd.done).toMatchObject({ code: 0 });
  });

  it('serve the API with the given certificates and key, and without controllers', async () => {
    const flags = ['--feature-gates=Future=true', '--disable-admission-plugins=LimitRanger'];
    const { server, url, directory, kubectl, kubectlOf } = await startApiServer({ flags, key: tokenKey.privateKey });
    expect(await kubectl('get nodes,storageclasses,serviceaccounts,leases -o name')).toBe('');
    expect(await kubectl('get service kubernetes -o jsonpath={.spec.clusterIP}')).toBe('10.0.0.1');
    // This needs the first of the two lists of disabled plugins.
    expect(await kubectl('run web --image=web')).toBe('pod/web created');
    expect(await (await kubectlOf('ada', []))('get pods')).toContain('User "ada" cannot list resource "pods"');

    await kubectl('create serviceaccount robot');
    const [header, claims = '', signature = ''] = (await kubectl('create token robot')).split('.');
    expect(JSON.parse(Buffer.from(claims, 'base64url').toString())).toMatchObject({ iss: `${url}/` });
    const signed = Buffer.from(`${header}.${claims}`);
    expect(verify('sha256', signed, tokenKey.publicKey, Buffer.from(signature, 'base64url'))).toBe(true);

    const { code, stderr } = await server.stop();
    expect(code).toBe(0);
    expect(stderr.trim().split('\n')).toEqual([expect.stringMatching(/no effect.*--feature-gates=Future=true/)]);
    expect(readdirSync(directory).sort()).toEqual([
      'ada',
      'admin',
      'apiserver.crt',
      'apiserver.key',
      'ca.crt',
      'sa.key',
    ]);
  });

  it('run workloads with TRIREME_ENVTEST_NODES, and end when the test is killed', async () => {
    const { server, kubectl, health } = await startApiServer({
      env: { TRIREME_ENVTEST_NODES: '2' },
      parent: ['sh', '-c', '"$@" >/dev/null 2>&1 & wait', 'sh'],
    });
    await kubectl('create namespace shop');
    await kubectl('-n shop create deployment web --image=web --replicas=2');
    expect(await kubectl('-n shop rollout status deployment web')).toContain('successfully rolled out');
    expect(await kubectl('delete namespace shop')).toContain('deleted');
    await server.stop('SIGKILL');
    await expect.poll(health, { interval: 300 }).toContain('refused');
  });
});
