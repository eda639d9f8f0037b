import assert from 'node:assert/strict';
import { join } from 'node:path';
import { eventually } from '@trireme/programs';
import type { Node, Pod } from '@trireme/schema/types/core/v1';
import { type Cluster, startCluster } from '../cluster.ts';
import { outputOf } from '../output-of.ts';
import { postgresImage, postgresName } from '../storage/postgres-image.ts';
import { needPrograms, type Program, type Trial } from '../trial.ts';

/** PostgreSQL is backed up while it writes, and must recover from each copy. */
export const postgresBackups: readonly Program[] = [onDisk('ext4', 20), onDisk('xfs', 5), onDisk('btrfs', 5)];

const unpausedCopies = 4;

function onDisk(type: string, count: number): Program {
  const run = async (trial: Trial): Promise<void> => {
    needPrograms('restic', `mkfs.${type}`);
    const image = await postgresImage();
    const cluster = await startCluster(trial, { flags: ['--ingress=off', '--backup-keep=100'] });
    await mountDisk(trial, cluster, type);
    await cluster.load(image);
    await cluster.trireme(['backup', 'repository', 'set', join(trial.directory, 'repository')]);
    await cluster.apply(claim, podOf('db', serve, served));
    await cluster.until('condition=Ready', 'pod/db');
    const [paused, unpaused]: [Copy[], Copy[]] = [[], []];
    await trial.check(`${count} copies show one instant, between the claim's commands, and the pod lives`, async () => {
      while (paused.length < count) paused.push(await save(cluster));
      const expected = type === 'ext4' ? /paused for (\d+) ms\./ : /paused for (\d+) ms, to make reflinks/;
      for (const { output } of paused) assert.match(output, expected);
      trial.log(`pauses in ms: ${paused.map(({ output }) => expected.exec(output)?.[1]).join(' ')}`);
      assert.equal(new Set(paused.map(({ rows }) => rows)).size, count, 'the database writes all the time');
      assert.match(await cluster.kubectl('exec db -- cat /tmp/commands'), new RegExp(`^(before\nafter\n){${count},}$`));
      assert.equal((await cluster.get<Pod>('pod/db')).status?.phase, 'Running');
    });
    if (type === 'ext4')
      await trial.check('copies without a pause are marked', async () => {
        await cluster.kubectl('annotate pvc/data trireme.dev/backup-pause=never');
        while (unpaused.length < unpausedCopies) unpaused.push(await save(cluster));
        for (const { output } of unpaused) assert.match(output, /does not show one instant/);
        assert.match(await cluster.trireme('backup list'), /whole, not one instant/);
        assert.match(await cluster.trireme('status').catch(String), /default\/data does not show one instant/);
      });
    await cluster.kubectl('delete pod/db');
    await trial.check('each copy recovers with all earlier commits, and pg_amcheck and pg_checksums pass', async () => {
      for (const copy of paused) assert.equal(await damageOf(cluster, copy), undefined);
      trial.log(`commits before each copy: ${paused.map(({ rows }) => rows).join(' ')}`);
    });
    if (unpaused.length > 0)
      await trial.check('the same check finds damage in a copy without a pause', async () => {
        for (const copy of unpaused) {
          const damage = await damageOf(cluster, copy);
          if (damage !== undefined) return trial.log(damage);
        }
        assert.fail('all copies are sound');
      });
  };
  return { name: `postgres-backups-${type}`, version: '17', run };
}

/** In the node's mount namespace, so the mount and its loop device end with the node. */
async function mountDisk(trial: Trial, cluster: Cluster, type: string): Promise<void> {
  const directory = (await cluster.get<Node>('node/node-1')).metadata.annotations?.['trireme.dev/volumes-directory'];
  const { processes } = JSON.parse(await cluster.trireme('status -o json')) as {
    readonly processes: readonly { readonly name: string; readonly pid?: number }[];
  };
  const pid = processes.find(({ name }) => name === 'agent-1')?.pid?.toString();
  assert(directory && pid);
  const file = join(trial.directory, 'disk');
  await outputOf('truncate', ['--size=6G', file]);
  await outputOf(`mkfs.${type}`, ['-q', file]);
  await outputOf('nsenter', ['--mount', '--target', pid, 'mount', '-o', 'loop,X-mount.mkdir', file, directory]);
}

interface Copy {
  readonly id: string;
  /** Committed before the copy began. */
  readonly rows: number;
  readonly output: string;
}

async function save({ kubectl, trireme }: Cluster): Promise<Copy> {
  const rows = Number(await kubectl(['exec', 'db', '--', 'psql', '-Atc', 'select count(*) from pgbench_history']));
  const output = await trireme('backup save-claim default/data');
  const lines = (await trireme('backup list')).split('\n').filter((line) => /claim default\/data.* whole/.test(line));
  const id = / ([0-9a-f]{8}) /.exec(lines.toSorted().at(-1) ?? '')?.[1];
  assert(id);
  return { id, rows, output };
}

/** The end of the checker's output, if it fails. */
async function damageOf(cluster: Cluster, { id, rows }: Copy): Promise<string | undefined> {
  await cluster.trireme(`backup restore-claim default/data --snapshot ${id}`);
  await cluster.apply(podOf(`check-${id}`, check(rows)));
  const phase = await eventually(
    `the check of ${id} has ended`,
    async () => {
      await cluster.kubectl(`logs --follow check-${id}`);
      return /Succeeded|Failed/.exec((await cluster.get<Pod>(`pod/check-${id}`)).status?.phase ?? '')?.[0];
    },
    600_000,
  );
  return phase === 'Failed' ? `${id}: ${await cluster.kubectl(`logs --tail=8 check-${id}`)}` : undefined;
}

const start = "pg_ctl start -w -t 300 -o '-k /tmp -c listen_addresses= -c log_checkpoints=off -c shared_buffers=16MB'";

/** Frequent checkpoints make a small database as sensitive to a slow copy as a large one. */
const serve = `initdb --data-checksums --wal-segsize=1 --no-sync --no-locale -c min_wal_size=2MB -c max_wal_size=8MB
${start}
pgbench -iq --scale=2
printf '%s\\n' 'checkpoint \\watch 0.2' | psql -q >/dev/null &
touch /tmp/ready
exec pgbench -n --client=2 --rate=40 --time=3600`;

const served = {
  readinessProbe: { exec: { command: ['test', '-e', '/tmp/ready'] }, periodSeconds: 3, timeoutSeconds: 30 },
  livenessProbe: { exec: { command: ['true'] }, periodSeconds: 2, timeoutSeconds: 30, failureThreshold: 1 },
};

/** Each transaction of pgbench adds one amount to four tables. */
const check = (rows: number): string => `rm -f $PGDATA/postmaster.pid
${start}
pg_amcheck --install-missing --heapallindexed --parent-check postgres
psql -Atc "select count(*) >= ${rows}, sum(delta) = (select sum(abalance) from pgbench_accounts),
  sum(delta) = (select sum(tbalance) from pgbench_tellers), sum(delta) = (select sum(bbalance) from pgbench_branches)
  from pgbench_history" >/tmp/verdict
echo "has all commits|accounts fit|tellers fit|branches fit: $(cat /tmp/verdict)"
grep -qx 't|t|t|t' /tmp/verdict
pg_ctl stop -t 300
pg_checksums --check`;

const claim = {
  apiVersion: 'v1',
  kind: 'PersistentVolumeClaim',
  metadata: {
    name: 'data',
    annotations: {
      'trireme.dev/backup-before': 'TRIREME_BACKUP_BEGIN',
      'trireme.dev/backup-after': 'TRIREME_BACKUP_END',
    },
  },
  spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } },
};

function podOf(name: string, script: string, probes: object = {}): object {
  const env = Object.entries({
    PGDATA: '/data/db',
    PGHOST: '/tmp',
    TRIREME_BACKUP_BEGIN: 'echo before >>/tmp/commands',
    TRIREME_BACKUP_END: '["sh", "-c", "echo after >>/tmp/commands"]',
  }).map(([variable, value]) => ({ name: variable, value }));
  const volumeMounts = ['data', 'tmp'].map((volume) => ({ name: volume, mountPath: `/${volume}` }));
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name },
    spec: {
      restartPolicy: 'Never',
      terminationGracePeriodSeconds: 1,
      securityContext: { runAsUser: 26 },
      containers: [
        { name: 'postgres', image: postgresName, command: ['sh', '-ec', script], env, volumeMounts, ...probes },
      ],
      volumes: [
        { name: 'data', persistentVolumeClaim: { claimName: 'data' } },
        { name: 'tmp', emptyDir: {} },
      ],
    },
  };
}
