import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { readConfig, type ServicePart, withChanges, writeConfig } from '@trireme/adapter-installation';
import { afterAll, expect, it, vi } from 'vitest';
import { createProgram } from '../../program.ts';
import { flagReader, importConfig } from './flag-reader.ts';

const directory = mkdtempSync(join(tmpdir(), 'trireme-config-'));
const file = join(directory, 'config.yaml');
afterAll(() => rmSync(directory, { recursive: true }));

/** The options with which the command would run. */
function optionsOf(part: ServicePart, text: string | Uint8Array, ...flags: readonly string[]): object {
  writeFileSync(file, text);
  const program = createProgram();
  const command = program.commands.find((each) => each.name() === part);
  command
    ?.action(() => undefined)
    .exitOverride()
    .configureOutput({ writeErr: () => undefined });
  program.parse([part, '--config', file, ...flags], { from: 'user' });
  return command?.opts() ?? {};
}

it.each<[ServicePart, string, object]>([
  ['server', '\ufefflog-level: debug\r\njoin-timeout: 90\r\n', { logLevel: 'debug', joinTimeout: 90_000 }],
  [
    'server',
    'ingress: false\ngateway-api: Off\nload-balancer: no',
    { ingress: 'off', gatewayApi: 'off', loadBalancer: 'off' },
  ],
  ['server', 'anonymous-auth: off\naudit-log-compress: yes', { anonymousAuth: 'false', auditLogCompress: true }],
  [
    'server',
    'disable-scheduler: on\ndisable-controller-manager: false',
    { disableScheduler: true, disableControllerManager: undefined },
  ],
  [
    'server',
    'name: no\noidc-client-id: 012345678901234567890.10',
    { name: 'no', oidcClientId: '012345678901234567890.10' },
  ],
  [
    'server',
    'tls-san: [a.example, 10.0.0.9]\njoin: 10.0.0.1:6443',
    { tlsSan: ['a.example', '10.0.0.9'], join: ['10.0.0.1:6443'] },
  ],
  [
    'server',
    'disable-admission-plugins:\n- PodSecurity\n- Priority',
    { disableAdmissionPlugins: ['PodSecurity', 'Priority'] },
  ],
  [
    'server',
    'data-dir: data\nscheduler-config: config.yaml',
    { dataDir: join(directory, 'data'), schedulerConfig: file },
  ],
  ['server', '{"log-level": "warn", "max-requests-inflight": 5}', { logLevel: 'warn', maxRequestsInflight: 5 }],
  ['server', 'history-retention: 1h', { pointInTimeRetention: 3_600_000 }],
  ['server', 'point-in-time-retention: 1h', { pointInTimeRetention: 3_600_000 }],
  ['server', '# nothing\n', { logLevel: 'info' }],
  ['server', 'max-pods: 5\nlog-level: warn\nagent:\n  log-level: debug\nserver:\n', { logLevel: 'warn' }],
  ['agent', 'agent: {log-level: debug}\nlog-level: warn', { logLevel: 'debug' }],
  ['agent', 'node-labels: {version: 1.10, ssd: true}', { nodeLabels: { version: '1.10', ssd: 'true' } }],
  ['agent', 'node-label: [a=1, node.kubernetes.io/b]', { nodeLabel: { a: '1', 'node.kubernetes.io/b': '' } }],
  ['agent', 'node-taint: [a=b:NoExecute]', { nodeTaint: [{ key: 'a', value: 'b', effect: 'NoExecute' }] }],
  [
    'agent',
    'eviction-hard: {nodefs.available: 5%}',
    { evictionHard: new Map([['nodefs.available', { share: 0.05 }]]) },
  ],
  ['agent', 'provider-id: x', { cloudProvider: 'external' }],
])('%s reads %j', (part, text, options) => {
  expect(optionsOf(part, text)).toMatchObject(options);
});

it("does not give the cluster's range to the node", () => {
  expect(optionsOf('agent', 'pod-cidr: 10.42.0.0/16')).not.toHaveProperty('podCidr');
});

it('reads UTF-16', () => {
  expect(optionsOf('agent', Buffer.from('\ufeffmax-pods: 7\r\n', 'utf16le'))).toMatchObject({ maxPods: 7 });
});

it('prefers flags and variables, and reads nothing with --no-config', () => {
  vi.stubEnv('TRIREME_EGRESS', 'off');
  const text = 'tls-san: [a.example]\negress: on\ntoken-file: old\nname: m1';
  const options = optionsOf('server', text, '--tls-san', 'b.example', '--token', 'new');
  expect(options).toMatchObject({ tlsSan: ['b.example'], egress: 'off', name: 'm1' });
  expect(options).not.toHaveProperty('tokenFile');
  expect(optionsOf('server', text, '--no-config')).not.toHaveProperty('name');
});

it.each<[ServicePart, string, string]>([
  ['server', 'tls-sans: a', 'the key "tls-sans" is unknown. Did you mean "tls-san"?'],
  ['server', 'maxPods: 1', 'Did you mean "max-pods"?'],
  ['server', '--node_name: a', 'Did you mean "node-name"?'],
  ['server', 'agent: {ingress: off}', '"ingress" is not a flag of the agent'],
  ['server', 'server: 10.0.0.1:6443', 'has the key "join"'],
  ['server', 'cluster-init: true\ndata-dir: /mnt/a', '"data-dir" stands among keys of k3s'],
  ['server', 'service-node-port-range: 9-8', 'Give the first and the last port'],
  ['server', 'pod-cidr: banana', 'the value "banana" of "pod-cidr" is invalid. Give a range'],
  ['server', 'disable-scheduler: maybe', 'Give true or false'],
  ['server', 'name: a\nname: b', 'line 2'],
  ['server', 'name=a', 'must have lines like'],
  ['server', 'tls-san: [[a]]', '"tls-san" must be a value'],
  ['agent', 'provider-id: x\nnode-external-ip: 10.0.0.1', 'cannot be used with'],
  [
    'agent',
    'node-labels: node-role.kubernetes.io/worker=',
    'may not give itself the label node-role.kubernetes.io/worker',
  ],
  ['agent', 'node-labels: a=b c', 'The label "a=b c" is invalid'],
  ['agent', 'register-with-taints: a=b', '"a=b" is not a taint'],
])('%s refuses %j', (part, text, message) => {
  expect(() => optionsOf(part, text)).toThrow(`read ${file}: `);
  expect(() => optionsOf(part, text)).toThrow(message);
});

it('writes flags so that the file has their effect, and keeps its comments', () => {
  const flags = '--node-name a --node-name 010 --node-labels a=1 --node-labels b=2 --join a --join b --seccomp-default';
  const given = [...flags.split(' '), '--protect-kernel-defaults', '--provider-id', '#x: "y"\n'];
  const wanted = optionsOf('agent', '# mine\nlog-level: warn # why\n', ...given, '--log-dir', join(directory, 'logs'));
  const entries = flagReader.entriesOf('agent', [...given, '--log-dir=logs', '--token', 'secret'], directory);
  writeConfig({ file, entries: withChanges(readConfig(file).entries, entries) });
  const text = readFileSync(file, 'utf8');
  expect(text).toMatch(/^# mine\nlog-level: warn # why\nagent:\n/);
  expect(optionsOf('agent', text)).toEqual(wanted);
});

it('lets a new flag replace the key in the sections', () => {
  writeFileSync(file, 'server: {log-level: warn}\nagent: {pod-cidr: 10.1.0.0/24}\naudit-log-path: a.log');
  const changes = ['log-level', 'pod-cidr'].map((key) => ({ section: 'shared' as const, key, value: 'new' }));
  expect(withChanges(importConfig(file), changes)).toEqual([
    { section: 'agent', key: 'pod-cidr', value: '10.1.0.0/24' },
    { section: 'shared', key: 'audit-log-path', value: join(directory, 'a.log') },
    ...changes,
  ]);
});

it('lets the new name of a flag replace the former one', () => {
  const entry = (key: string) => ({ section: 'shared' as const, key, value: '1h' });
  expect(withChanges([entry('history-retention')], [entry('point-in-time-retention')])).toEqual([
    entry('point-in-time-retention'),
  ]);
});

it('names all problems of a file at once', () => {
  expect(() => optionsOf('server', 'rootless: true\ntls-sans: a\nservice-cidr: banana')).toThrow(
    /"rootless".*\n.*"tls-sans".*\n.*"banana"/,
  );
});

it('imports the files of k3s, and says what became of each key', () => {
  const printed = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  const k3s = join(directory, 'k3s.yaml');
  mkdirSync(`${k3s}.d`);
  writeFileSync(k3s, 'disable: [traefik]\ndata-dir: /mnt/k3s\nwrite-kubeconfig-mode: 0644');
  writeFileSync(`${k3s}.d/more.yaml`, 'disable+: servicelb\nkubelet-arg: [container-log-max-size=50Mi]');
  expect(importConfig(k3s).map(({ key, value }) => `${key}=${value}`)).toEqual([
    'ingress=off',
    'load-balancer=off',
    'container-log-max-size=50Mi',
  ]);
  expect(printed.mock.calls.join()).toMatch(
    /traefik -> ingress: off.*needless +write-kubeconfig-mode.*ignored +data-dir/s,
  );
});

it('replaces a copied file of k3s by its translation', () => {
  const text = 'server: https://10.0.0.1:6443\ncluster-init: true';
  writeFileSync(file, text);
  const entries = withChanges(readConfig(file).entries, [{ section: 'server', key: 'name', value: 'a' }]);
  writeConfig({ file, entries });
  expect(readConfig(file)).toEqual({ file, entries });
  expect(readFileSync(`${file}.k3s`, 'utf8')).toBe(text);
});
