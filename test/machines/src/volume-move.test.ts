import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { canRunContainers, eventually, hasPrograms } from '@trireme/programs';
import { describe, expect, it } from 'vitest';
import { database } from './database.ts';
import { createMachines, type Machine } from './machines.ts';

const clusterName = 'e2e-move';
const title = 'tests of volume move';

/** Each row is its number, the uptime and the node. The pod notes it on its machine too, as a client would. */
const script = `trap exit TERM; touch /data/rows; n=$(wc -l < /data/rows)
while :; do n=$((n+1)); read up _ < /proc/uptime; echo $n $up $NODE | tee -a /data/rows >> /seen/rows; sleep 0.1; done`;
const manifest = `${database
  .replace(
    'terminationGracePeriodSeconds: 0',
    'volumes: [{name: seen, hostPath: {path: /var/lib/seen, type: DirectoryOrCreate}}]',
  )
  .replace('mountPath: /data}', 'mountPath: /data}, {name: seen, mountPath: /seen}')
  .replace(
    "[sleep, '9999']",
    () => `[sh, -c, ${JSON.stringify(script)}]
          env: [{name: NODE, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}]
          readinessProbe: {exec: {command: [sh, -c, 'test ! -e /seen/broken']}, periodSeconds: 1}`,
  )}---
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: {name: other}
provisioner: trireme.dev/local-path
volumeBindingMode: WaitForFirstConsumer
`;

describe.skipIf(!canRunContainers(title) || !hasPrograms(title, 'rsync'))('volume move', () => {
  it('keeps every row of a writing pod, also if it is killed, and has a way back', { timeout: 600_000 }, async () => {
    const [a, b] = (await createMachines(clusterName, 'a', 'b')) as [Machine, Machine];
    const kubectl = (words: string) => a.type(`./trireme kubectl ${words}`);
    const move = './trireme volume move default/data-db-0';
    const run = async (line: string): Promise<string> => {
      const { stdout, stderr } = await a.run(['sh', '-c', line], { timeoutMs: 180_000 });
      if (process.env.TRIREME_VERBOSE) console.log(`$ ${line}\n${stderr}${stdout}`);
      return stderr + stdout;
    };
    const linesOf = (text: string) => text.trim().split('\n');
    const rows = async () => linesOf(await eventually('db-0 runs', () => kubectl('exec db-0 -- cat /data/rows')));
    const leftOn = (machine: Machine) => machine.type('find /var/lib -path */persistent-volumes/pvc-* -prune');
    a.start(`./trireme server --cluster-name ${clusterName} --ingress off`);
    const tokens = await eventually('the member has its tokens', () => a.type('./trireme token'));
    const agent = linesOf(tokens).find((line) => line.includes(' agent ')) ?? '';
    a.start(agent);
    writeFileSync(join(a.disk, 'db.yaml'), manifest);
    await kubectl('apply -f /var/lib/db.yaml');
    await rows();
    b.start(agent);
    await kubectl('exec db-0 -- dd if=/dev/urandom of=/data/large bs=1M count=20');
    const sum = await kubectl('exec db-0 -- md5sum /data/large');
    await eventually('b is ready', () => kubectl('wait --for=condition=Ready node/b'));

    expect(await run(`${move} --to b`)).toContain('moved to b');
    expect(await leftOn(a)).toBe('');

    // The command dies in the last pass, and the next one changes the class.
    await run(
      `mkfifo /run/out; ${move} --to a --class other 2> /run/out & grep -m1 'stop the pods' /run/out; kill -9 $!`,
    );
    expect(await run('./trireme volume list')).toContain('moving');
    expect(await kubectl('get pod db-0')).toContain('Pending');
    expect(await run(`${move} --to a --class other`)).toContain('storageClassName: other');
    await eventually('the old data is gone', async () => (await leftOn(b)) === '' || undefined);

    const seen = linesOf((await a.type('cat /var/lib/seen/rows')) + (await b.type('cat /var/lib/seen/rows')));
    const kept = await rows();
    expect(seen.filter((row) => !kept.includes(row))).toEqual([]);
    const fields = kept.map((row) => row.split(' '));
    expect(fields.map(([n]) => Number(n))).toEqual(kept.map((_, i) => i + 1));
    const outages = fields
      .slice(1)
      .flatMap(([, up, node], i) => (node === fields[i]?.[2] ? [] : (Number(up) - Number(fields[i]?.[1])).toFixed(1)));
    console.log(`seconds without a row: ${outages.join(', and with the interruption ')}`);
    expect(outages).toHaveLength(2);

    await b.type('touch /var/lib/seen/broken');
    expect(await run(`${move} --to b --timeout 15s`)).toContain('The old data is kept');
    expect(await run(`${move} --abort`)).toContain('add --yes');
    expect(await run(`${move} --abort --yes`)).toContain('back on the old volume');
    expect((await rows()).slice(0, kept.length)).toEqual(kept);
    expect([await kubectl('exec db-0 -- md5sum /data/large'), await leftOn(b)]).toEqual([sum, '']);
    expect(await run('./trireme volume list')).toMatch(/data-db-0 +other +1Mi +bound +a: good/);
  });
});
