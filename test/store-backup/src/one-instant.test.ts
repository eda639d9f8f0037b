import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readdirSync, readFileSync, rmSync, statfsSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import {
  type CgroupHierarchies,
  ensureCgroup,
  killCgroup,
  readCgroupHierarchies,
  removeCgroup,
  whileFrozen,
} from '@trireme/adapter-node-os';
import { createRestic } from '@trireme/adapter-restic';
import { createSystemWorld } from '@trireme/adapter-system';
import { startInstants } from '@trireme/agent/instants';
import { canRunContainers, hasPrograms } from '@trireme/programs';
import { describe, expect, it, onTestFinished } from 'vitest';

const what = 'copies of one instant';
const canRun = canRunContainers(what) && hasPrograms(what, 'restic', 'python3', 'mkfs.ext4');
const machine = await readCgroupHierarchies();
const sh = (cwd: string, script: string): string => execFileSync('sh', ['-ec', script], { cwd, encoding: 'latin1' });

/** Counts in two files through mmap, so that their times do not change. The first is never behind, and at most one ahead. */
const counter = `import mmap, sys, time
files = [open(name, 'w+b') for name in sys.argv[1:]]
for file in files: file.truncate(8)
maps = [memoryview(mmap.mmap(file.fileno(), 8)).cast('Q') for file in files]
print(flush=True)
for count in range(200000):
    for each in maps: each[0] = count
    time.sleep(0.001)`;

async function startCounter(hierarchies: CgroupHierarchies, group: string, cwd: string, name: string) {
  const child = spawn('python3', ['-c', counter, `${name}1`, `${name}2`], { cwd });
  await ensureCgroup(hierarchies, group);
  for (const { path } of hierarchies.mounts) writeFileSync(join(path, group, 'cgroup.procs'), `${child.pid}`);
  onTestFinished(() => removeCgroup(hierarchies, group));
  await once(child.stdout, 'data');
  return child;
}

const countIn = (...path: readonly string[]): number => readFileSync(join(...path)).readUInt32LE();

function temporaryDirectory(): string {
  const directory = mkdtempSync(join(tmpdir(), 'trireme-instant-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  return directory;
}

/** Real disk, processes and control groups. Only the API and the container runtime are fakes. */
async function createNode() {
  const root = temporaryDirectory();
  sh(root, 'truncate -s 200M disk; mkfs.ext4 -q -I 256 disk; mkdir volumes; mount -o loop disk volumes');
  onTestFinished(() => void sh(root, 'umount -l volumes'));
  const [directory, volume, rootCgroup] = [join(root, 'volumes'), join(root, 'volumes/db'), `/${basename(root)}`];
  sh(directory, 'rmdir lost+found; mkdir db left.staging');
  const state = { aheadMs: 0, uids: [] as string[], steps: [] as string[], onList: (): unknown => undefined };
  const env = ['TRIREME_BACKUP_A', 'TRIREME_BACKUP_FAIL'].map((name) => ({ name, value: name }));
  const spec = { volumes: [{ persistentVolumeClaim: { claimName: 'db' } }], containers: [{ name: 'app', env }] };
  const listAll = async () => {
    const items = state.uids.map((uid) => ({ metadata: { namespace: 'shop', name: uid, uid }, spec }));
    await state.onList();
    return { items };
  };
  const runtime = {
    listContainers: async () =>
      state.uids.map((id) => ({ id, name: 'app', state: 'running', labels: { 'io.kubernetes.pod.uid': id } })),
    async execSync(_: string, [, , text = '']: readonly string[]) {
      state.steps.push(text);
      return { exitCode: text.endsWith('FAIL') ? 1 : 0, stderr: Buffer.from('locked') };
    },
  };
  const world = createSystemWorld();
  const time = { ...world.time, now: () => Date.now() + state.aheadMs };
  const thresholds = [{ signal: 'nodefs.available', value: { share: 0.1 }, graceMs: 0 }] as const;
  const { instants, kubeletPorts } = await startInstants(
    { ...world, time, client: { resource: () => ({ listAll }) } as never, runtime: runtime as never },
    {
      nodeName: 'a',
      rootCgroup,
      directory,
      podsDirectory: root,
      eviction: { thresholds, transitionMs: 0, maxPodGraceSeconds: 0 },
    },
  );
  type Upload = Parameters<typeof instants.save>[2];
  const copy: Upload = async ({ launcher = [], judge }) => {
    state.steps.push(launcher.length > 0 ? 'upload the stage' : 'upload the volume');
    execFileSync('env', [...launcher, 'sh', '-ec', 'rm -rf copy; cp -a volumes/db copy'], { cwd: root });
    await judge();
  };
  return {
    ...{ root, volume, state, copy, kubeletPorts },
    async startPod(uid: string) {
      await startCounter(machine, `${rootCgroup}/pod${uid}`, volume, uid);
      state.uids.push(uid);
    },
    /** Sets the clock so that all files up to now are over an hour old. */
    async age() {
      const nowMs = Date.now();
      await expect.poll(() => Date.now() > nowMs + 1200).toBe(true);
      time.now = () => nowMs + 1100 + 3_600_000;
    },
    async save(wishes: object = {}, upload = copy) {
      const claim = { name: 'db', claim: 'shop/db', pause: '1m', ...wishes };
      const outcome = await instants.save(claim, volume, upload, new AbortController().signal);
      expect(readdirSync(directory)).toEqual(['db']);
      return outcome;
    },
  };
}

describe.runIf(canRun)('the copy of a volume', () => {
  it('has the last writes through mmap of two pods, which run again during the upload', async () => {
    const node = await createNode();
    for (const uid of ['a', 'b']) await node.startPod(uid);
    // No file is copied again only because it is young.
    node.state.aheadMs = 60_000;
    const counts: number[] = [];
    node.state.onList = () => counts.push(countIn(node.volume, 'a1'));
    const outcome = await node.save({}, async (options) => {
      await expect.poll(() => countIn(node.volume, 'a1')).toBeGreaterThan(countIn(node.volume, 'a1'));
      await node.copy(options);
    });
    expect(outcome).toEqual({ pausedMs: expect.any(Number), hasReflinks: false });
    const saved = (name: string) => countIn(node.root, 'copy', name);
    expect(saved('a1')).toBeGreaterThanOrEqual(counts.at(-2) ?? Number.NaN);
    for (const uid of ['a', 'b']) expect(saved(`${uid}1`) - saved(`${uid}2`)).toBeOneOf([0, 1]);
    expect(['a', 'b', 'c'].map((uid) => node.kubeletPorts.wasPaused(uid, 0))).toEqual([true, true, false]);
  });

  it('keeps names and attributes, stages no quiet files, and lets restic skip them', async () => {
    const node = await createNode();
    const odd = `"$(printf 'a b\\n\\t\\377\\\\n#*')"`;
    sh(node.volume, `mkdir -p d/q${odd}; fallocate -l 60M d/q${odd}/photo; fallocate -l 60M d/f${odd}`);
    await node.age();
    sh(
      node.volume,
      `cd d; mkdir -m 2750 ./-${odd} empty; echo x >./-${odd}/f; ln ./-${odd}/f hard; ln -s /nowhere link; mkfifo pipe
      chown -h 26:27 ./-* link hard ..; python3 -c "import os; [os.setxattr(p, 'user.k', b'v') for p in ('empty', 'hard')]"`,
    );
    await node.startPod('a');
    const url = join(node.root, 'repository');
    const restic = createRestic({ url, password: 'p', credentials: {} });
    await restic.create();
    const labels = { host: 'h', tags: {} };
    await restic.saveDirectory(node.volume, labels);
    const output = join(node.root, 'output');
    const outcome = await node.save({}, ({ launcher = [], judge }) =>
      restic.saveDirectory(node.volume, labels, judge, [...launcher, 'sh', '-c', 'exec "$@" >"$0"', output]),
    );
    expect(outcome.pausedMs).toBeGreaterThan(0);
    expect(readFileSync(output, 'utf8')).toMatch(/using parent snapshot.*Files: +0 new, +\d+ changed, +2 unmodified/s);
    await restic.restoreDirectory((await restic.snapshots()).at(-1)?.id ?? '', node.root);
    const list = `find . ! -name 'a[12]' -printf '%p %y %m %U:%G %n %T@ %l\\n' -type f -printf '%p %s\\n' | LC_ALL=C sort
      python3 -c "import os; print([os.getxattr(p, 'user.k') for p in ('d/empty', 'd/hard')])"`;
    expect(sh(join(node.root, 'db'), list)).toBe(sh(node.volume, list));
  }, 300_000);

  it.each(['echo new >>old/file', 'mv old gone; mkdir old; echo new >old/file'])(
    'is made again after: %s',
    async (change) => {
      const node = await createNode();
      sh(node.volume, 'mkdir old; fallocate -l 2M old/file');
      await node.age();
      await node.startPod('a');
      const outcome = await node.save({}, (options) => {
        if (node.state.steps.length === 0) sh(node.volume, change);
        return node.copy(options);
      });
      expect([outcome.mixed, node.state.steps]).toEqual([undefined, ['upload the stage', 'upload the stage']]);
    },
  );

  it('can be of a mount point, whose stage is on another file system', async () => {
    const node = await createNode();
    sh(node.root, 'truncate -s 20M own; mkfs.ext4 -q -I 256 own; mount -o loop own volumes/db');
    sh(node.volume, 'mkdir old; fallocate -l 2M old/file');
    await node.age();
    await node.startPod('a');
    const restic = createRestic({ url: join(node.root, 'repository'), password: 'p', credentials: {} });
    await restic.create();
    const outcome = await node.save({}, ({ launcher, judge }) =>
      restic.saveDirectory(node.volume, { host: 'h', tags: {} }, judge, launcher),
    );
    expect(outcome.pausedMs).toBeGreaterThan(0);
    expect((await restic.snapshots())[0]?.sizeBytes).toBeGreaterThanOrEqual(2 ** 21);
  }, 300_000);

  it('needs no stage without a pod, and is made again if one starts meanwhile', async () => {
    const node = await createNode();
    expect(await node.save({ before: 'TRIREME_BACKUP_A' })).toEqual({});
    const outcome = await node.save({}, async (options) => {
      if (node.state.uids.length === 0) await node.startPod('a');
      await node.copy(options);
    });
    expect([outcome.mixed, node.state.steps]).toEqual([
      undefined,
      ['upload the volume', 'upload the volume', 'upload the stage'],
    ]);
  });

  it.each([
    ['not-paused', { pause: 'never' }, ':'],
    ['not-paused', { pause: 'no' }, ':'],
    ['too-busy', { pause: '1ms' }, ':'],
    ['no-room', {}, 'fallocate -l 100M large'],
  ])('is marked as %s with %o', async (reason, wishes, script) => {
    const node = await createNode();
    sh(node.volume, script);
    await node.startPod('a');
    expect([(await node.save(wishes)).mixed?.reason, node.state.steps]).toEqual([reason, ['upload the volume']]);
  });

  it('is marked if a process outside the pods writes', async () => {
    const node = await createNode();
    await node.startPod('a');
    const other = spawn('timeout', ['120', 'sh', '-c', 'while :; do echo >other; done'], { cwd: node.volume });
    onTestFinished(() => void other.kill());
    expect((await node.save()).mixed?.reason).toBe('changed');
  });

  it('gives up its stage when the disk fills during the upload', async () => {
    const node = await createNode();
    await node.startPod('a');
    const outcome = await node.save({}, async (options) => {
      if (!options.launcher) return options.judge().then(() => undefined);
      const { bavail, bsize } = statfsSync(node.volume);
      sh(node.volume, `fallocate -l ${bavail * bsize - 2 ** 23} large`);
      await once(options.signal, 'abort');
      throw new Error('cancelled');
    });
    expect(outcome.mixed?.reason).toBe('no-room');
  });

  it('is made also if a command fails, and the second command does not wait for the upload', async () => {
    const node = await createNode();
    await node.startPod('a');
    const { mixed, mistake } = await node.save({ before: 'TRIREME_BACKUP_FAIL', after: 'TRIREME_BACKUP_A' });
    expect([mixed, mistake]).toEqual([
      undefined,
      'run the command TRIREME_BACKUP_FAIL: it ended with 1 in a/app: locked',
    ]);
    expect(node.state.steps).toEqual(['TRIREME_BACKUP_FAIL', 'TRIREME_BACKUP_A', 'upload the stage']);
  });
});

/** A machine in hybrid mode has both freezers. */
const unified = machine.mode === 'v1' ? machine.mounts.filter(({ controllers }) => controllers.length === 0) : [];
const versions = [machine, ...unified.map((mount): CgroupHierarchies => ({ mode: 'v2', mounts: [mount] }))];

describe.runIf(canRun).each(versions)('a pause on cgroup $mode', (hierarchies) => {
  const start = async () => {
    const directory = temporaryDirectory();
    const group = `/${basename(directory)}/pod`;
    const child = await startCounter(hierarchies, `${group}/container`, directory, 'a');
    return { group, child, count: () => countIn(directory, 'a1') };
  };

  it.each([
    ['SIGKILL', 600_000],
    ['SIGSTOP', 2000],
  ] as const)('ends after a %s to the agent', async (signal, limitMs) => {
    const { group, count } = await start();
    const script = `const { whileFrozen } = await import('@trireme/adapter-node-os');
      await whileFrozen(...${JSON.stringify([hierarchies, [group], limitMs])}, () => new Promise(() => console.log()))`;
    const agent = spawn(process.execPath, ['--input-type=module', '-e', script], { cwd: import.meta.dirname });
    onTestFinished(() => void agent.kill('SIGKILL'));
    await once(agent.stdout, 'data');
    agent.kill(signal);
    await expect.poll(count).toBeGreaterThan(count());
  });

  it('stops the processes, and fails at its limit', async () => {
    const { group, count } = await start();
    const counts = new Set<number>();
    const work = () => {
      for (let turn = 0; turn < 3000; turn++) counts.add(count());
      return new Promise<void>(() => undefined);
    };
    await expect(whileFrozen(hierarchies, [group], 2000, work)).rejects.toMatchObject({ code: 'thawed' });
    expect(counts.size).toBe(1);
  });

  it('does not keep the watchdog from killing', async () => {
    const { group, child } = await start();
    const kill = async () => void (await Promise.all([once(child, 'exit'), killCgroup(hierarchies, group)]));
    await whileFrozen(hierarchies, [group], 20_000, kill).catch(() => undefined);
    expect(child.signalCode).toBe('SIGKILL');
  }, 15_000);
});
