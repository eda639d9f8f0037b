import type { ClusterSecrets, ClusterSettings, MemberRecord } from '@trireme/membership';
import { expect, it } from 'vitest';
import { nextRevision } from './next-revision.ts';
import { planRecovery } from './plan-recovery.ts';
import { planRestore } from './plan-restore.ts';
import type {
  Destination,
  DirectoryFacts,
  RecoveryRequest,
  SnapshotFacts,
  SnapshotRequest,
} from './restore-request.ts';

const names = { ofKey: (key: string) => `name of ${key}`, ofTime: () => 'TIME' };
const secretsOf = (current: string, generation = 1) =>
  ({ generation, sealingKey: 's', encryptionKey: { current } }) as ClusterSecrets;
const network = { podCidr: 'pods', serviceCidr: 'services' } as ClusterSettings['network'];
const record = { id: '1', name: 'm1', peers: [{ id: '1' }, { id: '2' }] } as unknown as MemberRecord;
const used: DirectoryFacts = {
  directory: '/1',
  isEmpty: false,
  isUsed: true,
  holdsStore: false,
  record,
  secrets: secretsOf('own'),
};
const blank = { ...used, isEmpty: true, isUsed: false, record: undefined, secrets: undefined };
const server: Destination = { type: 'server', directory: '/1' };
const members = [1, 2].map((ordinal) => ({ name: `m${ordinal}`, ordinal, directory: `/${ordinal}`, peerUrl: 'url' }));
const cluster: Destination = { type: 'cluster', name: 'shop', members, network, hasEncryptionFile: false };
const both = [used, { ...used, directory: '/2' }];
const storeOf = (...ids: readonly string[]): Destination => ({
  type: 'store',
  directory: '/1',
  record: { id: '1', clusterId: '9', name: 'a', peers: ids.map((id) => ({ id, name: id, peerUrls: [id] })) },
});
const backup = { settings: { clusterName: 'shop', network }, hasEncryptionFile: false, force: true };
const nowMs = Date.UTC(2026, 0);

function plan(request: Partial<SnapshotRequest>, more: Partial<SnapshotFacts> = {}) {
  const facts: SnapshotFacts = {
    ...{ nowMs, directories: [used], revision: 90, newestRevision: 70, takenAtMs: nowMs - 1000 },
    ...{ writer: 'trireme', keyName: 'name of own', settings: undefined, hostName: 'host', ids: [7n, 8n], ...more },
  };
  return planRestore({ destination: server, ...request }, facts, names);
}

const recovery = (request: Partial<RecoveryRequest>, directories: readonly DirectoryFacts[], running: string[] = []) =>
  planRecovery(
    { destination: server, isGuarded: true, ...request },
    { nowMs, directories, revision: 90, running },
    names,
  );

it.each<[string, () => unknown]>([
  ['add --force', () => plan({ backup: { ...backup, force: false } })],
  ["holds a member of 'store serve'", () => plan({}, { directories: [{ ...used, holdsStore: true }] })],
  ['the directory is not empty', () => plan({ destination: storeOf('1') })],
  ['a kube-apiserver wrote it', () => plan({ destination: cluster }, { writer: 'kube-apiserver' })],
  ['holds no objects of a Trireme cluster', () => plan({}, { writer: 'other' })],
  ['does not contain the keys', () => plan({}, { directories: [blank] })],
  ['the key name of other, and this cluster does not have it', () => plan({}, { keyName: 'name of other' })],
  [
    'and /file does not have it',
    () => plan({ given: { secrets: secretsOf('third'), file: '/file' } }, { keyName: 'x' }),
  ],
  [
    'up --encryption-provider-config',
    () => plan({ destination: cluster, backup: { ...backup, hasEncryptionFile: true } }),
  ],
  ['other members still run: m2', () => recovery({}, [used], ['m2'])],
  ['has lost its keys', () => recovery({}, [{ ...used, secrets: undefined }])],
  ['keeps its data in an etcd', () => recovery({}, [{ ...used, record: { ...record, usesEtcd: true } }])],
  ['the members 1, 2 have data', () => recovery({ destination: cluster }, both)],
  [
    'its data is not in /2',
    () => recovery({ destination: cluster, ordinal: 2 }, [used, { ...blank, directory: '/2' }]),
  ],
])('refuses: %s', (why, decide) => {
  expect(decide).toThrow(why);
});

it('builds the data of all members before it touches any', () => {
  const types = plan({ destination: cluster }, { directories: both }).steps.map(({ type }) => type);
  const replace = 'note set-aside install secrets record note';
  expect(types.join(' ')).toBe(`remove build remove build ${replace} ${replace}`);
});

it.each([
  ['a cluster of up keeps its own, and adds the key', cluster, 1, { current: 'own', old: 'saved' }],
  ['a server takes those of the backup', server, 1, { current: 'saved' }],
  ['a server that has rotated since keeps its own', server, 2, { current: 'own', old: 'saved' }],
])('secrets: %s', (_, destination, generation, encryptionKey) => {
  const facts = { directories: [{ ...used, secrets: secretsOf('own', generation) }], keyName: 'name of saved' };
  const { steps } = plan({ destination, backup, given: { secrets: secretsOf('saved') } }, facts);
  expect(steps.find((step) => step.type === 'secrets')?.secrets.encryptionKey).toEqual(encryptionKey);
});

it('never leaves a cluster of up without its keys', () => {
  const { steps } = plan({ destination: cluster }, { directories: both });
  expect(steps.filter(({ type }) => type === 'set-aside')).toMatchObject([{ keepsKeys: true }, { keepsKeys: true }]);
});

it('raises the revision by one rule for every entrance, unless a flag says by how much', () => {
  const raises = (bumpRevision?: number) =>
    [
      plan({ bumpRevision, backup }),
      plan({ bumpRevision, destination: cluster }),
      plan({ bumpRevision, destination: storeOf('1') }, { directories: [blank] }),
      recovery({ bumpRevision }, [used]),
      recovery({ bumpRevision, destination: storeOf('1', '2') }, [used]),
    ]
      .flatMap(({ steps }) => steps)
      .flatMap((step) => (step.type === 'build' ? [step.request] : step.type === 'recover' ? [step.raise] : []))
      .map((raise) => [raise.raiseTo, raise.bumpRevision]);
  expect(raises()).toEqual(Array(5).fill([nextRevision(90, nowMs), undefined]));
  expect(raises(0)).toEqual(Array(5).fill([undefined, 0]));
});

it('gives members that are restored one by one the same revision, and warns', () => {
  const at = (atMs: number) => plan({ destination: storeOf('1', '2') }, { directories: [blank], nowMs: atMs });
  expect(at(nowMs).steps[1]).toMatchObject({ request: { raiseTo: 1_000_000_070 } });
  expect(at(nowMs + 5000)).toEqual(at(nowMs));
  expect(at(nowMs).caution).toContain('--bump-revision');
});

it('warns only if neither the clock nor former data show how far revisions have come', () => {
  expect(plan({}, { nowMs: 0, revision: undefined }).caution).toContain('set the clock');
  expect(plan({}, { nowMs: 0 }).caution).toBeUndefined();
});
