import { type Bytes, compareBytes, fromUtf8, utf8 } from '@trireme/base';
import type { AuthRole, AuthState, AuthUser, StoreMemberInfo } from '@trireme/ports';
import { decodeRole, decodeUser, encodeRole, encodeUser } from './auth-records.ts';
import type { DatabaseWriter } from './database-writer.ts';
import {
  decodeLease,
  decodeRevisionKey,
  decodeUint64,
  type EtcdLease,
  encodeLease,
  encodeLeaseKey,
  encodeRevisionKey,
  encodeUint64,
} from './etcd-records.ts';

/** etcd's buckets. Snapshots of etcd have all of them. */
export const etcdBuckets = {
  alarm: 'alarm',
  auth: 'auth',
  authRoles: 'authRoles',
  authUsers: 'authUsers',
  cluster: 'cluster',
  key: 'key',
  lease: 'lease',
  members: 'members',
  membersRemoved: 'members_removed',
  meta: 'meta',
} as const;

/** Additional buckets for data that etcd does not have. etcd keeps them but ignores their content. */
export const ownBuckets = {
  meta: 'trireme_meta',
  /** The current revision at different times. */
  marks: 'trireme_marks',
  /** Compacted versions, by the revision that replaced them. */
  archive: 'trireme_archive',
} as const;

/** The newest revision at a time. */
export interface TimeMark {
  readonly revision: number;
  readonly unixMs: number;
}

/** The content of a snapshot except versions. */
export interface SnapshotFacts {
  readonly revision: number;
  readonly compactRevision: number;
  readonly leases: readonly EtcdLease[];
  readonly members: readonly StoreMemberInfo[];
  readonly consensus: { readonly index: number; readonly term: number };
  readonly clusterId: bigint;
  readonly takenAtMs: number;
  /** In the order of revisions. */
  readonly marks: readonly TimeMark[];
  /** The revision of the newest version; 0 if there is none. */
  readonly newestVersion: number;
  readonly auth?: AuthState | undefined;
}

/** Keys in etcd's bucket `meta` and in the additional one. */
const metaKeys = {
  index: 'consistent_index',
  term: 'term',
  confState: 'confState',
  compactScheduled: 'scheduledCompactRev',
  compactFinished: 'finishedCompactRev',
} as const;
const ownKeys = {
  format: 'format',
  revision: 'revision',
  takenAt: 'takenAtMs',
  clusterId: 'clusterId',
} as const;
const ownFormat = 1;
/** Keys in etcd's bucket `auth`: one byte, 1 if authentication is enabled; and the revision of users and roles. */
const authKeys = { enabled: 'authEnabled', revision: 'authRevision' } as const;

/** Writes all buckets except those with versions. */
export function writeFacts(writer: DatabaseWriter, facts: SnapshotFacts): void {
  const { alarm, cluster, membersRemoved } = etcdBuckets;
  for (const name of [alarm, cluster, membersRemoved]) writer.bucket(name);
  writeAuth(writer, facts.auth);
  const leases = [...facts.leases].sort((a, b) => (a.id < b.id ? -1 : 1));
  putAll(
    writer,
    etcdBuckets.lease,
    leases.map((lease) => [encodeLeaseKey(lease.id), encodeLease(lease)]),
  );
  putNamed(
    writer,
    etcdBuckets.members,
    facts.members.map((member) => [member.id.toString(16), utf8(encodeMember(member))]),
  );
  putNamed(writer, etcdBuckets.meta, metaEntries(facts));
  putNamed(writer, ownBuckets.meta, ownEntries(facts));
  putAll(
    writer,
    ownBuckets.marks,
    facts.marks.map(({ revision, unixMs }) => [encodeUint64(revision), encodeUint64(unixMs)]),
  );
}

function writeAuth(writer: DatabaseWriter, auth: AuthState | undefined): void {
  const { auth: bucket, authRoles, authUsers } = etcdBuckets;
  const facts: [string, Bytes][] = auth
    ? [
        [authKeys.enabled, new Uint8Array([auth.isEnabled ? 1 : 0])],
        [authKeys.revision, encodeUint64(auth.revision)],
      ]
    : [];
  putNamed(writer, bucket, facts);
  putNamed(
    writer,
    authRoles,
    Array.from(auth?.roles ?? [], ([name, role]) => [name, encodeRole(name, role)]),
  );
  putNamed(
    writer,
    authUsers,
    Array.from(auth?.users ?? [], ([name, user]) => [name, encodeUser(name, user)]),
  );
}

function metaEntries({ consensus, members, compactRevision, newestVersion }: SnapshotFacts): [string, Bytes][] {
  const ids = (isLearner: boolean): string =>
    members
      .filter((member) => member.isLearner === isLearner)
      .map(({ id }) => id)
      .join(',');
  const confState = `{"voters":[${ids(false)}],"learners":[${ids(true)}],"auto_leave":false}`;
  const compacted = encodeRevisionKey(compactRevision, 0);
  const entries: [string, Bytes][] = [
    [metaKeys.index, encodeUint64(consensus.index)],
    [metaKeys.term, encodeUint64(consensus.term)],
    [metaKeys.confState, utf8(confState)],
  ];
  // The versions may still include compacted ones. etcd completes a scheduled compaction when it starts.
  if (compactRevision > 0) entries.push([metaKeys.compactScheduled, compacted]);
  // If all versions are older than the compaction, etcd reads the current revision from this key.
  if (compactRevision > newestVersion) entries.push([metaKeys.compactFinished, compacted]);
  return entries;
}

function ownEntries({ revision, takenAtMs, clusterId }: SnapshotFacts): [string, Bytes][] {
  return [
    [ownKeys.format, encodeUint64(ownFormat)],
    [ownKeys.revision, encodeUint64(revision)],
    [ownKeys.takenAt, encodeUint64(takenAtMs)],
    [ownKeys.clusterId, utf8(clusterId.toString(16))],
  ];
}

/** Encodes a member like etcd: as JSON with a numeric id. */
function encodeMember({ id, name, peerUrls, clientUrls, isLearner }: StoreMemberInfo): string {
  const rest = JSON.stringify({
    peerURLs: peerUrls,
    ...(isLearner ? { isLearner } : {}),
    name,
    clientURLs: clientUrls,
  });
  return `{"id":${id},${rest.slice(1)}`;
}

function putNamed(writer: DatabaseWriter, bucket: string, entries: readonly (readonly [string, Bytes])[]): void {
  const named = entries.map(([key, value]): [Bytes, Bytes] => [utf8(key), value]);
  putAll(
    writer,
    bucket,
    named.sort(([a], [b]) => compareBytes(a, b)),
  );
}

function putAll(writer: DatabaseWriter, bucket: string, entries: readonly (readonly [Bytes, Bytes])[]): void {
  const tree = writer.bucket(bucket);
  for (const [key, value] of entries) tree.put(key, value);
}

/** The buckets that `createFactsReader` needs. */
export const factBuckets: readonly string[] = [
  etcdBuckets.auth,
  etcdBuckets.authRoles,
  etcdBuckets.authUsers,
  etcdBuckets.lease,
  etcdBuckets.meta,
  ownBuckets.meta,
  ownBuckets.marks,
];

/** The content of all buckets except versions. Fields from additional buckets are absent for etcd's files. */
export interface ReadFacts {
  readonly leases: readonly EtcdLease[];
  readonly compactRevision: number;
  /** Absent: the revision of the newest version, or the compact revision if that is newer. */
  readonly revision?: number | undefined;
  readonly takenAtMs?: number | undefined;
  readonly marks: readonly TimeMark[];
  /** Revision 1 if users and roles were never changed. */
  readonly auth: AuthState;
}

export function createFactsReader(): {
  /** Returns false if the record is invalid. */
  take(bucket: string, key: Bytes, value: Bytes): boolean;
  facts(): ReadFacts;
} {
  const leases: EtcdLease[] = [];
  const marks: TimeMark[] = [];
  let compactRevision = 0;
  const auth = {
    isEnabled: false,
    revision: 1,
    users: new Map<string, AuthUser>(),
    roles: new Map<string, AuthRole>(),
  };
  const own = new Map<string, number>();
  return {
    take(bucket, key, value) {
      if (bucket === etcdBuckets.auth) {
        if (fromUtf8(key) === authKeys.enabled) auth.isEnabled = value[0] === 1;
        if (fromUtf8(key) === authKeys.revision) auth.revision = decodeUint64(value) ?? 0;
        return auth.revision > 0;
      }
      if (bucket === etcdBuckets.authUsers) return takeNamed(auth.users, key, decodeUser(value));
      if (bucket === etcdBuckets.authRoles) return takeNamed(auth.roles, key, decodeRole(value));
      if (bucket === etcdBuckets.lease) {
        const lease = decodeLease(value);
        if (lease) leases.push(lease);
        return lease !== undefined;
      }
      if (bucket === ownBuckets.marks) {
        const revision = decodeUint64(key);
        const unixMs = decodeTime(value);
        if (revision === undefined || unixMs === undefined) return false;
        marks.push({ revision, unixMs });
        return true;
      }
      const name = fromUtf8(key);
      if (bucket === etcdBuckets.meta) {
        // A scheduled compaction counts as finished, since it may already have deleted some versions.
        if (name !== metaKeys.compactScheduled && name !== metaKeys.compactFinished) return true;
        const compacted = decodeRevisionKey(value);
        compactRevision = Math.max(compactRevision, compacted?.revision ?? 0);
        return compacted !== undefined;
      }
      const decode = name === ownKeys.takenAt ? decodeTime : decodeUint64;
      const number = name === ownKeys.clusterId ? 0 : decode(value);
      if (number === undefined || (name === ownKeys.format && number > ownFormat)) return false;
      own.set(name, number);
      return true;
    },
    facts: () => ({
      leases,
      compactRevision,
      marks,
      auth,
      revision: own.get(ownKeys.revision),
      takenAtMs: own.get(ownKeys.takenAt),
    }),
  };
}

/** The last time that a `Date` can hold and print. */
const lastUnixMs = 8.64e15;

function decodeTime(bytes: Bytes): number | undefined {
  const unixMs = decodeUint64(bytes);
  return unixMs !== undefined && unixMs <= lastUnixMs ? unixMs : undefined;
}

function takeNamed<Value>(into: Map<string, Value>, key: Bytes, value: Value | undefined): boolean {
  if (value) into.set(fromUtf8(key), value);
  return value !== undefined;
}
