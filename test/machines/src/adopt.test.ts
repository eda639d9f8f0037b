import { chmodSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { readJsonFile } from '@trireme/adapter-system';
import { canRunContainers, eventually, hangMs, hasPrograms } from '@trireme/programs';
import { describe, expect, it, onTestFinished } from 'vitest';
import { consoleBlocks, followGuide } from './follow-guide.ts';
import { installK3s } from './k3s/install-k3s.ts';
import { installWorkloads, oldKubeconfig, storageOf } from './k3s/workloads.ts';
import type { Machine } from './machine.ts';
import { createNetwork } from './network.ts';

const guide = readFileSync(join(import.meta.dirname, '../../../docs/start/from-k3s-or-kind.md'), 'utf8');
const { TRIREME_KUBERNETES: programs = '$TRIREME_KUBERNETES', TRIREME_KINE: kine } = process.env;
const title = 'the move from k3s';
const canRun = canRunContainers(title) && hasPrograms(title, `${programs}/kubelet`, kine ?? 'etcd', 'psql', 'curl');

async function startOldCluster(clusterName: string, diskImage: boolean) {
  const network = await createNetwork(clusterName);
  const shared = mkdtempSync(join(tmpdir(), 'trireme-adopt-'));
  chmodSync(shared, 0o777);
  onTestFinished(async ({ task }) => {
    if (task.result?.state === 'fail') for (const { log } of network.machines) console.error(log());
    await network.close();
    rmSync(shared, { recursive: true });
  });
  const options = { systemd: true, diskImage };
  const [m1, m2] = [await network.add('m1', options), await network.add('m2', options)];
  mkdirSync(m1.path('/etc/trireme'));
  writeFileSync(m1.path('/etc/trireme/config.yaml'), `cluster-name: ${clusterName}\n`);
  await installK3s(m1, m2, { programs, kine, clusterName });
  await installWorkloads(m1, m2, shared);
  const linesOf = (name: string) => readFileSync(join(shared, name), 'utf8').match(/.+/g) ?? [];
  await eventually('the writer runs', async () => existsSync(join(shared, 'rows')) || undefined);
  const kubectl = (words: string) => m1.type(`kubectl ${oldKubeconfig} ${words}`);
  let seen = 0;
  /** Waits for new rows, and checks all acknowledged ones. Prints the longest time without a row since the last call. */
  const checkRows = async (event: string): Promise<void> => {
    await expect.poll(() => linesOf('rows').length).toBeGreaterThan(linesOf('rows').length + 2);
    const acknowledged = linesOf('rows');
    const stored = await eventually('the rows', async () => {
      const host = await kubectl('get pod db-0 -o jsonpath={.status.podIP}');
      return m2.type(['psql', '-At', '-h', host, '-U', 'app', 'postgres', '-c', 'table rows']);
    });
    expect(stored.split('\n')).toEqual(expect.arrayContaining(acknowledged));
    expect(existsSync(join(shared, 'twice'))).toBe(false);
    const times = acknowledged.slice(seen).map((row) => Number(row.split('|')[1]));
    const gapMs = Math.max(...times.map((time, i) => time - (times[i - 1] ?? time)));
    console.log(`${event}: ${acknowledged.length} rows, at most ${(gapMs / 1000).toFixed(1)} s without one`);
    seen = acknowledged.length - 1;
  };
  await checkRows('k3s');
  return { m1, m2, kubectl, checkRows, linesOf };
}

async function expectRefusal(machine: Machine, line: string, text: string): Promise<void> {
  expect(await machine.run(line)).toMatchObject({ code: 1, stderr: expect.stringContaining(text) });
}

describe.skipIf(!canRun)(title, { timeout: 12 * hangMs }, () => {
  it('follows the guide: in, back, and in again', async () => {
    const { m1, m2, kubectl, checkRows, linesOf } = await startOldCluster('e2e-adopt', false);
    const follow = (heading: string) =>
      followGuide(consoleBlocks(guide, heading).flat(), {
        run: (name, line) => (name === 'm1' ? m1 : m2).run('sh', { input: line.replace('sudo ', 'SUDO_USER=ada ') }),
        replaceDisk: () => Promise.reject(new Error('this guide replaces no disk')),
      });
    const identities = () => kubectl('get pod,pvc,pv,node,widget,sts -o custom-columns=:.metadata.name,:.metadata.uid');
    const inode = (path: string) => m2.type(`stat -c %i ${path}/pg/PG_VERSION`);
    const page = () =>
      m1.type(
        'curl -sm 5 --cacert /var/lib/rancher/k3s/server/tls/server-ca.crt --resolve shop.example:443:10.0.0.2 --noproxy * https://shop.example',
      );
    const before = [await identities(), await inode(storageOf('db'))];
    const token = (await kubectl('create token default --duration 2h')).trim();

    await follow('Rehearse');
    await m1.type('install -o nobody /etc/rancher/k3s/k3s.yaml /tmp/old.yaml');
    const asNobody = 'setpriv --reuid nobody --regid nogroup --clear-groups env HOME=/tmp';
    expect(await m1.type(`${asNobody} ./trireme adopt --from /tmp/old.yaml --dry-run`)).toContain('No object prevents');
    await follow('Move');
    await checkRows('adopted');
    await m1.type('touch /etc/rancher/k3s/registries.yaml');
    expect((await m1.run('trireme adopt')).stderr).toContain('registries set /etc/rancher/k3s/registries.yaml');
    const volume = '/var/lib/trireme/agent/nodes/m2/kubelet/persistent-volumes/pvc-db';
    expect([await identities(), await inode(volume)]).toEqual(before);
    expect(linesOf('hooks').sort()).toEqual(['db', 'operator', 'writer']);
    const api =
      '-s https://10.0.0.1:6443 --tls-server-name k3s.example --certificate-authority /var/lib/rancher/k3s/server/tls/server-ca.crt';
    await m1.type(
      `kubectl --kubeconfig /dev/null ${api} --token ${token} patch widget w --type merge -p {"spec":{"size":2}}`,
    );
    const slowly = { interval: 2000 };
    await expect.poll(() => kubectl('get widget w -o jsonpath={.status.seen}'), slowly).toBe('2');
    await m1.type(`helm ${oldKubeconfig} upgrade shop ${import.meta.dirname}/k3s/chart --set text=second`);
    await expect.poll(page, slowly).toBe('second\n');

    await expectRefusal(
      m2,
      'kubectl --kubeconfig /var/lib/rancher/k3s/agent/kubelet.kubeconfig get --raw /api',
      'logged in',
    );
    await expectRefusal(m2, 'k3s-agent-uninstall.sh', 'has moved to Trireme');
    await expectRefusal(m2, 'trireme uninstall --yes', 'is in a move');
    await expectRefusal(m1, 'trireme adopt --undo --yes', 'may still run pods on m2');
    await follow('Go back');
    await checkRows('given back');
    expect([await identities(), await inode(storageOf('db'))]).toEqual(before);

    await follow('Move');
    await checkRows('adopted again');
    await m2.type('k3s-agent-uninstall.sh.before-trireme');
    await follow('Finalize');
    await checkRows('k3s uninstalled');
    expect(await kubectl('get pv pvc-db')).toContain('Delete');
    await expectRefusal(m1, 'trireme adopt --undo --yes', 'is final');
  });

  it('survives a power cut after each step, in both directions', async () => {
    const { m1, m2, checkRows } = await startOldCluster('e2e-cut-adopt', true);
    for (const machine of [m1, m2]) await machine.type('sync -f /var/lib');
    await withPowerCuts(m1, './trireme adopt --yes --node-paths standard');
    await withPowerCuts(m2, await eventually('the line', () => m1.type('./trireme adopt')));
    await checkRows('adopted');
    for (const machine of [m2, m1]) await withPowerCuts(machine, './trireme adopt --undo --yes');
    await checkRows('given back');
  });
});

/** Repeats the command until it ends by itself. Each finished step, and each new unit, is followed by a power cut. */
async function withPowerCuts(machine: Machine, line: string): Promise<void> {
  const progress = (): string | undefined => {
    const record = readJsonFile<{ phase: string; done: string[] }>(machine.path('/etc/trireme/adoption.json'));
    const units = ['server', 'agent'].filter((part) =>
      existsSync(machine.path(`/etc/systemd/system/trireme-${part}.service`)),
    );
    return record && `${record.phase}: ${[record.done.at(-1), ...units].join(' ')}`;
  };
  const reached = new Set([undefined, progress()]);
  for (;;) {
    let hasEnded = false;
    const result = machine.run('sh', { input: line }).finally(() => {
      hasEnded = true;
    });
    await expect.poll(() => hasEnded || !reached.has(progress()), { interval: 10 }).toBe(true);
    if (hasEnded) return expect((await result).code, (await result).stderr).toBe(0);
    reached.add(progress());
    if (process.env.TRIREME_VERBOSE) console.log(`${machine.name} loses power at ${progress()}`);
    await machine.powerOff();
    await result;
    await machine.powerOn();
    if (progress() === undefined && line.includes('--undo')) return;
    if (progress()?.startsWith('moved')) return;
  }
}
