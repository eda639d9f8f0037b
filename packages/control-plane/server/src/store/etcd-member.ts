import { CodedError, fromUtf8, messageOf, utf8 } from '@trireme/base';
import { BadRequest } from '@trireme/membership';
import {
  type CallOptions,
  type Kv,
  type Logger,
  prefixEnd,
  type StoreMemberInfo,
  sleep,
  type Time,
} from '@trireme/ports';
import type { Member, MemberStatus } from '@trireme/store';
import { etcdBackupRemedy } from './etcd-options.ts';
import { serverStatus } from './server-status.ts';

const serversPrefix = '/trireme/servers/';
const servers = { key: utf8(serversPrefix), rangeEnd: prefixEnd(utf8(serversPrefix)) };
/** The value of a removed server. It stays, so that the server cannot register again. */
const removed = 'removed';
/** Health checks and scrapes ask for the status, and must answer while etcd does not. */
const statusTimeoutMs = 3000;

interface EtcdMemberDeps {
  readonly kv: Kv;
  readonly time: Time;
  readonly logger: Logger;
}

/**
 * Stands in for a member of the store on an existing etcd. Its members are the servers, which register themselves in etcd, so that
 * rotations wait for each of them. All that concerns etcd's own members is refused.
 */
export async function startEtcdMember(
  deps: EtcdMemberDeps,
  { id, name, peerUrl }: { readonly id: bigint; readonly name: string; readonly peerUrl: string },
): Promise<Member> {
  const { kv } = deps;
  const put = (of: bigint, value: string) =>
    ({ type: 'put', request: { key: keyOf(of), value: utf8(value) } }) as const;
  await kv.txn({
    compare: [{ key: keyOf(id), target: 'value', result: 'equal', value: utf8(removed) }],
    failure: [put(id, JSON.stringify({ name, peerUrl }))],
  });
  let known = await readServers(kv);
  const stopping = new AbortController();
  const gone = followServers(deps, stopping.signal, (next) => {
    known = next;
    return next.members.some((each) => each.id === id);
  });
  const refuse = (what: string, remedy: string) => (): never => {
    throw new BadRequest(`${what}: this cluster keeps its data in an etcd. ${remedy}`);
  };
  const refuseCall = (what: string, command: string) => async () => refuse(what, `Use etcdctl ${command}`)();
  const refuseCopy = async () => refuse('copy the store', etcdBackupRemedy)();
  return {
    id,
    kv: {
      ...kv,
      status: (options = { signal: AbortSignal.timeout(statusTimeoutMs) }) =>
        serverStatus(kv, id, known.members, options),
    },
    get auth() {
      return refuse('manage users of the store', 'Use etcdctl user')();
    },
    status: () => statusOf(id, known),
    standing: () => ({ leaderId: statusOf(id, known).leaderId, isLearner: false }),
    // The work of a leader is guarded by revisions, so every server may do it.
    isLeader: () => true,
    onLeadership: () => () => undefined,
    members: async (options) => (await readServers(kv, options)).members,
    // A server registers itself once it has found that it uses the same etcd.
    addMember: async (added) => ({
      id: added.id ?? 0n,
      name: added.name ?? '',
      peerUrls: added.peerUrls,
      clientUrls: [],
      isLearner: false,
    }),
    updateMember: async () => undefined,
    removeMember: async (other) => void (await kv.txn({ success: [put(other, removed)] })),
    promoteMember: refuseCall('promote a member', 'member promote'),
    changeMembers: refuseCall('change members', 'member'),
    transferLeadership: refuseCall('transfer leadership', 'move-leader'),
    hash: refuseCall('hash the store', 'endpoint hashkv'),
    alarms: refuseCall('list alarms', 'alarm list'),
    raiseAlarm: refuseCall('raise an alarm', 'alarm'),
    disarmAlarm: refuseCall('end an alarm', 'alarm disarm'),
    defragment: refuseCall('defragment', 'defrag'),
    snapshot: refuseCopy,
    openCopy: refuseCopy,
    // Releases before 0.3 refuse the data directory anyway, because it has no log.
    raiseFormat: async () => true,
    onDamage: () => () => undefined,
    onFailure(listener) {
      const error = new CodedError('member-removed', 'This server was removed from its cluster.');
      void gone.then(() => stopping.signal.aborted || listener(error));
    },
    async stop() {
      stopping.abort();
    },
  };
}

const keyOf = (id: bigint) => utf8(`${serversPrefix}${id}`);

interface Servers {
  readonly members: readonly StoreMemberInfo[];
  readonly revision: number;
}

async function readServers(kv: Kv, options: CallOptions & { readonly serializable?: boolean } = {}): Promise<Servers> {
  const { kvs, header } = await kv.range({ ...servers, serializable: options.serializable }, options);
  const members = kvs
    .toSorted((a, b) => a.createRevision - b.createRevision)
    .filter(({ value }) => fromUtf8(value) !== removed)
    .map(({ key, value }) => {
      const { name, peerUrl } = JSON.parse(fromUtf8(value)) as { readonly name: string; readonly peerUrl: string };
      const id = BigInt(fromUtf8(key).slice(serversPrefix.length));
      return { id, name, peerUrls: [peerUrl], clientUrls: [], isLearner: false };
    });
  return { members, revision: header.revision };
}

/** Resolves when `take` returns false, or the signal aborts. */
async function followServers(
  { kv, time, logger }: EtcdMemberDeps,
  signal: AbortSignal,
  take: (next: Servers) => boolean,
): Promise<void> {
  while (!signal.aborted) {
    try {
      const found = await readServers(kv, { signal });
      if (!take(found)) return;
      for await (const { type } of kv.watch({ ...servers, startRevision: found.revision + 1 }))
        if (type === 'events' || type === 'compacted') break;
    } catch (error) {
      logger.log('debug', 'cannot follow the list of servers, retrying', { error: messageOf(error) });
      await sleep(time, 1000, signal);
    }
  }
}

/** A server has no log, term or leader of its own. */
function statusOf(id: bigint, { members, revision }: Servers): MemberStatus {
  return {
    ...{ id, members, revision, role: 'follower', term: 0, leaderId: 0n, leaderChanges: 0, waitsFor: undefined },
    config: { voters: [], votersOutgoing: [], learners: [], learnersNext: [], autoLeave: false },
    ...{
      lastIndex: 0,
      committedIndex: 0,
      appliedIndex: 0,
      compactRevision: 0,
      pendingProposals: 0,
      failedProposals: 0,
    },
    ...{ dataBytes: 0, logBytes: 0, keyCount: 0, quotaBytes: 0, watchers: 0 },
    ...{ alarms: [], outOfService: false, repairing: false, diskFull: false },
  };
}
