import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { createHttpsServer } from '@trireme/adapter-http';
import { utf8 } from '@trireme/base';
import { homeOf } from '@trireme/dev-cluster';
import { createCa, issue, kubeconfig } from '@trireme/pki';
import { silentLogger } from '@trireme/ports';
import type { Command } from 'commander';
import { afterAll, afterEach, beforeEach, expect, it, vi } from 'vitest';
import { createProgram } from '../../program.ts';
import type { ClusterOptions } from './cluster-options.ts';

type Row = readonly [command: string, args: string, means: 'machine' | 'variable', says?: 'which'];

/** Each command with its released meaning where $KUBECONFIG and this machine differ. 'which': it changes or saves. */
const rows: readonly Row[] = [
  ['down', '', 'machine', 'which'],
  ['status', '', 'machine'],
  ['logs', 'server', 'machine'],
  ['check security', '', 'machine'],
  ['kubectl', 'get pods', 'machine'],
  ['kubeconfig', '', 'machine'],
  ['kubeconfig', '--merge', 'machine', 'which'],
  ['load', 'shop:1', 'machine', 'which'],
  ['images list', '', 'machine'],
  ['images remove', 'shop:1', 'machine', 'which'],
  ['registries set', 'DIR/registries', 'machine', 'which'],
  ['registries show', '', 'machine'],
  ['registries remove', '', 'machine', 'which'],
  ['user create', 'ann --role view --out DIR/ann', 'machine', 'which'],
  ['user list', '', 'machine'],
  ['user remove', 'ann', 'machine', 'which'],
  ['token', '', 'machine', 'which'],
  ['token create', '', 'machine', 'which'],
  ['token list', '', 'machine'],
  ['token revoke', 'a', 'machine', 'which'],
  ['certificate rotate-ca', '', 'machine', 'which'],
  ['certificate rotate-service-account-key', '', 'machine', 'which'],
  ['certificate status', '', 'machine'],
  ['node remove', 'a', 'machine', 'which'],
  ['volume accept', 'a/b', 'machine', 'which'],
  ['volume list', '', 'machine'],
  ['volume move', 'a/b --to c', 'machine', 'which'],
  ['volume force', 'a/b --node c', 'machine', 'which'],
  ['member list', '', 'machine'],
  ['member find', '127.0.0.1', 'machine', 'which'],
  ['member remove', 'a', 'machine', 'which'],
  ['encryption status', '', 'machine'],
  ['encryption rotate', '', 'machine', 'which'],
  ['encryption rewrite', '', 'machine', 'which'],
  ['upgrade', '--finalize', 'machine', 'which'],
  ['upgrade', '--finalize --dry-run', 'machine'],
  ['reboot', '', 'machine', 'which'],
  ['reboot', '--status', 'machine'],
  ['shutdown', '', 'machine', 'which'],
  ['backup save', 'DIR/backup', 'machine', 'which'],
  ['backup restore', 'DIR/backup', 'machine', 'which'],
  ['backup verify', 'DIR/backup', 'machine'],
  ['backup list', '', 'machine'],
  ['backup passphrase', '', 'machine'],
  ['backup check', '', 'machine'],
  ['backup rotate-key', '', 'machine', 'which'],
  ['backup repository show', '', 'machine'],
  ['backup repository set', '/mnt/nas', 'machine', 'which'],
  ['backup repository remove', '', 'machine', 'which'],
  ['backup repository resume', '', 'machine', 'which'],
  ['backup save-claim', 'a/b', 'machine', 'which'],
  ['backup restore-claim', 'a/b', 'machine', 'which'],
  ['recover', '--yes', 'machine', 'which'],
  ['dashboard', '', 'variable'],
  ['dashboard expose', '', 'variable', 'which'],
  ['why', '-A', 'variable'],
  ['blame', 'deploy/web --revert 5', 'variable', 'which'],
  ['what-if', '--kill a', 'variable'],
  ['what-if', '--kill a --save DIR/copy', 'variable', 'which'],
  ['history', '', 'variable'],
  ['history forget', 'secret/a --yes', 'variable', 'which'],
  ['diff', '--since 1m', 'variable'],
  ['get', 'pods', 'variable'],
  ['undelete', 'configmap/a', 'variable', 'which'],
  ['undelete', 'configmap/a --dry-run', 'variable'],
  ['logs', 'deploy/web', 'variable'],
  ['top', '', 'variable'],
  ['check resilience', '', 'variable'],
];
/** Only a flag gives these a cluster. */
const flagged: readonly (readonly [command: string, args: string])[] = [
  ['store snapshot save', 'DIR/snapshot --cluster trireme'],
  ['store snapshot restore', 'DIR/registries --cluster trireme'],
  ['store recover', '--cluster trireme --member 1 --force-new-cluster'],
];
const withoutCluster =
  /^(up|setup|adopt|uninstall|server|agent|service .*|store serve|store snapshot status|check host|node image|envtest|test-cluster|simulate|types|kubectl-plugins|install|completion|version|help)$/;
/** These would start another program or keep running, so only their choice runs. */
const stubbed = ['kubectl', 'dashboard'];
/** These end before their first request, or read only files. */
const offline = [
  ...stubbed,
  'down',
  'reboot',
  'shutdown',
  'logs server',
  'kubeconfig',
  'load',
  'images list',
  'images remove',
  'backup restore',
  'recover',
];

const directory = mkdtempSync(join(tmpdir(), 'cluster-options-'));
const asked = new Set<string>();

/** A server with a CA of its own. It notes who asks, and refuses. Both clusters have the same name. */
async function startCluster(label: string) {
  const options = {
    validDays: 1,
    nowMs: Date.now(),
    usages: ['server', 'client'],
    names: { ips: ['127.0.0.1'] },
  } as const;
  const ca = await createCa({ ...options, subject: { commonName: label } });
  const admin = await issue(ca, { ...options, subject: { commonName: 'admin' } });
  const ann = await issue(ca, { ...options, subject: { commonName: 'ann' } });
  const server = await createHttpsServer({
    async handler(_, { certificate }) {
      asked.add(`${label} as ${certificate?.commonName}`);
      return { status: 403, headers: {}, body: utf8('no') };
    },
    listen: [{ host: '127.0.0.1', port: 0 }],
    tls: { cert: admin.certificatePem, key: admin.privateKeyPem, clientCa: ca.certificatePem },
    logger: silentLogger,
  });
  const port = server.addresses[0]?.port;
  const url = `https://127.0.0.1:${port}`;
  const configOf = (credentials: typeof ann, at = url): string =>
    kubeconfig({ clusterName: 'trireme', userName: 'user', server: at, caPem: ca.certificatePem, credentials });
  return { server, port, url, ca, admin, ann, configOf };
}

let own: Awaited<ReturnType<typeof startCluster>>;
let other: typeof own;

function write(file: string, text: string): void {
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, text);
}

// New clusters for each test: a command that has failed can still send requests.
beforeEach(async () => {
  [own, other] = await Promise.all([startCluster('machine'), startCluster('variable')]);
  vi.stubEnv('HOME', directory);
  vi.stubEnv('TRIREME_HOME', join(directory, 'home'));
  vi.stubEnv('KUBECONFIG', join(directory, 'kubeconfig'));
  const { port, ca, admin } = own;
  const { specFile, adminKubeconfig, etcdClient } = homeOf('trireme');
  const members = [{ ordinal: 1, name: 'm1', apiPort: port, peerPort: port }];
  write(specFile, JSON.stringify({ name: 'trireme', runtime: 'simulated', port, members, nodes: [] }));
  write(adminKubeconfig, own.configOf(admin));
  write(etcdClient.ca, ca.certificatePem);
  write(etcdClient.cert, admin.certificatePem);
  write(etcdClient.key, admin.privateKeyPem);
  write(
    join(homeOf('trireme').memberDirectory(1), 'pki/cluster-secrets.json'),
    JSON.stringify({ formatVersion: 2, ca }),
  );
  write(join(directory, 'registries'), 'mirrors: { docker.io: { endpoint: ["https://127.0.0.1:1"] } }');
});
afterEach(() => Promise.all([own.server.close(0), other.server.close(0)]));
afterAll(() => rmSync(directory, { recursive: true }));

/** Returns the lines about the choice, and who was asked as whom. */
async function run(name: string, args: string, variable: string) {
  write(join(directory, 'kubeconfig'), variable);
  asked.clear();
  const said: string[] = [];
  const stdout = vi.spyOn(process.stdout, 'write').mockReturnValue(true);
  const stderr = vi.spyOn(process.stderr, 'write').mockImplementation((text) => said.push(String(text)) > 0);
  // Commands add listeners for signals and errors.
  const emitters = [vi.spyOn(process, 'once').mockReturnThis(), vi.spyOn(process.stdout, 'on').mockReturnThis()];
  const logs = (['log', 'error'] as const).map((method) => vi.spyOn(console, method).mockReturnValue());
  const program = createProgram();
  if (stubbed.includes(name))
    program.commands
      .find((each) => each.name() === name)
      ?.action(function () {
        this.opts<ClusterOptions>().target();
      });
  const words = `${name} ${args}`
    .trim()
    .split(' ')
    .map((word) => word.replace('DIR', directory));
  await program.parseAsync(words, { from: 'user' }).catch(() => undefined);
  process.exitCode = undefined;
  for (const spy of [stdout, stderr, ...emitters, ...logs]) spy.mockRestore();
  return { lines: said.filter((line) => line.includes('Using ')), asked: [...asked] };
}

const isOffline = (name: string, args: string): boolean =>
  offline.includes(name) || offline.includes(`${name} ${args}`);

it('knows every command', () => {
  const namesIn = (parent: Command, prefix = ''): readonly string[] =>
    parent
      .createHelp()
      .visibleCommands(parent)
      .flatMap((command) => {
        const name = `${prefix}${command.name()}`;
        return [
          ...(command.commands.length === 0 || command.options.length > 0 ? [name] : []),
          ...namesIn(command, `${name} `),
        ];
      });
  const known = new Set([...rows, ...flagged].map(([name]) => name));
  expect(namesIn(createProgram()).filter((name) => !known.has(name) && !withoutCluster.test(name))).toEqual([]);
});

it.for(rows)('with two clusters, %s %s takes that of the %s, and names both', async ([name, args, means]) => {
  const here = `trireme at ${own.url} (from this machine)`;
  const there = `trireme at ${other.url} (from $KUBECONFIG)`;
  const { lines, asked } = await run(name, args, other.configOf(other.ann));
  expect(lines).toHaveLength(1);
  expect(lines[0]).toContain(
    means === 'machine'
      ? `${here}, not ${there}. For that one, `
      : `${there}, not ${here}. For that one, add: --name trireme\n`,
  );
  expect(asked).toEqual(isOffline(name, args) ? [] : [means === 'machine' ? 'machine as admin' : 'variable as ann']);
});

it.for(rows)(
  'with one cluster and a dead address, %s %s reaches it unless it writes as the user',
  async ([name, args, means, says]) => {
    const dead = 'https://127.0.0.1:1';
    const { lines, asked } = await run(name, args, own.configOf(own.ann, dead));
    const chosen = means === 'machine' ? `${own.url} (from this machine)` : `${dead} (from $KUBECONFIG)`;
    const isSpared = means === 'variable' && !isOffline(name, args) && !says;
    expect(lines).toEqual([
      ...(says ? [`Using the cluster trireme at ${chosen}.\n`] : []),
      ...(isSpared ? [expect.stringContaining(`${dead} of $KUBECONFIG does not answer`)] : []),
    ]);
    const isAdministrator = means === 'machine' && !isOffline(name, args);
    expect(asked).toEqual(isAdministrator ? ['machine as admin'] : isSpared ? ['machine as ann'] : []);
  },
);

it.each(flagged)('%s names the cluster of its flag', async (name, args) => {
  const { lines } = await run(name, args, other.configOf(other.ann));
  expect(lines).toEqual([`Using the cluster trireme at ${own.url} (from --cluster).\n`]);
});

it.each([
  ['token create', '--context trireme', 'variable as ann'],
  ['token --context trireme create', '', 'variable as ann'],
  ['why', '--name trireme', 'machine as admin'],
])('%s %s takes the other cluster', async (name, args, expected) => {
  expect((await run(name, args, other.configOf(other.ann))).asked).toEqual([expected]);
});
