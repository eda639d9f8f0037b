import { CodedError, dayMs, hourMs, minuteMs } from '@trireme/base';
import type { BackupSetup } from '@trireme/membership';
import { type Logger, silentLogger } from '@trireme/ports';
import { createSeededRandom, createVirtualTime } from '@trireme/testkit';
import { describe, expect, it } from 'vitest';
import type { BackupFlags } from '../backup-setup.ts';
import type { Copy } from '../copy.ts';
import type { RehearsalRecord } from '../rehearsal.ts';
import { chooseLatest } from './choose-latest.ts';
import { createBackupKeeper } from './keeper.ts';
import type { KeeperPorts, MemberNotes, RepositoryAccess } from './ports.ts';

const derived = { passphrase: { text: 'first', isGenerated: true }, password: 'machines' };
const at = (url: string, credentials = {}): BackupFlags => ({ repository: { url, credentials } });

interface Stored {
  readonly id: string;
  keys: string[];
  copies: (Copy & { readonly passphrase?: string })[];
}

interface Cluster {
  readonly storeId: string;
  setup: BackupSetup;
  revision: number;
  rehearsal?: RehearsalRecord;
}

function createWorld() {
  const time = createVirtualTime();
  const random = createSeededRandom(1);
  const storage = new Map<string, Stored>();
  /** `changesLeft`: after so many changes of repository or setup, all further ones fail. */
  const world = { time, storage, ids: 0, rehearsals: 0, changesLeft: Number.POSITIVE_INFINITY };
  const locks = { areHeld: false };
  const warnings: string[] = [];
  const logger: Logger = {
    ...silentLogger,
    log: (level, message) => void (['warn', 'error'].includes(level) && warnings.push(message)),
  };
  const change = (): void => {
    if (world.changesLeft-- <= 0) throw new Error('crashed');
  };
  const open = ({ url, password, id }: RepositoryAccess): Stored => {
    const stored = storage.get(url);
    if (!stored) throw new CodedError('no-repository', 'no config');
    if (!stored.keys.includes(password)) throw new CodedError('wrong-password', 'wrong');
    if (id !== undefined && id !== stored.id) throw new CodedError('other-repository', 'another');
    return stored;
  };
  const start = (cluster: Cluster, member: string, flags: BackupFlags = {}, disk: { notes?: MemberNotes } = {}) => {
    const files = new Map<number, string>();
    const server = { disk, files, isCutOff: false };
    const reach = (): Cluster => {
      if (server.isCutOff) throw new Error('no leader');
      return cluster;
    };
    const ports: KeeperPorts = {
      ...{ time, random, logger, flags: () => flags },
      store: {
        isLeader: () => member === 'm1',
        id: async () => cluster.storeId,
        confirm: async () => ++reach().revision,
      },
      setup: {
        current: () => cluster.setup,
        async change(edit) {
          const next = edit(reach().setup);
          if (next !== cluster.setup) change();
          cluster.setup = next;
          return next;
        },
      },
      rehearsals: {
        read: async () => cluster.rehearsal,
        write: async (rehearsal) => void Object.assign(reach(), { rehearsal }),
      },
      notes: { read: () => disk.notes, write: (notes) => Object.assign(disk, { notes }) },
      files: {
        times: () => [...files.keys()],
        async save(ms, { text }) {
          files.set(ms, text);
          return cluster.revision;
        },
        remove: async (ms) => void files.delete(ms),
      },
      repository(access) {
        const write = async (edit: (stored: Stored) => Partial<Stored>): Promise<void> => {
          if (access.readOnly) throw new CodedError('read-only', access.readOnly);
          change();
          Object.assign(open(access), edit(open(access)));
        };
        return {
          identify: async () => open(access).id,
          create: async () =>
            void storage.set(access.url, { id: `r${++world.ids}`, keys: [access.password], copies: [] }),
          addPassword: (key) => write(({ keys }) => ({ keys: [...keys, key] })),
          removePassword: (key) => write(({ keys }) => ({ keys: keys.filter((each) => each !== key) })),
          countPasswords: async () => open(access).keys.length,
          upload(ms, tags) {
            const copy = { id: `c${++world.ids}`, host: 'shop', tags, takenAtMs: time.now() };
            return write(({ copies }) => ({ copies: [...copies, { ...copy, passphrase: files.get(ms) ?? '' }] }));
          },
          copies: async () => open(access).copies,
          async forget(ids) {
            if (locks.areHeld) throw new CodedError('locked', 'it is locked');
            await write(({ copies }) => ({ copies: copies.filter(({ id }) => !ids.includes(id)) }));
          },
        };
      },
      async rehearse(access) {
        world.rehearsals++;
        const { copy } = await chooseLatest(open(access).copies, async () => 0);
        return { copyId: copy.id, revision: Number(copy.tags.revision), takenAtMs: 0, claims: [] };
      },
    };
    const options = { member, host: 'shop', intervalMs: 6 * hourMs, keep: 2, hasJoined: member !== 'm1', derived };
    const keeper = createBackupKeeper(ports, options);
    const ending = new AbortController();
    void keeper.run(ending.signal);
    const problems = () => Object.fromEntries(keeper.report().problems);
    return Object.assign(server, keeper, { problems, stop: () => ending.abort() });
  };
  const copies = (url = '/nas') => storage.get(url)?.copies ?? [];
  return Object.assign(world, { start, copies, locks, warnings, pass: (ms = 10 * minuteMs) => time.advance(ms) });
}

const newCluster = (storeId = '1', setup: BackupSetup = {}): Cluster => ({ storeId, setup, revision: 0 });

/** A cluster whose first server has copied a backup to /nas. */
async function running() {
  const [world, cluster] = [createWorld(), newCluster()];
  const m1 = world.start(cluster, 'm1', at('/nas', { KEY: 'a' }));
  await world.pass();
  return { world, cluster, m1 };
}

describe('the repository of a cluster', () => {
  it('is known to a server that joins without flags', async () => {
    const { world, cluster } = await running();
    const m2 = world.start(cluster, 'm2');
    expect(await m2.access()).toMatchObject({ url: '/nas', id: 'r1', credentials: { KEY: 'a' } });
    await world.pass();
    expect(world.copies().map(({ tags }) => tags.member)).toEqual(['m1', 'm2']);
  });

  it('gets a backup that a person asks for at once, but none without a majority', async () => {
    const { world, m1 } = await running();
    await m1.saveNow();
    await world.pass(1);
    expect([m1.files.size, world.copies().length]).toEqual([2, 2]);
    m1.isCutOff = true;
    await expect(m1.saveNow()).rejects.toThrow('no majority');
  });

  it('gets nothing from a server without a majority, which says so', async () => {
    const { world, cluster } = await running();
    const m2 = world.start(cluster, 'm2');
    m2.isCutOff = true;
    await world.pass(hourMs);
    expect([m2.files.size, world.copies().length, m2.problems()]).toEqual([
      0,
      1,
      { save: expect.stringMatching(/^no majority/) },
    ]);
    m2.isCutOff = false;
    await world.pass();
    expect([world.copies().length, m2.problems()]).toEqual([2, {}]);
  });

  it('is pruned later, without a warning, while another copy runs', async () => {
    const { world, m1 } = await running();
    world.locks.areHeld = true;
    await world.pass(2 * dayMs);
    const { length } = world.copies();
    expect([world.warnings, m1.problems()]).toEqual([[], {}]);
    world.locks.areHeld = false;
    await world.pass(7 * hourMs);
    expect(world.copies().length).toBeLessThan(length);
  });

  it('is created again only by a command', async () => {
    const { world, cluster, m1 } = await running();
    world.storage.clear();
    m1.stop();
    const again = world.start(cluster, 'm1', at('/nas', { KEY: 'a' }));
    await world.pass(hourMs);
    await expect(again.setRepository({ url: '/nas' })).rejects.toThrow('--create');
    expect([world.storage.size, again.problems().open]).toEqual([0, expect.stringContaining('set /nas --create')]);
    await again.setRepository({ url: '/nas', create: true });
    await world.pass();
    expect([world.copies().length, again.problems(), cluster.setup.repository?.credentials]).toEqual([
      1,
      {},
      { KEY: 'a' },
    ]);
  });

  it('is not confused with another one at its URL', async () => {
    const { world, m1 } = await running();
    world.storage.set('/nas', { id: 'other', keys: ['first', 'machines'], copies: [] });
    await world.pass(7 * hourMs);
    expect([world.copies(), m1.problems().open]).toEqual([[], expect.stringContaining('Mount the right disk')]);
  });

  it('comes from the flags at an upgrade, which creates none and reports a difference', async () => {
    const [world, cluster] = [createWorld(), newCluster()];
    const m1 = world.start(cluster, 'm1', at('/nas'), { notes: { url: '/nas', takenAtMs: 1 } });
    const m2 = world.start(cluster, 'm2', at('/other'), { notes: { url: '/other', takenAtMs: 1 } });
    await world.pass();
    expect([world.storage.size, Object.keys(m1.problems())]).toEqual([0, ['open']]);
    world.storage.set('/nas', { id: 'old', keys: ['first', 'machines'], copies: [] });
    await world.pass();
    expect([world.copies().length, m1.problems(), m2.problems()]).toEqual([
      2,
      {},
      { flags: expect.stringContaining('/other') },
    ]);
  });

  it('follows a command or a changed flag, and no flag that has stayed', async () => {
    const { world, cluster, m1 } = await running();
    const restart = async (url: string) => {
      const server = world.start(cluster, 'm1', at(url, { KEY: 'a' }), m1.disk);
      await world.pass();
      server.stop();
      return [cluster.setup.repository?.url, server.problems()];
    };
    await m1.setRepository({ url: '/new' });
    m1.stop();
    expect(await restart('/nas')).toEqual(['/new', {}]);
    await m1.removeRepository();
    expect(await restart('/nas')).toEqual([undefined, {}]);
    expect(await restart('/third')).toEqual(['/third', {}]);
    expect(world.copies('/third')).toHaveLength(1);
  });
});

describe('a restored cluster', () => {
  it('changes nothing in the repository until it is resumed, and then its original notices', async () => {
    const { world, cluster, m1 } = await running();
    const copy = world.start(newCluster('2', cluster.setup), 'm1', at('/nas', { KEY: 'a' }));
    await world.pass(hourMs);
    await expect(copy.beginRotation()).rejects.toThrow('only reads');
    expect([world.copies().length, (await copy.access())?.readOnly]).toEqual([1, copy.problems().owner]);
    await copy.resume();
    await world.pass(2 * dayMs);
    expect((await chooseLatest(world.copies(), async () => 0)).copy.tags.era).toBe('2');
    expect([copy.problems(), m1.problems()]).toEqual([{}, { owner: expect.stringContaining('another cluster') }]);
  });

  it('is no successor in the place of a test that had its own repository', async () => {
    const { world, cluster } = await running();
    const test = world.start(newCluster('2', cluster.setup), 'm1');
    await test.setRepository({ url: '/test' });
    await world.pass();
    test.stop();
    const again = world.start(newCluster('3', cluster.setup), 'm1', {}, test.disk);
    await world.pass();
    expect([world.copies().length, Object.keys(again.problems())]).toEqual([1, ['owner']]);
  });

  it('goes on by itself if it has already copied under 0.3', async () => {
    const { world, cluster } = await running();
    const upgraded = world.start(newCluster('2', cluster.setup), 'm1', {}, { notes: { url: '/nas', takenAtMs: 1 } });
    await world.pass();
    expect([world.copies().length, upgraded.problems()]).toEqual([2, {}]);
  });

  it('goes on by itself in the place of its original', async () => {
    const { world, cluster, m1 } = await running();
    m1.stop();
    const restored = world.start(newCluster('2', cluster.setup), 'm1', {}, m1.disk);
    await world.pass();
    expect([world.copies().map(({ tags }) => tags.era), restored.problems()]).toEqual([['1', '2'], {}]);
  });
});

it('rehearses after an hour and then weekly, and fails if the repository has lost the last backup', async () => {
  const { world, m1 } = await running();
  await world.pass(7 * dayMs + 2 * hourMs);
  expect([world.rehearsals, m1.report().repository?.rehearsal?.problem]).toEqual([2, undefined]);
  expect(world.copies().length).toBeLessThan(12);
  world.copies().pop();
  await expect(m1.check()).rejects.toThrow('has copied one with');
  expect(m1.report().repository?.rehearsal?.problem).toContain('has copied one with');
});

it.each([0, 1, 2, 3, 4, 5, 6, 7])('rotates the key, also after a crash at change %i', async (changes) => {
  const { world, cluster, m1 } = await running();
  let told = 'first';
  const rotate = async (): Promise<void> => {
    told = (await m1.beginRotation()).text;
    await Promise.all([m1.finishRotation(), world.pass(minuteMs)]);
  };
  world.changesLeft = changes;
  const isDone = await rotate().then(
    () => true,
    () => false,
  );
  world.changesLeft = Number.POSITIVE_INFINITY;
  const keys = () => world.storage.get('/nas')?.keys;
  expect(keys()).toEqual(expect.arrayContaining([told, (await m1.access())?.password]));
  if (!isDone) await rotate();
  expect([keys()?.includes('first'), keys()?.includes('machines'), world.copies().at(-1)?.passphrase]).toEqual([
    false,
    false,
    told,
  ]);
  expect([cluster.setup.formerPassphrases, m1.report().isRotating]).toEqual([['first'], false]);
});
