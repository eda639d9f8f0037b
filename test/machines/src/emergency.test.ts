import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { canRunContainers, canUseS3, eventually, hasPrograms, s3Credentials, s3ServerArgs } from '@trireme/programs';
import { describe, expect, it, onTestFinished } from 'vitest';
import { copyProgram } from './copy-program.ts';
import { createSystemdMachines, type Machine } from './machines.ts';

const clusterName = 'e2e-emergency';
const title = 'the page on emergencies';
const page = readFileSync(join(import.meta.dirname, '../../../docs/guides/emergency.md'), 'utf8');

const shop = `apiVersion: v1
kind: Namespace
metadata: {name: shop}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: web, namespace: shop}
spec:
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      terminationGracePeriodSeconds: 0
      nodeSelector: {kubernetes.io/hostname: m1}
      containers: [{name: web, image: trireme.local/pause}]
`;
const database = `apiVersion: apps/v1
kind: StatefulSet
metadata: {name: db, namespace: shop}
spec:
  selector: {matchLabels: {app: db}}
  template:
    metadata: {labels: {app: db}}
    spec:
      terminationGracePeriodSeconds: 0
      containers:
        - {name: db, image: trireme.local/busybox, command: [sleep, '9999'], volumeMounts: [{name: data, mountPath: /data}]}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}
`;

/** What a reader puts in place of a word in capitals: a text, or the first group of the last match in the output so far. */
type Values = Readonly<Record<string, string | RegExp>>;

/** Types the page's blocks on the machines. `unread` has the heading of each block that has not run. */
function createReader(machines: readonly Machine[], nas: string) {
  const unread = page.split(/^#+ /m).flatMap((section) => {
    const heading = section.slice(0, section.indexOf('\n'));
    return [...section.matchAll(/^```.*?\n(.*?)\n```$/gms)].map(([, block = '']) => ({ heading, block }));
  });
  /** Runs all blocks below the heading, and returns their output. */
  async function follow(heading: string, values: Values = {}): Promise<string> {
    const blocks = unread.filter((each) => each.heading === heading);
    expect(blocks, heading).not.toEqual([]);
    for (const block of blocks) unread.splice(unread.indexOf(block), 1);
    const all = { ...values, 'trireme.server.…': /(trireme\.server\.\S+)/, 'trireme.agent.…': /(trireme\.agent\.\S+)/ };
    let printed = '';
    // Each line gets a new shell, so it repeats the variables and functions of the lines before it.
    let definitions = '';
    const fill = (word: string, value: string | RegExp): string => {
      const found = typeof value === 'string' ? value : [...printed.matchAll(new RegExp(value, 'gm'))].at(-1)?.[1];
      return found ?? expect.fail(`nothing for ${word} in:\n${printed}`);
    };
    for (const line of blocks.flatMap(({ block }) => block.split('\n'))) {
      const [, name, command = ''] = /^(m\d)\$ (.*)$/.exec(line) ?? [];
      const machine = machines.find((each) => each.name === name) ?? expect.fail(`no machine in: ${line}`);
      let typed = command.replaceAll('/mnt/nas', nas);
      for (const [word, value] of Object.entries(all))
        typed = typed.replace(new RegExp(`(?<=[ ])${word}`), () => fill(word, value));
      const startMs = performance.now();
      const { code, stdout, stderr } = await machine.run('sh', {
        input: `${definitions}${typed}\n`,
        timeoutMs: 200_000,
      });
      if (process.env.TRIREME_VERBOSE)
        process.stderr.write(`${line} [${Math.round(performance.now() - startMs)} ms]\n${stderr}${stdout}\n`);
      expect(code, `${line}\n${stderr}${stdout}`).toBe(0);
      printed += stdout;
      if (/^(export |\w+\(\) |\w+=")/.test(typed)) definitions += `${typed}\n`;
    }
    return printed;
  }
  return { follow, unread };
}

const canRun = canRunContainers(title) && canUseS3(title) && hasPrograms(title, 'etcdctl', 'curl');

describe.runIf(canRun)(title, () => {
  it('repairs each accident, with its commands as printed', { timeout: 1_800_000 }, async () => {
    const nas = mkdtempSync(join(tmpdir(), 'trireme-nas-'));
    onTestFinished(() => rmSync(nas, { recursive: true, force: true }));
    const machines = await createSystemdMachines(clusterName, 'm1', 'm2', 'm3', 's3');
    const [m1, m2, m3, s3] = machines as [Machine, Machine, Machine, Machine];
    const { follow, unread } = createReader(machines, nas);
    const kubectl = (words: string) => m1.type(`trireme kubectl ${words}`);
    const inDatabase = (words: string) => eventually(words, () => kubectl(`exec -n shop db-0 -- busybox ${words}`));
    const untilPrinted = (line: string, pattern: RegExp) =>
      eventually(`${line} prints ${pattern}`, async () => {
        const { stdout, stderr } = await m1.run(line, { timeoutMs: 200_000 });
        expect(stdout + stderr).toMatch(pattern);
        return stdout;
      });
    const untilVoters = (count: number) =>
      untilPrinted('trireme member list', new RegExp(`(\\bvoter\\b.*){${count}}`, 's'));
    const replaceDisk = async (machine: Machine): Promise<void> => {
      await machine.wipeDisk();
      await machine.powerOn();
    };

    for (const bucket of ['old', 'new']) mkdirSync(join(s3.disk, 's3', bucket), { recursive: true });
    s3.start(`rclone ${s3ServerArgs(`${s3.address}:9000`, '/var/lib/s3').join(' ')}`);
    await eventually('S3 listens', async () => s3.log().includes(':9000') || undefined);
    const files = {
      's3.env': s3Credentials,
      'new-s3.env': s3Credentials,
      shop,
      database,
    };
    for (const [name, text] of Object.entries(files)) writeFileSync(join(nas, name), text);
    const url = `s3:http://${s3.address}:9000/old`;
    const repository = `--backup-repository ${url} --backup-credentials-file ${nas}/s3.env`;
    // The test raises the store's alarm through the second port.
    const joinLine = await m1.type(
      `./trireme setup --cluster-name ${clusterName} --etcd-listen 127.0.0.1:2479 ${repository}`,
    );
    writeFileSync(join(nas, 'passphrase.txt'), await m1.type('trireme backup passphrase'));

    // While the cluster has one machine, and costs least.
    await kubectl(`apply -f ${nas}/shop`);
    const webIsReady = () => kubectl('rollout status deploy/web -n shop');
    await webIsReady();
    expect(await follow('In an emergency')).toContain('Verdict: ');

    await kubectl('delete namespace shop');
    await follow('Objects or a namespace were deleted');
    await webIsReady();

    await kubectl('patch deploy/web -n shop -p {"spec":{"template":{"spec":{"nodeSelector":{"disk":"none"}}}}}');
    await untilPrinted('trireme why deploy/web -n shop', /fits on no node/);
    await follow('A change broke something', { REVISION: /deployment\/web updated .* revision (\d+)$/ });
    expect(await kubectl('get deploy/web -n shop -o jsonpath={..nodeSelector}')).toBe(
      '{"kubernetes.io/hostname":"m1"}',
    );

    expect(await follow('A disk is full')).toMatch(/server\/state$.*m1\/kubelet$/ms);

    const { user } = JSON.parse(await m1.type('trireme kubeconfig --print')).users[0];
    writeFileSync(join(nas, 'admin.pem'), `${atob(user['client-certificate-data'])}\n${atob(user['client-key-data'])}`);
    const alarm = '{"action":"ACTIVATE","memberID":"1","alarm":"NOSPACE"}';
    await m1.type(`curl -fk --cert ${nas}/admin.pem https://127.0.0.1:2479/v3/maintenance/alarm -d ${alarm}`);
    await expect(kubectl('create configmap full')).rejects.toThrow('the store is out of space');
    await untilPrinted('trireme status', /the alarm no-space/);
    await follow('The store is full');
    await kubectl('create configmap full');

    await follow('A server is out of memory');
    expect(await m1.type('pgrep -af trireme.mjs')).toMatch(/--max-old-space-size=4000 \S+ server/);

    // Three machines, and a volume on m3.
    await m2.type(`${joinLine.trim()} ${repository}`);
    await m3.type(`${joinLine.trim()} ${repository}`);
    await kubectl('cordon m1 m2');
    await kubectl(`apply -f ${nas}/database`);
    await inDatabase('touch /data/rows');
    await kubectl('uncordon m1 m2');
    await eventually('the claim is saved', () => m1.type('trireme backup save-claim shop/data-db-0'));

    await m3.type('systemctl stop trireme-server');
    await untilPrinted('trireme status', /Down or cut off: m3/);
    await follow('One server is down');
    await untilPrinted('trireme status', /^(?!.*Down or cut off).*Verdict/s);

    rmSync(m1.path('/var/lib/trireme/server/admin.kubeconfig'));
    await follow('A kubeconfig is lost, or a certificate has expired');
    await kubectl('get configmap full --kubeconfig /etc/trireme/admin.yaml');

    copyProgram(join(nas, 'trireme-new'), { build: 'faulty' });
    await m1.type(`trireme upgrade --to ${nas}/trireme-new`);
    expect(await m1.type('trireme status')).toContain('+faulty');
    await follow('An upgrade failed');
    expect(await m1.type('trireme status')).not.toContain('+faulty');

    await replaceDisk(m3);
    await follow('A server has lost its disk');
    await untilVoters(3);
    expect(await inDatabase('ls /data')).toBe('rows\n');

    await m3.wipeDisk();
    await follow('A server or node is lost for good');
    await follow('The data of a volume is gone', { ID: / (\w{8}) .* claim shop\/data-db-0$/ });
    expect(await inDatabase('ls /data')).toBe('rows\n');

    // Two machines. The first scheduled backup would take five minutes.
    await m1.type('trireme setup --backup-interval 5s --backup-keep 1000');
    await untilPrinted('trireme backup list', /cluster, from m1$/m);
    const stopBackups = () => m1.type('trireme setup --backup-interval 6h');
    await stopBackups();
    await kubectl('delete configmap full');
    await follow('The whole cluster must go back to a backup', { FILE: /(\/\S+\.tar\.age)/ });
    await kubectl('get configmap full');
    await stopBackups();
    await untilVoters(2);

    await replaceDisk(m2);
    await untilPrinted('trireme status', /The cluster has no majority and accepts no changes/);
    await follow('The majority of servers is lost');
    expect(await follow('The repository is missing')).toContain('The rehearsal passed');

    await Promise.all([m1, m2].map(replaceDisk));
    await follow('All servers are lost', { URL: url });
    await kubectl('get configmap full');
    await stopBackups();
    await untilVoters(2);

    // The thief's machine still answers here: of two members, one alone could remove nobody.
    const stolen = { ID: /^([0-9a-f]{8,}) /, NEW_URL: url.replace(/old$/, 'new') };
    expect(await follow('A server was stolen, or credentials leaked', stolen)).toContain('step ');
    expect(await m1.type('trireme backup passphrase')).toBe(readFileSync(join(nas, 'new-passphrase.txt'), 'utf8'));

    expect(unread.map(({ heading }) => heading)).toEqual([]);
  });
});
