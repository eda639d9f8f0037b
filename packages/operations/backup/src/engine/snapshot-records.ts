import { writeKeyRecord } from '@trireme/apiserver';
import { type Bytes, equalBytes, fromUtf8 } from '@trireme/base';
import { Reader } from '@trireme/base/protobuf';
import type { ClusterSettings } from '@trireme/membership';
import { settingsKey } from '@trireme/membership/host';
import type { OpenedSnapshot } from '@trireme/store';

/** The name of the key that encrypts the Secrets of a snapshot. Undefined if they are not encrypted with a cluster's key. */
export function keyOfSnapshot(snapshot: OpenedSnapshot): Promise<string | undefined> {
  return newestText(snapshot, writeKeyRecord);
}

/** Undefined for snapshots of a store without a cluster, and of releases that did not store the settings. */
export async function settingsOfSnapshot(snapshot: OpenedSnapshot): Promise<ClusterSettings | undefined> {
  const text = await newestText(snapshot, settingsKey);
  return text === undefined ? undefined : (JSON.parse(text) as ClusterSettings);
}

async function newestText(snapshot: OpenedSnapshot, key: Bytes): Promise<string | undefined> {
  let text: string | undefined;
  // The versions of all keys, the newest last.
  for await (const { elements } of snapshot.elements('key'))
    for (const { value } of elements) text = textIfOf(key, value) ?? text;
  return text;
}

/** Reads a stored version: the message KeyValue of etcd. */
function textIfOf(key: Bytes, version: Bytes): string | undefined {
  const reader = new Reader(version);
  let isOfKey = false;
  while (reader.at < reader.end) {
    const tag = reader.tag();
    if (tag === 0x0a) isOfKey = equalBytes(reader.bytes(), key);
    else if (tag === 0x2a && isOfKey) return fromUtf8(reader.bytes());
    else if (!isOfKey) return undefined;
    else reader.skip(tag & 7);
  }
  return undefined;
}
