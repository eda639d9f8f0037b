import { type Bytes, emptyBytes } from '@trireme/base';
import type { AuthPermission, Header, KeyRange, KeyValue } from '@trireme/ports';
import { fromBigInt, toBigInt, toNumber } from './int64.ts';
import type { HeaderMessage, KeyValueMessage, PermissionMessage } from './messages.ts';

/** The indexes are the numbers of `Permission.Type`. */
const accesses: readonly AuthPermission['access'][] = ['read', 'write', 'read-write'];

export function headerToMessage({ clusterId, memberId, revision, raftTerm }: Header): HeaderMessage {
  return { clusterId: fromBigInt(clusterId), memberId: fromBigInt(memberId), revision, raftTerm };
}

export function headerFromMessage(message: HeaderMessage | null | undefined): Header {
  return {
    clusterId: toBigInt(message?.clusterId),
    memberId: toBigInt(message?.memberId),
    revision: toNumber(message?.revision),
    raftTerm: toNumber(message?.raftTerm),
  };
}

export function keyValueToMessage(entry: KeyValue): KeyValueMessage {
  const { key, value, createRevision, modRevision, version, lease } = entry;
  return { key, value, createRevision, modRevision, version, lease: lease === 0n ? 0 : fromBigInt(lease) };
}

export function keyValueFromMessage(message: KeyValueMessage): KeyValue {
  return {
    // The codec decodes an absent field as an empty array, not as bytes.
    key: message.key?.length ? message.key : emptyBytes,
    value: message.value?.length ? message.value : emptyBytes,
    createRevision: toNumber(message.createRevision),
    modRevision: toNumber(message.modRevision),
    version: toNumber(message.version),
    lease: toBigInt(message.lease),
  };
}

/** The wire format does not distinguish an absent range end from an empty one. */
export function keyRangeFromMessage(message: {
  readonly key?: Bytes | null | undefined;
  readonly rangeEnd?: Bytes | null | undefined;
}): KeyRange {
  const key = message.key ?? emptyBytes;
  return message.rangeEnd?.length ? { key, rangeEnd: message.rangeEnd } : { key };
}

/** Copies bytes, so that they do not keep the whole request in memory. */
export function ownBytes(bytes: Bytes | null | undefined): Bytes {
  return bytes?.length ? new Uint8Array(bytes) : emptyBytes;
}

export function permissionFromMessage(message: PermissionMessage): AuthPermission {
  const { key, rangeEnd } = keyRangeFromMessage(message);
  const access = accesses[message.permType ?? 0] ?? 'read';
  return rangeEnd ? { key: ownBytes(key), rangeEnd: ownBytes(rangeEnd), access } : { key: ownBytes(key), access };
}

export function permissionToMessage({ key, rangeEnd, access }: AuthPermission): PermissionMessage {
  return { permType: accesses.indexOf(access), key, ...(rangeEnd && { rangeEnd }) };
}
