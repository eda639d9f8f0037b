import { systemCiphers } from '@trireme/adapter-system';
import { type EncryptionControl, encryptStore, keepEncrypted, ObjectFeed } from '@trireme/apiserver';
import { TaskGroup } from '@trireme/async';
import { hasCode } from '@trireme/base';
import { createMetrics } from '@trireme/base/metrics';
import type { MemberRecord } from '@trireme/membership';
import {
  apiSigning,
  type ConnectToMembers,
  driveRotation,
  dropOldEncryptionKey,
  findMembersRoute,
  findMovedPeers,
  followSharedSecrets,
  type HeldSecrets,
  identify,
  keepPeerUrls,
  peerCertificate,
  renewedCertificate,
  type SharedSecrets,
  serveMembership,
} from '@trireme/membership/host';
import { type HttpHandler, type Kv, type Logger, sleep } from '@trireme/ports';
import { createMember, drawMemberId, type Member } from '@trireme/store';
import type { DataDirectory } from './data-directory.ts';
import { type Host, hostOf } from './network.ts';
import { createNodeObjects } from './node-objects.ts';
import type { Credentials } from './simulated-pki.ts';
import type { World } from './world.ts';

/** The flags that make a server join. */
export interface JoinLine {
  readonly addresses: readonly string[];
  readonly token: string;
}

export interface ServerProcess extends Host {
  readonly name: string;
  readonly logger: Logger;
  readonly directory: DataDirectory;
  readonly joinLine: JoinLine | undefined;
  beforeWrite(): void;
  /** Ends the process. */
  fail(error: unknown): void;
}

/** A running server. */
export interface Server {
  readonly process: ServerProcess;
  readonly record: MemberRecord;
  readonly held: HeldSecrets;
  readonly store: Member;
  /** The store with the encryption of Secrets in front of it. */
  readonly encrypted: Kv;
  readonly handler: HttpHandler;
  readonly peerTls: () => Credentials & { readonly ca: string };
  readonly apiTls: () => Credentials & { readonly clientCa: string };
  readonly ready: Promise<void>;
}

const network = {
  podCidr: '10.244.0.0/16',
  serviceCidr: '10.96.0.0/16',
  dnsAddress: '10.96.0.10',
  clusterDomain: 'cluster.local',
};
/** Heartbeats are most of the events of a seed. */
const storeOptions = { heartbeatMs: 400, electionTimeoutMs: 2000, hashCheckMs: 0, scrubMs: 0, segmentBytes: 16 << 10 };

export function connectFrom({ network }: World, host: Host): ConnectToMembers {
  return (addresses, credentials) =>
    network.connect(
      host,
      () => addresses,
      () => (credentials ? { ca: credentials.caPem } : {}),
      credentials?.token,
    );
}

/** Composes the production code in the order of `runServer`. */
export async function startServer(world: World, process: ServerProcess): Promise<Server> {
  const { name, address, time, logger, directory, joinLine } = process;
  const { pki } = world;
  const random = world.random.fork();
  const { files, certificates: certificateFiles, clearNextStart } = directory.open(process.beforeWrite);
  const peerUrl = `https://${address}:2380`;
  const { record, held } = await identify(
    {
      time,
      random,
      logger,
      pki,
      files,
      connect: connectFrom(world, process),
      drawMemberId: () => drawMemberId(random),
    },
    {
      name,
      peerUrl,
      join: joinLine?.addresses ?? [],
      joinTimeoutMs: 10_000,
      readToken: joinLine && (() => joinLine.token),
      settings: () => ({ clusterName: 'simulated', network }),
    },
  );
  const certificates = { time, logger, pki, files: certificateFiles, held };
  const id = BigInt(record.id);
  const peerTls = await peerCertificate(certificates, record.id);
  const transport = findMovedPeers(world.network.listenForPeers(process, id, peerTls), { time, logger });
  const store = await createMember({
    id,
    peers: record.peers.map((peer) => ({ id: BigInt(peer.id), url: peer.url })),
    disk: directory.store.disk.attach(),
    level: () => directory.store.openLevel(process.isAlive),
    transport,
    time,
    random,
    logger,
    options: { ...storeOptions, join: record.joined, name: record.name },
  });
  store.onFailure((error) => {
    process.fail(error);
    if (hasCode(error, 'log-lost')) directory.open(() => undefined).files.writeNextStart({ type: 'outdated' });
  });
  clearNextStart();
  const tasks = new TaskGroup((_, error) => process.fail(error));
  tasks.start('keep the addresses', (signal) =>
    keepPeerUrls({ time, logger, store, peers: transport }, peerUrl, signal),
  );
  const shared = { kv: store.kv, held, cipher: systemCiphers.aesGcm, random };
  const { encrypted, started } = encryptSecrets(process, shared, store, tasks);
  const client = createNodeObjects(store.kv);
  const apiTls = await renewedCertificate(certificates, 'apiserver', apiSigning, {
    subject: { commonName: 'kube-apiserver' },
    usages: ['server'],
    names: { ips: [address] },
  });
  const handler = serveMembership(
    {
      time,
      logger,
      pki,
      shared,
      settings: record,
      store,
      client,
      encryption: { isConfigured: () => false } as EncryptionControl,
      recordRequest: (_, answer) => answer(new Map()),
      answers: async (other) => world.network.reachesPeer(process, other.id),
      hosts: { own: [address], further: [] },
      endpoints: async () =>
        [...new Set([address, ...(await store.members()).map(({ peerUrls }) => hostOf(peerUrls[0] ?? ''))])].map(
          (host) => `https://${host}:6443`,
        ),
    },
    [findMembersRoute(transport)],
    async () => ({ status: 404, headers: {}, body: new Uint8Array() }),
    tasks.signal,
  );
  world.network.listenForHttp(process, apiTls, handler);
  const ready = started.then(() => {
    tasks.start('follow the shared keys', (signal) => followSharedSecrets({ time, logger }, shared, record.id, signal));
    tasks.start('drive rotations', (signal) => driveRotation({ time, logger, shared, store, client }, signal));
  });
  return { process, record, held, store, encrypted, handler, peerTls, apiTls, ready };
}

/** The API server's encryption of Secrets, and its compaction, which ends the use of an old key. */
function encryptSecrets({ time, logger }: ServerProcess, shared: SharedSecrets, store: Member, tasks: TaskGroup) {
  const options = {
    ciphers: systemCiphers,
    ring: () => shared.held.current().encryptionKey,
    dropOldKey: () => dropOldEncryptionKey(shared),
    memberIds: async () => (await store.members()).map(({ id }) => String(id)),
  };
  const encryption = encryptStore(store.kv, options, { time, random: shared.random, logger, metrics: createMetrics() });
  const feed = new ObjectFeed({ kv: encryption.kv, time, logger });
  tasks.start('compact', async () => {
    for (;;) {
      await sleep(time, 4000);
      const { revision, compactRevision } = store.status();
      if (store.isLeader() && revision > compactRevision) await store.kv.compact(revision).catch(() => undefined);
    }
  });
  const started = Promise.all([keepEncrypted({ feed, time, logger, tasks }, encryption), feed.whenReady()]);
  return { encrypted: encryption.kv, started };
}
