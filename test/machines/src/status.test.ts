import { copyFileSync } from 'node:fs';
import { join } from 'node:path';
import { canRunContainers, eventually } from '@trireme/programs';
import { describe, expect, it } from 'vitest';
import { createMachines, type Machine } from './machines.ts';

const clusterName = 'e2e-status';

/** The output of a command, and its exit code as the last line. */
async function withCode(machine: Machine, line: string): Promise<string> {
  const { stdout, stderr, code } = await machine.run(line);
  return `${stdout}${stderr}exit ${code}\n`;
}

const printed = (machine: Machine, line: string, wanted: RegExp): Promise<string> =>
  eventually(`${line} prints ${wanted}`, async () => {
    const text = await withCode(machine, line);
    expect(text).toMatch(wanted);
    return text;
  });

/** The node runs on `first`. */
async function expectLogsAndImages(first: Machine, laptop: Machine, remote: (words: string) => string): Promise<void> {
  expect(await laptop.type(remote('logs server --member s2 --tail 100000'))).toContain('joined the cluster');
  expect(await laptop.type(remote('logs kubelet --tail 100000'))).toContain('kubelet started');
  const containerd = await laptop.type(remote('logs containerd --node s1 --tail 100000'));
  expect(await first.type('./trireme logs containerd --tail 100000')).toContain(containerd.slice(0, 200));
  await printed(first, './trireme logs audit --member s2', /"requestURI":"\/trireme\/v1\/logs\/server/);
  expect(await withCode(laptop, remote('logs server --member s9'))).toMatch(/no member s9.*s1.*\nexit 1/);

  const [socket] = (await first.type('find /run/trireme -name containerd.sock')).split('\n');
  const ctr = `ctr --address ${socket} --namespace k8s.io images`;
  const [image] = (await first.type(`${ctr} list -q`)).split('\n');
  await first.type(`${ctr} tag ${image} example.test/own:1`);
  await first.type(`${ctr} export /var/lib/own.tar example.test/own:1`);
  await first.type(`${ctr} rm example.test/own:1`);
  copyFileSync(join(first.disk, 'own.tar'), join(laptop.disk, 'own.tar'));
  expect(await withCode(laptop, remote('load /var/lib/own.tar'))).toMatch(/add: --context.*\nexit 1/);
  await laptop.type('./trireme load /var/lib/own.tar --kubeconfig /var/lib/admin.kubeconfig');
  expect(await first.type(`${ctr} list -q`)).toContain('example.test/own:1');
  const images = (words: string) => laptop.type(`./trireme images ${words} --kubeconfig /var/lib/admin.kubeconfig`);
  expect(await images('list')).toContain('example.test/own:1');
  await images('remove example.test/own:1');
  expect(await first.type(`${ctr} list -q`)).not.toContain('example.test/own:1');
}

describe.skipIf(!canRunContainers('tests on several machines'))('three servers, a node and a laptop', () => {
  it('can be examined from anywhere, until the majority is lost', async () => {
    const all = await createMachines(clusterName, 's1', 's2', 's3', 'laptop');
    const [first, second, third, laptop] = all as [Machine, Machine, Machine, Machine];
    first.start(`./trireme server --cluster-name ${clusterName}`);
    const lines = await eventually('the first member has its tokens', () => first.type('./trireme token'));
    const [serverLine = '', agentLine = ''] = lines.trim().split('\n');
    for (const machine of [second, third]) machine.start(serverLine);
    first.start(agentLine);
    copyFileSync(join(first.disk, 'trireme/server/admin.kubeconfig'), join(laptop.disk, 'admin.kubeconfig'));
    const remote = (words: string): string => `env KUBECONFIG=/var/lib/admin.kubeconfig ./trireme ${words}`;

    const whole = await printed(laptop, remote('status'), /(^s\d .* ready .*\n){3}[\s\S]*^s1 +Ready/m);
    expect(whole).not.toMatch(/Error:|Unknown: (Disks|Clocks|The clocks|The cert|When)/);
    expect(whole).toMatch(/^Verdict: .*\nexit 0\n$/m);

    const scrape = (path: string) => second.type(`./trireme kubectl get --raw ${path}`);
    // These need --etcd-servers, a repository, DRBD or a problem.
    const conditional = /^trireme_(etcd_up|replicated_|volume_backup_|backup_problem|backup_next_rehearsal)/;
    const rules = await laptop.type('./trireme status --alert-rules');
    const named = (rules.match(/\b(trireme|kubelet|etcd)_\w+/g) ?? []).filter((name) => !conditional.test(name));
    expect(named.length).toBeGreaterThan(15);
    await eventually('every metric of the alert rules is served', async () => {
      const served = (await scrape('/metrics')) + (await scrape('/api/v1/nodes/s1/proxy/metrics'));
      expect(named.filter((name) => !new RegExp(`^${name}[ {]`, 'm').test(served))).toEqual([]);
      expect(served).toMatch(/^trireme_store_voters_reachable 3$/m);
      return true;
    });

    await expectLogsAndImages(first, laptop, remote);
    const security = await laptop.run(remote('check security --json'));
    const { checks } = JSON.parse(security.stdout) as { checks: readonly { id: string; result: string }[] };
    expect(Object.fromEntries(checks.map(({ id, result }) => [id, result]))).toMatchObject({
      ...{ '1.1.11': 'not measured', '2.7': 'not measured', '3.2.2': 'not measured' },
      ...{ '1.2.1': 'pass', '4.2.1': 'pass' },
    });
    expect(security.stdout).not.toContain('no answer');

    await third.powerOff();
    await printed(first, './trireme status', /Warning: Down or cut off: s3. One more failure[\s\S]*exit 0\n$/);
    await second.powerOff();
    const lost = await Promise.all([withCode(first, './trireme status'), withCode(laptop, remote('status'))]);
    for (const text of lost) {
      expect(text).toMatch(/Error: The cluster has no majority.*Start s\d, s\d[\s\S]*exit 1\n$/);
      expect(text).toContain('Unknown: The nodes');
    }
  });
});
