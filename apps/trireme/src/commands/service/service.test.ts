import { existsSync, mkdtempSync, readFileSync, readlinkSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, relative, resolve } from 'node:path';
import type { ServicePart } from '@trireme/adapter-installation';
import { unitFile } from '@trireme/adapter-installation';
import { installService, type ServiceHost, uninstallService } from '@trireme/machine/service';
import { expect, it, onTestFinished, vi } from 'vitest';
import { createProgram } from '../../program.ts';
import { typedLine } from '../../terminal/typed-line.ts';
import { serviceFlags } from './service-flags.ts';

const token = `trireme.agent.${'0'.repeat(64)}.${'s'.repeat(32)}`;

function hostForTest(changes: Partial<ServiceHost> = {}) {
  const root = mkdtempSync(join(tmpdir(), 'trireme-service-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const calls: string[] = [];
  const said: string[] = [];
  const host: ServiceHost = {
    root,
    isAdministrator: true,
    systemctl: (...args) => void calls.push(args.join(' ')),
    ...changes,
  };
  const install = async (part: ServicePart, flags: readonly string[], options: { print?: boolean; start: boolean }) => {
    const request = { ...(await serviceFlags(createProgram(), part, flags)), line: '', print: false, ...options };
    said.push(installService(host, request));
  };
  return { host, install, calls, said, at: (path: string) => join(root, path) };
}

it('installs a unit with the flags, and stores the token in a file that only root can read', async () => {
  vi.stubEnv('HTTPS_PROXY', 'http://proxy:1');
  onTestFinished(() => void vi.unstubAllEnvs());
  const { host, install, calls, at } = hostForTest();
  const flags = ['--join', '10.0.0.1:6443', '--token', token, '--data-dir=data', '--join-timeout', '5m'];
  await install('agent', flags, { start: true });
  const file = at('etc/systemd/system/trireme-agent.service');
  const unit = readFileSync(file, 'utf8');
  expect(unit).toMatch(
    /^ExecStart=.* agent --join 10\.0\.0\.1:6443 --data-dir \/.*\/data --join-timeout 5m --token-file \S+$/m,
  );
  for (const line of ['KillMode=process', 'Restart=always', 'WantedBy=multi-user.target']) expect(unit).toContain(line);
  expect(unit).not.toContain(token);
  const environment = at('etc/trireme/agent.env');
  const tokenFile = at('etc/trireme/agent.token');
  expect(readFileSync(tokenFile, 'utf8')).toBe(`${token}\n`);
  expect(readFileSync(environment, 'utf8')).not.toContain(token);
  expect(readFileSync(environment, 'utf8')).toContain('HTTPS_PROXY="http://proxy:1"\n');
  expect([environment, tokenFile, file].map((path) => statSync(path).mode & 0o777)).toEqual([0o600, 0o600, 0o644]);
  expect(readlinkSync(at('etc/systemd/system/multi-user.target.wants/trireme-agent.service'))).toBe(file);
  expect(calls).toEqual(['daemon-reload', 'stop trireme-agent.service', 'start trireme-agent.service']);

  uninstallService(host, 'agent');
  expect([file, dirname(environment)].filter(existsSync)).toEqual([]);
  expect(calls.slice(3)).toEqual(['stop trireme-agent.service', 'daemon-reload']);
  expect(() => uninstallService(host, 'agent')).toThrow('agent has none');
});

it('--print prints the unit and changes nothing', async () => {
  const { install, calls, said, at } = hostForTest({ isAdministrator: false });
  await install('server', ['--name', 'm1'], { print: true, start: true });
  expect(said.join('')).toContain(' server --name m1\n');
  expect([calls, existsSync(at('etc'))]).toEqual([[], false]);
});

it('refuses flags that the service would refuse, and users other than root', async () => {
  const { install, at } = hostForTest({ isAdministrator: false });
  const stderr = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  onTestFinished(() => stderr.mockRestore());
  const wrong = install('server', ['--pod-cidr', 'banana'], { start: true });
  await expect(wrong).rejects.toThrow("'--pod-cidr <cidr>' argument 'banana' is invalid");
  await expect(install('server', [], { start: true })).rejects.toThrow('Use sudo');
  expect(existsSync(at('etc'))).toBe(false);
});

it('tells the user if systemd does not run', async () => {
  const { install, said } = hostForTest({ systemctl: undefined });
  await install('server', [], { start: true });
  expect(said.join('')).toContain('systemd does not run here');
});

it('gives the agent the time that pods need to end', async () => {
  const { install, said } = hostForTest({});
  const flags = ['--join', '10.0.0.1:6443', '--shutdown-grace-period', '2m'];
  await install('agent', flags, { start: false, print: true });
  expect(said.join('')).toContain('\nTimeoutStopSec=150\n');
});

it('quotes arguments for systemd', () => {
  const unit = { part: 'server', environment: { A: 'b c' }, environmentFile: '/e' } as const;
  const text = unitFile({ ...unit, command: ['/a b/node', '$HOME', '50%', 'say "x"', ''] });
  expect(text).toContain('ExecStart="/a b/node" $$HOME 50%% "say \\"x\\"" ""\n');
  expect(text).toContain('Environment="A=b c"\n');
});

const here = relative(process.cwd(), import.meta.filename);

it.each([
  ['server', ['--audit-log-path', 'audit.log'], `--audit-log-path ${resolve('audit.log')}`],
  ['server', ['--audit-log-path=-'], '--audit-log-path=-'],
  ['server', [`--cloud-provider=${here}`], `--cloud-provider ${import.meta.filename}`],
  ['server', ['--cloud-provider', 'external'], '--cloud-provider external'],
  ['server', ['--scheduler-config', here], `--scheduler-config ${import.meta.filename}`],
  ['agent', ['--pod-manifest-path', './static'], `--pod-manifest-path ${resolve('static')}`],
  ['agent', ['--protect-kernel-defaults', '--log-dir=logs'], `--protect-kernel-defaults --log-dir ${resolve('logs')}`],
  ['agent', ['--provider-id', 'a\nUser=b'], '--provider-id "a\\nUser=b"'],
] as const)(
  'writes the flags so that the service reads them as the user meant them: %s %j',
  async (part, given, written) => {
    const { install, said } = hostForTest();
    await install(part, given, { print: true, start: false });
    expect(said.join('')).toContain(` ${part} ${written}\n`);
  },
);

it('repeats the arguments for a shell, without the token', () => {
  const words = [
    'node',
    'main',
    'setup',
    '--token',
    token,
    `--token=${token}`,
    '--eviction-hard',
    'memory.available<1Gi',
  ];
  expect(typedLine(words)).toBe("setup --token TOKEN --token=TOKEN --eviction-hard 'memory.available<1Gi'");
});
