import { join } from 'node:path';
import { createTlsPeerTransport, type PeerTls } from '@trireme/adapter-peer';
import { CodedError } from '@trireme/base';
import type { Metrics } from '@trireme/base/metrics';
import type { World } from '@trireme/ports';
import { createMember, type Member } from '@trireme/store';
import { answerMembers, membersQuestion } from './identify-member.ts';
import type { ServeOptions } from './serve-options.ts';
import { readStartNote } from './start-note.ts';
import { createStoreMetrics } from './store/store-metrics.ts';
import { hasLogIn, storeOnDisk } from './store/store-on-disk.ts';
import { logDirectory, memberDirectory, type StoreRecord } from './store-record.ts';

/** Starts the member of the store on its directory and its peer address. */
export async function startStore(
  world: World,
  options: ServeOptions,
  record: StoreRecord,
  tls: (() => PeerTls) | undefined,
): Promise<{ readonly member: Member; readonly metrics: Metrics; stop(): Promise<void> }> {
  const { time, logger } = world;
  const id = BigInt(record.id);
  const clusterId = BigInt(record.clusterId);
  const numbers = createStoreMetrics(world.logger);
  let answer = async (): Promise<string | undefined> => undefined;
  const transport = await createTlsPeerTransport({
    id,
    listen: options.listenPeers,
    tls: options.listenPeers.secure ? tls : undefined,
    greeting: {
      cluster: clusterId,
      answer: async (question) => (question === membersQuestion ? answer() : undefined),
    },
    logger,
    time,
    traffic: numbers.traffic,
  });
  const state = join(memberDirectory(options.dataDir), 'state');
  const directories = { log: logDirectory(options), state, remedy: remedyFor(options, id) };
  const { heartbeatMs, electionTimeoutMs, maxRequestBytes, maxTxnOps, quotaBytes } = options;
  const { checkpointEntries, progressIntervalMs, maxLearners, retentionMs, hashCheckMs, scrubMs, tokenTtlMs } = options;
  try {
    const member = await createMember({
      time: world.time,
      random: world.random,
      logger: world.logger,
      id,
      peers: record.peers.map((peer) => ({ id: BigInt(peer.id), name: peer.name, url: peer.peerUrls[0] ?? '' })),
      ...(await storeOnDisk(directories, transport, numbers)),
      options: {
        join: record.joined,
        clusterId,
        heartbeatMs,
        electionTimeoutMs,
        maxRequestBytes,
        maxTxnOps,
        quotaBytes,
        checkpointEntries,
        progressIntervalMs,
        maxLearners,
        retentionMs,
        hashCheckMs,
        scrubMs,
        tokenTtlMs,
      },
    });
    numbers.observe(member);
    answer = async () => answerMembers(clusterId, await member.members({ serializable: true }));
    return {
      member,
      metrics: numbers.metrics,
      async stop() {
        await member.stop();
        await transport.close();
      },
    };
  } catch (error) {
    await transport.close();
    throw error;
  }
}

/** Throws if a member that has run before lacks its log. It would create its cluster again, or vote without its promises. */
export async function requireLog(options: ServeOptions, record: StoreRecord): Promise<void> {
  const log = logDirectory(options);
  if (readStartNote(memberDirectory(options.dataDir)) || (await hasLogIn(log))) return;
  const id = BigInt(record.id);
  throw new CodedError(
    'data-lost',
    `start member ${id.toString(16)}: its log is not in ${log}. ${remedyFor(options, id)}`,
  );
}

/** A member whose data cannot be opened has to join again as a new member. */
function remedyFor({ name, dataDir, advertisePeerUrls }: ServeOptions, id: bigint): string {
  return (
    `Let the other members send all data again: 'etcdctl member remove ${id.toString(16)}', 'rm -r ${dataDir}', ` +
    `'etcdctl member add ${name} --peer-urls=${advertisePeerUrls.join()}', and start this with --initial-cluster-state existing. ` +
    'If it is the only member, restore its last snapshot.'
  );
}
