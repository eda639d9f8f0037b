import { registryPrefix, writeKeyRecord } from '@trireme/apiserver';
import { type Bytes, CodedError, emptyBytes, equalBytes, fromUtf8, utf8 } from '@trireme/base';
import { ProtobufError, Reader } from '@trireme/base/protobuf';
import type { ClusterSettings } from '@trireme/membership';
import { settingsKey } from '@trireme/membership/host';
import type { OpenedSnapshot } from '@trireme/store';
import type { SnapshotRecords } from './restore-request.ts';

/** Every cluster has this namespace, and each API server has another key for it. */
const ownNamespace = utf8(`${registryPrefix}core/namespaces/kube-system`);
const upstreamNamespace = utf8('/registry/namespaces/kube-system');

/** Reads all keys of the snapshot once. Throws 'damaged'. */
export function recordsOfSnapshot(snapshot: OpenedSnapshot): Promise<SnapshotRecords> {
  return readRecords(snapshot).catch((cause: unknown) => {
    if (!(cause instanceof ProtobufError || cause instanceof SyntaxError)) throw cause;
    const message = 'read the snapshot: a record in it cannot be read. The file is damaged; take another copy.';
    throw new CodedError('damaged', message, { cause });
  });
}

async function readRecords(snapshot: OpenedSnapshot): Promise<SnapshotRecords> {
  const wanted = [writeKeyRecord, settingsKey, ownNamespace, upstreamNamespace];
  const newest = new Map<Bytes, string>();
  // The versions of all keys, the newest last.
  for await (const { elements } of snapshot.elements('key'))
    for (const { value: version } of elements) {
      const { key, value } = keyAndValueOf(version);
      const match = wanted.find((each) => equalBytes(each, key));
      if (match && value) newest.set(match, fromUtf8(value));
    }
  const settings = newest.get(settingsKey);
  const foreignWriter = newest.has(upstreamNamespace) ? 'kube-apiserver' : 'other';
  return {
    writer: newest.has(ownNamespace) ? 'trireme' : foreignWriter,
    keyName: newest.get(writeKeyRecord),
    settings: settings === undefined ? undefined : (JSON.parse(settings) as ClusterSettings),
  };
}

/** Reads a stored version: the message KeyValue of etcd. A deletion has no value. */
function keyAndValueOf(version: Bytes): { readonly key: Bytes; readonly value?: Bytes } {
  const reader = new Reader(version);
  let key = emptyBytes;
  while (reader.at < reader.end) {
    const tag = reader.tag();
    if (tag === 0x0a) key = reader.bytes();
    else if (tag === 0x2a) return { key, value: reader.bytes() };
    else reader.skip(tag & 7);
  }
  return { key };
}
