import { statusErrors, timeText } from '@trireme/api-machinery';
import { utf8 } from '@trireme/base';
import { restoreFromAnnotation, volumeReportOf } from '@trireme/rules/volumes';
import { persistentvolumeclaims, persistentvolumes, pods } from '@trireme/schema/resources';
import type { PersistentVolume } from '@trireme/schema/types/core/v1';
import { expect, it, onTestFinished } from 'vitest';
import type { FetchAnswer, VolumeSource } from '../src/host/index.ts';
import { container, createTestNode } from './test-node.ts';

const directory = '/var/lib/kubelet/persistent-volumes';
const path = `${directory}/pvc-1`;
const idKey = 'trireme.dev/volume-id';
const spec = {
  volumes: [{ name: 'v', persistentVolumeClaim: { claimName: 'data' } }],
  containers: [container('app', { volumeMounts: [{ name: 'v', mountPath: '/data' }] })],
};

/** A node with the claim default/data. `id`: as the provisioner of this release sets it, or null as that of an earlier one. */
async function createDatabase(id: string | null = 'new', volumePath = path) {
  const repository = { copy: 'none' as FetchAnswer['copy'] | 'whole' };
  const copies: VolumeSource = {
    names: async () => ['pvc-1'],
    async fetch(_name, beforeSwap) {
      if (repository.copy !== 'whole') return { copy: repository.copy, why: `it is ${repository.copy}` };
      await files.writeFile(`${path}.restoring/rows`, utf8('saved'));
      await beforeSwap(`${path}.restoring`, node.time.now() - 3 * 3_600_000);
      await files.remove(path);
      await files.rename(`${path}.restoring`, path);
      return { copy: 'coming', why: 'it was downloaded' };
    },
    startAgain: () => undefined,
  };
  const node = await createTestNode(undefined, { copies });
  const { files, api, time } = node;
  const { metadata } = await api.resource(persistentvolumeclaims).create({
    apiVersion: 'v1',
    kind: 'PersistentVolumeClaim',
    metadata: { name: 'data', namespace: 'default' },
    spec: { volumeName: 'pvc-1' },
    status: { phase: 'Bound' },
  });
  const annotations = { 'pv.kubernetes.io/provisioned-by': 'trireme.dev/local-path', ...(id && { [idKey]: id }) };
  await api.resource(persistentvolumes).create({
    apiVersion: 'v1',
    kind: 'PersistentVolume',
    metadata: { name: 'pvc-1', annotations },
    spec: { local: { path: volumePath }, claimRef: { namespace: 'default', name: 'data', uid: metadata.uid } },
  });
  const volume = () => api.store.get(persistentvolumes, 'pvc-1') as PersistentVolume;
  const db = {
    ...node,
    repository,
    id: () => volume().metadata.annotations?.[idKey],
    reason: () => volumeReportOf(volume())?.reason,
    setId: (value: string | undefined) =>
      api
        .resource(persistentvolumes)
        .patch({ name: 'pvc-1' }, { type: 'merge', body: { metadata: { annotations: { [idKey]: value ?? null } } } }),
    write: (text: string, at = path) => files.writeFile(`${at}/rows`, utf8(text)),
    /** Creates the pod if there is none. Resolves to whether it runs. */
    async starts(): Promise<boolean> {
      if (!node.pod('db')) await node.run('db', spec);
      await time.advance(15_000);
      return node.pod('db')?.status?.phase === 'Running';
    },
    async stop() {
      await api.resource(pods).delete({ name: 'db', namespace: 'default' });
      await time.advanceUntil(() => node.pod('db') === undefined, 60_000, 'db is gone');
    },
    async post(route: string): Promise<number> {
      const peer = { certificate: { commonName: 'kube-apiserver-kubelet-client', organizations: [] } };
      const request = { method: 'POST', path: route, headers: {} };
      return (await node.kubelet.handler(request as never, peer as never)).status;
    },
  };
  return db;
}

type Database = Awaited<ReturnType<typeof createDatabase>>;

async function usedDatabase(): Promise<Database> {
  const db = await createDatabase();
  expect(await db.starts()).toBe(true);
  await db.write('precious');
  await db.stop();
  return db;
}

/** As `mv` to another file system does: all files are new. */
async function copyAllVolumes({ files }: Database, withRows = true): Promise<void> {
  const marker = files.text(`${path}.identity`) ?? '';
  await files.remove(directory);
  await files.makeDirectory(path);
  await files.writeFile(`${path}.identity`, utf8(marker));
  if (withRows) await files.writeFile(`${path}/rows`, utf8('precious'));
}

const remake = async ({ files }: Database): Promise<void> => {
  await files.remove(path);
  await files.makeDirectory(path);
};

it('records the identity before the first pod starts, and puts nothing into the directory', async () => {
  const db = await createDatabase();
  expect(await db.starts()).toBe(true);
  expect(JSON.parse(db.files.text(`${path}.identity`) ?? '').id).toBe(db.id());
  expect(await db.files.list(path)).toEqual([]);
  await db.stop();
  expect(await db.starts()).toBe(true);
  await db.stop();
  expect([await db.post('/removeVolume/pvc-1'), await db.files.list(directory)]).toEqual([200, []]);
});

const accidents: [string, (db: Database) => Promise<unknown>, string, boolean][] = [
  ['a new disk', (db) => db.files.remove(directory), 'Missing', true],
  ['a removed directory', (db) => db.files.remove(path), 'Missing', true],
  ['a directory that was made again', remake, 'Missing', true],
  [
    'a disk with only lost+found',
    (db) => remake(db).then(() => db.files.makeDirectory(`${path}/lost+found`)),
    'Missing',
    true,
  ],
  ['an empty directory on a new disk', (db) => db.files.remove(directory).then(() => remake(db)), 'Missing', true],
  ['a move that left out the files', (db) => copyAllVolumes(db, false), 'Missing', true],
  [
    'a store from before the first use, and a removed directory',
    (db) => db.setId('new').then(() => db.files.remove(path)),
    'Missing',
    true,
  ],
  ['an emptied directory', (db) => db.files.remove(`${path}/rows`), 'Emptied', true],
  ['another directory', (db) => remake(db).then(() => db.write('other')), 'Replaced', false],
  ['files without a marker', (db) => db.files.remove(`${path}.identity`), 'Replaced', false],
  ['the former disk, after the volume got another', (db) => db.setId('later'), 'Replaced', false],
];

it.each(accidents)('holds pods back after %s, until a person accepts it', async (_, accident, reason, isEmpty) => {
  const db = await usedDatabase();
  await accident(db);
  await db.time.advance(61_000);
  expect(db.reason()).toBe(reason);
  const before = await db.files.list(directory);
  expect([await db.starts(), await db.files.list(directory)]).toEqual([false, before]);
  expect(db.events().at(-1)).toMatch(/^FailedMount: .*pvc-1.*trireme volume accept default\/data/);
  expect(await db.post(`/acceptVolume/pvc-1?empty=${!isEmpty}`)).toBe(409);
  expect(await db.post(`/acceptVolume/pvc-1?empty=${isEmpty}`)).toBe(200);
  expect([await db.starts(), db.reason()]).toEqual([true, undefined]);
});

it.each<[string, (db: Database) => Promise<unknown>]>([
  ['a move of all volumes to another disk', copyAllVolumes],
  ['a restore of the store to a time before the first use', (db) => db.setId('new')],
  ['a PersistentVolume that was created again', (db) => db.setId(undefined)],
  ['a restore by 0.3', (db) => db.files.rename(path, `${path}.before-restore-1`).then(() => db.write('precious'))],
])('starts pods on their data after %s', async (_, change) => {
  const db = await usedDatabase();
  const id = db.id();
  await change(db);
  expect([await db.starts(), db.files.text(`${path}/rows`), db.id()]).toEqual([true, 'precious', id]);
});

it('heals when the disk comes back', async () => {
  const db = await usedDatabase();
  await db.files.rename(directory, '/unmounted');
  expect([await db.starts(), db.reason()]).toEqual([false, 'Missing']);
  await db.files.rename('/unmounted', directory);
  expect([await db.starts(), db.reason()]).toEqual([true, undefined]);
});

it('lets a pod delete all of its own files', async () => {
  const db = await usedDatabase();
  await db.starts();
  await db.files.remove(`${path}/rows`);
  await db.stop();
  expect(await db.starts()).toBe(true);
});

it('notes the first files of a running pod, before a power cut can hide them', async () => {
  const db = await createDatabase();
  await db.starts();
  await db.write('precious');
  await db.time.advance(5000);
  expect(JSON.parse(db.files.text(`${path}.identity`) ?? '').hasFiles).toBe(true);
});

it('does not restart a container whose volume has vanished', async () => {
  const db = await usedDatabase();
  await db.starts();
  await db.files.rename(path, '/elsewhere');
  await db.files.makeDirectory(path);
  const app = () => db.pod('db')?.status?.containerStatuses?.[0];
  void db.runtime.stopContainer(app()?.containerID?.replace(/^.*\/\//, '') ?? '', 0);
  await db.time.advance(60_000);
  expect(app()?.state?.waiting?.message).toContain('is missing');
  await db.files.remove(path);
  await db.files.rename('/elsewhere', path);
  await db.time.advanceUntil(() => app()?.state?.running !== undefined, 60_000, 'app runs again');
});

it('waits for the repository, fetches the copy, and shows the loss until a person accepts it', async () => {
  const db = await usedDatabase();
  const lostId = db.id();
  await db.files.remove(directory);
  for (const copy of ['unreachable', 'coming'] as const) {
    db.repository.copy = copy;
    expect([await db.starts(), await db.files.stat(path)]).toEqual([false, undefined]);
  }
  db.repository.copy = 'whole';
  expect([await db.starts(), db.files.text(`${path}/rows`), db.reason()]).toEqual([true, 'saved', 'Restored']);
  expect(db.events()).toContainEqual(expect.stringMatching(/^VolumeRestored: .* 3h old\..* Later writes are lost/));
  const fetchedId = db.id();
  expect(fetchedId).not.toBe(lostId);
  // A restore of the store brings back the former record.
  await db.setId(lostId);
  await db.time.advance(61_000);
  expect([db.id(), db.reason()]).toEqual([fetchedId, 'Restored']);
  expect([await db.post('/acceptVolume/pvc-1'), db.reason()]).toEqual([200, undefined]);
});

it('lets no other directory be copied, and takes the one that a person restores', async () => {
  const db = await usedDatabase();
  await db.setId('of another node');
  await expect(db.volumeKeeper?.requireIntact('pvc-1')).rejects.toThrow("does not have the volume's data");
  await db.write('chosen', `${path}.restoring`);
  await db.volumeKeeper?.expectRestored('pvc-1', `${path}.restoring`);
  await db.files.remove(path);
  await db.files.rename(`${path}.restoring`, path);
  await db.time.advance(5000);
  expect(db.id()).not.toBe('of another node');
  await db.volumeKeeper?.requireIntact('pvc-1');
  // The restore replaces one record, not each later one.
  await db.setId('later');
  expect(await db.starts()).toBe(false);
});

it('fetches the volumes of a new disk without a pod', async () => {
  const db = await usedDatabase();
  db.repository.copy = 'whole';
  await db.files.remove(directory);
  await db.time.advance(121_000);
  expect([db.files.text(`${path}/rows`), db.reason()]).toEqual(['saved', 'Restored']);
});

it.each<[Database['repository']['copy'], number, boolean, string | undefined]>([
  ['unreachable', 0, true, undefined],
  ['unreachable', 11, false, undefined],
  ['none', 11, true, undefined],
  ['coming', 0, false, undefined],
  ['whole', 0, true, 'saved'],
])(
  'asks for a copy of a volume that is recorded as unused: %s, after %i minutes',
  async (copy, minutes, starts, rows) => {
    const db = await createDatabase();
    db.repository.copy = copy;
    await db.time.advance(minutes * 60_000);
    expect([await db.starts(), db.files.text(`${path}/rows`)]).toEqual([starts, rows]);
    expect(db.reason() === 'Missing').toBe(!starts);
  },
);

it('starts no pod before the identity is recorded, unless the server is of 0.3 and lets no node record it', async () => {
  const db = await createDatabase();
  const failWrites = (error: Error): void => {
    db.api.intercept = ({ verb, ref }) => {
      if (verb === 'patch' && ref.resource === 'persistentvolumes') throw error;
    };
  };
  failWrites(new Error('no majority'));
  expect(await db.starts()).toBe(false);
  failWrites(statusErrors.forbidden(persistentvolumes, 'pvc-1', 'nodes only read volumes'));
  expect([await db.starts(), db.id()]).toEqual([true, 'new']);
  db.api.intercept = undefined;
  await db.time.advance(61_000);
  expect(db.id()).toBe(JSON.parse(db.files.text(`${path}.identity`) ?? '').id);
});

it('gives an identity to the volume of an earlier release, without a pod', async () => {
  const db = await createDatabase(null);
  await db.write('precious');
  await db.time.advance(61_000);
  expect(db.id()).toMatch(/^[\da-f-]{36}$/);
});

it('creates the volume of an earlier provisioner only for its first pod', async () => {
  expect(await (await createDatabase(null)).starts()).toBe(true);
  const db = await createDatabase(null);
  await db.time.advance(5000);
  expect([await db.starts(), db.reason()]).toEqual([false, 'Missing']);
});

it('does not trust the record "unused" if a kubelet of 0.3 has mounted the volume', async () => {
  const db = await createDatabase();
  const conditions = [{ type: 'SizeEnforced', status: 'False', lastTransitionTime: timeText(0) }];
  const claim = { name: 'data', namespace: 'default' };
  await db.api
    .resource(persistentvolumeclaims)
    .patch(claim, { type: 'merge', body: { status: { conditions } } }, { subresource: 'status' });
  expect([await db.starts(), db.reason()]).toEqual([false, 'Missing']);
});

it('finds a volume by its name, unless an earlier release has left files at its former path', async () => {
  const db = await createDatabase(null, '/old/pvc-1');
  await db.write('stale');
  await db.write('precious', '/old/pvc-1');
  expect([await db.starts(), db.reason()]).toEqual([false, 'Elsewhere']);
  await db.files.remove(path);
  await db.files.rename('/old/pvc-1', path);
  expect(await db.starts()).toBe(true);
  expect(await db.files.realPath(`/var/lib/kubelet/pods/${db.pod('db')?.metadata.uid}/claim-links/v`)).toBe(path);
});

it('holds pods back from the empty mount point of a local volume that an administrator has made', async () => {
  const db = await createDatabase(null, '/mnt/disk');
  await db.files.makeDirectory('/mnt/disk');
  await db.starts();
  await db.write('precious', '/mnt/disk');
  await db.stop();
  await db.files.rename('/mnt/disk', '/unmounted');
  await db.files.makeDirectory('/mnt/disk');
  expect(await db.starts()).toBe(false);
  await db.files.remove(/Mount its disk.* rm (\S+)$/.exec(db.events().at(-1) ?? '')?.[1] ?? '/nothing');
  expect(await db.starts()).toBe(true);
});

it('names a directory with data whose PersistentVolume a restore has taken back', async () => {
  const db = await usedDatabase();
  const marker = utf8(db.files.text(`${path}.identity`) ?? '');
  for (const name of ['pvc-lost', 'pvc-empty']) {
    await db.files.makeDirectory(`${directory}/${name}`);
    await db.files.writeFile(`${directory}/${name}.identity`, marker);
  }
  await db.write('newer', `${directory}/pvc-lost`);
  await db.time.advance(90_000);
  expect(db.volumeKeeper?.strays()).toEqual([`${directory}/pvc-lost`]);
  await db.files.remove(`${directory}/pvc-lost`);
  await db.time.advance(90_000);
  expect(db.volumeKeeper?.strays()).toEqual([]);
});

it.each([
  [0, undefined],
  [4, 'Restored'],
])('fills the volume of an undeleted claim after %i hours, from a copy that is 3 hours old', async (hours, reason) => {
  const db = await createDatabase();
  const body = { metadata: { annotations: { [restoreFromAnnotation]: 'abc' } } };
  await db.api.resource(persistentvolumeclaims).patch({ name: 'data', namespace: 'default' }, { type: 'merge', body });
  await db.kubelet.stop();
  await db.time.advance(hours * 3_600_000);
  await restartOn(db, async () => undefined);
  db.repository.copy = 'whole';
  expect([await db.starts(), db.reason()]).toEqual([true, reason]);
});

/** Resolves to the function that puts the files back. */
async function snapshotOf({ files }: Database): Promise<() => Promise<void>> {
  const saved = [`${directory}/disk.age`, `${path}.identity`].map((file) => [file, files.text(file) ?? ''] as const);
  return async () => {
    for (const [file, text] of saved) await files.writeFile(file, utf8(text));
  };
}

async function restartOn(db: Database, putBack: () => Promise<void>): Promise<void> {
  await db.kubelet.stop();
  await putBack();
  const kubelet = db.restarted();
  onTestFinished(() => kubelet.stop());
  void kubelet.start();
}

it.each([true, false])('reports a snapshot of its disk that was put back (the kubelet restarts: %s)', async (again) => {
  const db = await usedDatabase();
  await db.starts();
  await db.time.advance(180_000);
  const putBack = await snapshotOf(db);
  await db.time.advance(180_000);
  expect(db.reason()).toBeUndefined();
  await (again ? restartOn(db, putBack) : putBack());
  await db.time.advance(150_000);
  expect([db.reason(), await db.starts()]).toEqual(['Restored', true]);
  await db.volumeKeeper?.accept('pvc-1', { isEmpty: false });
  await db.time.advance(300_000);
  expect(db.reason()).toBeUndefined();
});

it('takes a copy of its disk for current if no pod has had a volume since', async () => {
  const db = await usedDatabase();
  await db.time.advance(120_000);
  const putBack = await snapshotOf(db);
  await db.time.advance(600_000);
  await restartOn(db, putBack);
  await db.time.advance(150_000);
  expect(db.reason()).toBeUndefined();
});
