import { existsSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { canRunContainers, eventually } from '@trireme/programs';
import { describe, expect, it } from 'vitest';
import { copyProgram } from './copy-program.ts';
import { createSystemdMachines, type Machine } from './machines.ts';
import { downloadOneFile, installOneFile, oneFile } from './one-file.ts';

const clusterName = 'e2e-setup';
const configFile = '/etc/trireme/config.yaml';

const manifest = `apiVersion: v1
kind: Pod
metadata: { name: web, namespace: shop }
spec:
  nodeSelector: { disk: ssd }
  terminationGracePeriodSeconds: 1
  containers:
    - { name: web, image: trireme.local/busybox, command: [sleep, '3600'], ports: [{ containerPort: 80, hostPort: 8080 }] }
---
{ apiVersion: v1, kind: Namespace, metadata: { name: shop } }
`;

const kubectl = (machine: Machine, words: string): Promise<string> => machine.type(`./trireme kubectl ${words}`);
const read = (machine: Machine, file: string): string => readFileSync(machine.path(file), 'utf8');
const mainPid = async ({ type }: Machine, part: string): Promise<string> =>
  /MainPID=(\d+)/.exec(await type(`systemctl show -p MainPID trireme-${part}`))?.[1] ?? '';
const mainPids = (machine: Machine) => Promise.all(['server', 'agent'].map((part) => mainPid(machine, part)));
const until = (what: string, text: () => Promise<string>, pattern: RegExp) =>
  eventually(what, async () => pattern.test(await text()) || undefined);

/** All that `uninstall` must leave as it was before `setup`. */
async function stateOf({ type }: Machine): Promise<readonly string[]> {
  const own = 'find /etc /opt /usr/local/bin /var/lib /var/log/ /run -iname *trireme* -not -path /var/log/journal/*';
  const cgroups = `find /sys/fs/cgroup -type d -path */trireme/${clusterName}/*`;
  const programs = "ps -e -o comm= | grep -E 'node|containerd|sleep|pause|Thread' | sort";
  const lines = [
    own,
    cgroups,
    programs,
    'ip -brief link',
    'ip route',
    `findmnt -rn -o TARGET | grep -E '${clusterName}|/var/lib/trireme' | cat`,
    'nft list ruleset | grep -cE "trireme|8080" | cat',
  ];
  const texts: string[] = [];
  for (const line of lines) texts.push(await type(line));
  return texts;
}

describe.skipIf(!canRunContainers('tests of setup'))('setup and uninstall', () => {
  it('take machines into a cluster and out of it', async () => {
    const [first, second] = (await createSystemdMachines(clusterName, 'm1', 'm2')) as [Machine, Machine];
    const clean = await stateOf(first);
    const flags = `--cluster-name ${clusterName} --disable-admission-plugins PodSecurity --node-labels disk=ssd`;
    const line = (await first.type(`./trireme setup ${flags}`)).trim();
    expect(line).toMatch(/^echo trireme\.server\.\S+ \| \.\/trireme setup --join 10\.0\.0\.1:6443 --token-file -$/);
    expect(await first.type('trireme token')).toMatch(/\necho trireme\.agent\.\S+ \| \.\/trireme setup --join /);
    expect(read(first, configFile)).toContain('\nnode-labels: disk=ssd\n');
    expect(statSync(first.path('/etc/systemd/system/trireme-agent.service')).mode & 0o777).toBe(0o644);
    writeFileSync(first.path('/etc/trireme/manifests/bad.yaml'), 'kind: Pod\n');
    writeFileSync(first.path('/etc/trireme/manifests/web.yaml'), manifest);

    // A server that differs does not become a member.
    const refused = await second.run(`${line} --runtime simulated --service-cidr 10.97.0.0/16`);
    expect(refused.stderr).toContain('--service-cidr is 10.97.0.0/16 here and 10.96.0.0/16 in the cluster');
    expect(await first.type('trireme member list')).not.toContain('10.0.0.2');
    expect(existsSync(second.path(configFile))).toBe(false);
    writeFileSync(
      second.path(configFile),
      '\ufeff# mine\r\nruntime: simulated\r\nmax-pods: 20\r\nnode-taint:\r\n  - edge:NoSchedule\r\n',
    );
    await second.type(line);
    expect(read(second, configFile)).toContain('# mine\n');
    const node = 'get node m2 -o jsonpath={.status.capacity.pods},{.spec.taints[*].key}';
    await until('the node has its options', () => kubectl(second, node), /^20,edge$/);
    // The second server has inherited the plugins.
    await kubectl(second, 'label namespace default pod-security.kubernetes.io/enforce=restricted');
    await kubectl(second, 'run root --image=x --privileged --dry-run=server');

    await until('the manifest runs', () => kubectl(second, 'get pods -n shop'), /web +1\/1 +Running/);
    expect(await kubectl(second, 'get events -n kube-system')).toMatch(/ManifestFailed.*bad\.yaml on m1: line 1/);
    expect(await kubectl(first, 'exec -n shop web -- cat /proc/1/oom_score_adj')).toBe('1000\n');

    const pids = await mainPids(second);
    await second.type('trireme setup');
    expect(await mainPids(second)).toEqual(pids);
    await second.shutDown();
    await second.powerOn();
    expect(await second.type('journalctl')).toMatch(
      /Stopped trireme-agent.*\nStopped trireme-server.*\nStarted trireme-server.*\nStarted trireme-agent.*\n$/,
    );
    await eventually('the server is back', () => kubectl(second, 'create namespace back'));

    // With two members, the other one keeps its majority only if this one leaves in order.
    expect((await first.run('trireme uninstall --yes')).stderr).toContain('removed, with all its data');
    expect(await stateOf(first)).toEqual(clean);
    await kubectl(second, 'create namespace alone');
    expect(await kubectl(second, 'get nodes -o name')).toBe('node/m2\n');

    expect((await second.run('trireme uninstall')).stderr).toContain('Its data is kept in /var/lib/trireme/server');
    expect(['/opt/trireme', '/var/lib/trireme/server/log'].map((path) => existsSync(second.path(path)))).toEqual([
      false,
      true,
    ]);
  });

  it('work from the single executable, which upgrades to and from another form of the program', async () => {
    const [machine] = (await createSystemdMachines(clusterName, 'm1')) as [Machine];
    const { type } = machine;
    const versions = async (): Promise<readonly string[]> => {
      const { members, nodes } = JSON.parse(await type('trireme status -o json'));
      return [...members, ...nodes].map(({ version }) => version);
    };
    const upgrade = async (line: string) =>
      expect(await machine.run(`${line} --allow-downtime`)).toMatchObject({ code: 0 });
    await downloadOneFile(machine);
    const own = /^trireme (\S+)/m.exec(await type(installOneFile))?.[1];
    expect(await type(`${oneFile} setup --cluster-name ${clusterName}`)).toContain('| trireme setup --join');
    await type('rm -r /var/lib/.trireme');
    expect(await versions()).toEqual([own, own]);

    copyProgram(machine.path('/var/lib/next'), { build: 'next' });
    await upgrade('trireme upgrade --to /var/lib/next');
    expect(await versions()).toEqual([expect.stringMatching(/\+next$/), expect.stringMatching(/\+next$/)]);
    const refused = await machine.run(`trireme upgrade --to /var/lib/download/trireme-linux-${process.arch}`);
    expect(refused.stderr).toContain('is an executable');
    await type(installOneFile);
    await upgrade(`${oneFile} upgrade`);
    expect(await versions()).toEqual([own, own]);
    await type('trireme uninstall --yes');
  });
});
