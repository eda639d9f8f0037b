import { systemCiphers } from '@trireme/adapter-system';
import {
  addBackupMetrics,
  type BackupKeeper,
  createBackupKeeper,
  type KeeperPorts,
  storePorts,
} from '@trireme/backup-schedule/host';
import { emptyBytes, minuteMs } from '@trireme/base';
import { createMetrics, type Metrics } from '@trireme/base/metrics';
import { createPlatformSha256 } from '@trireme/etcd-server';
import type { ClusterSecrets, MemberRecord } from '@trireme/membership';
import { followSharedSecrets, holdSecrets, type SharedSecrets } from '@trireme/membership/host';
import { readBody, silentLogger } from '@trireme/ports';
import { createMember, type Member } from '@trireme/store';
import { type Backup, createMachine, type Machine, type Process } from './machine.ts';
import { downloadLatest, host, keys, repositoryUrl, resticOf, restoreBackup, settings } from './repository.ts';
import { dataDirectory } from './restore-ports.ts';
import { slowed, type World } from './world.ts';

/** A running server: a member of the store, and the keeper of its backups. */
export interface Server {
  readonly process: Process;
  readonly store: Member;
  readonly keeper: BackupKeeper;
  readonly metrics: Metrics;
  readonly startedAtMs: number;
  /** A backup of this member as it is now. */
  backUp(): Promise<Backup>;
}

/** Heartbeats would be most of the events of a seed. */
const storeOptions = {
  heartbeatMs: minuteMs,
  electionTimeoutMs: 5 * minuteMs,
  hashCheckMs: 0,
  scrubMs: 0,
  segmentBytes: 4 << 10,
  checkpointEntries: 40,
  keepEntries: 20,
};

export const peerUrlOf = (name: string): string => `https://${name}:6380`;

export function recordOf({ name }: Machine, id: bigint | string, others: MemberRecord['peers'] = []): MemberRecord {
  const peers = [...others, { id: String(id), url: peerUrlOf(name) }];
  return { id: String(id), name, joined: others.length > 0, peers, ...settings };
}

/** Gives the machine the files of a first start. No simulated part reads the CAs. */
export function foundCluster(machine: Machine): void {
  const secrets = {
    formatVersion: 2,
    generation: 1,
    sealingKey: `${'A'.repeat(43)}=`,
    encryptionKey: { current: 'key' },
  };
  machine.disk.secrets = { ...secrets, ca: { certificatePem: '' }, peerCa: { certificatePem: '' } } as ClusterSecrets;
  machine.disk.record = recordOf(machine, 1n);
  machine.disk.hasRepositoryFlag = true;
}

/** Undefined if the disk has no member. Like `runServer`, but the operator performs joins. */
export async function startServer(world: World, process: Process): Promise<Server | undefined> {
  const { machine, time, random } = process;
  const { disk } = machine;
  if (disk.note?.type === 'restored') Object.assign(disk, { record: recordOf(machine, disk.note.id), note: undefined });
  const { record, secrets } = disk;
  if (!record || !secrets || disk.note) return undefined;
  const id = BigInt(record.id);
  const hardware = machine.storeIn(dataDirectory);
  world.rewire();
  process.onEnd(() => {
    hardware.detach();
    if (machine.isOn) world.peers.hangUp(id);
    world.peers.connect(id);
  });
  const store = await createMember({
    id,
    peers: record.peers.map((peer) => ({ id: BigInt(peer.id), url: peer.url })),
    disk: hardware.disk.attach(),
    level: () => hardware.openLevel(process.isAlive),
    transport: world.peers.connect(id),
    time,
    random,
    logger: silentLogger,
    createSha256: createPlatformSha256,
    options: { ...storeOptions, join: record.joined, campaignsAtStart: record.peers.length === 1, name: record.name },
  });
  store.onFailure((error) => world.fail('members-run', `${machine.name} has stopped: ${String(error)}`));
  const held = holdSecrets(secrets, (next) => Object.assign(disk, { secrets: next }));
  const shared = { kv: store.kv, held, cipher: systemCiphers.aesGcm, random };
  void followSharedSecrets({ ...process, time: slowed(time, 10 * minuteMs) }, shared, record.id, process.signal);
  const backUp = async (): Promise<Backup> => {
    const { revision, pieces } = await store.snapshot();
    const snapshot = (await readBody(pieces, Number.POSITIVE_INFINITY)) ?? emptyBytes;
    return { snapshot, revision, takenAtMs: time.now(), secrets: held.current() };
  };
  const { intervalMs } = world;
  const options = { member: record.name, host, intervalMs, keep: 2, hasJoined: record.joined, derived: keys };
  const keeper = createBackupKeeper(keeperPortsOf(world, { process, store, backUp }, shared), options);
  const metrics = createMetrics();
  held.onChange(keeper.wake);
  addBackupMetrics(metrics, intervalMs, keeper.report);
  void keeper.run(process.signal);
  return { process, store, keeper, metrics, startedAtMs: time.now(), backUp };
}

function keeperPortsOf(
  world: World,
  { process, store, backUp }: Pick<Server, 'process' | 'store' | 'backUp'>,
  shared: SharedSecrets,
): KeeperPorts {
  const {
    time,
    random,
    logger,
    machine: { disk },
  } = process;
  return {
    ...{ time, random, logger },
    ...storePorts(time, store, shared),
    flags: () => (disk.hasRepositoryFlag ? { repository: { url: repositoryUrl, credentials: {} } } : {}),
    notes: { read: () => disk.backupNotes, write: (backupNotes) => void Object.assign(disk, { backupNotes }) },
    files: {
      times: () => [...disk.backups.keys()].toSorted((a, b) => a - b),
      async save(takenAtMs) {
        const backup = await backUp();
        disk.backups.set(takenAtMs, backup);
        world.note('backups', `${process.machine.name} at revision ${backup.revision}`);
        return backup.revision;
      },
      remove: async (takenAtMs) => void disk.backups.delete(takenAtMs),
    },
    repository(access) {
      const restic = resticOf(world, process, access);
      return {
        ...restic,
        upload: (takenAtMs, tags) => restic.saveFile(String(takenAtMs), { host, tags }, 1),
        copies: () => restic.snapshots(host, { withIncomplete: true }),
        forget: (ids) => restic.forget(host, ids),
      };
    },
    async rehearse(access) {
      const backup = await downloadLatest(world, resticOf(world, process, access));
      const report = await restoreBackup(createMachine(world, 'scratch').start('rehearsal'), backup);
      world.note('rehearsals');
      return { copyId: backup.id, revision: report.restoredRevision, takenAtMs: backup.takenAtMs, claims: [] };
    },
  };
}
