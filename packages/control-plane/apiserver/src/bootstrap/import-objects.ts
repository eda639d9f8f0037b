import { objectKey as nameOf } from '@trireme/api-machinery';
import { type Bytes, utf8 } from '@trireme/base';
import type { Kv } from '@trireme/ports';
import type { ApiObject } from '@trireme/schema';
import type { Service } from '@trireme/schema/types/core/v1';
import { formerPrefix } from '../admission/plugins/service-addresses/former-reservations.ts';
import { nodePortRecord, nodePortsOf, nodePortsRef } from '../admission/plugins/service-addresses/node-ports.ts';
import { objectKey, type StorageRef } from '../store/keys.ts';
import { encodeForStore } from '../store/stored-object.ts';

const concurrentWrites = 256;

/**
 * Writes the objects of another cluster into an empty store, before any API server uses it. They keep their uids, times and status,
 * and are neither checked nor encrypted.
 */
export async function importObjects(
  kv: Kv,
  resources: readonly { readonly ref: StorageRef; readonly objects: readonly ApiObject[] }[],
): Promise<void> {
  const hasAddresses = resources.some(({ ref }) => ref.group === 'networking.k8s.io' && ref.resource === 'ipaddresses');
  const entries = resources.flatMap(({ ref, objects }) =>
    objects.flatMap((each) => entriesOf(ref, each, hasAddresses)),
  );
  for (let from = 0; from < entries.length; from += concurrentWrites) {
    const batch = entries.slice(from, from + concurrentWrites);
    await Promise.all(
      batch.map(([key, value]) => kv.txn({ success: [{ type: 'put', request: { key: utf8(key), value } }] })),
    );
  }
}

type Entry = readonly [key: string, value: Bytes];

function entriesOf(ref: StorageRef, object: ApiObject, hasAddresses: boolean): readonly Entry[] {
  const service = ref.group === '' && ref.resource === 'services' ? (object as Service) : undefined;
  const ports = service ? nodePortsOf(service) : [];
  const addresses = hasAddresses ? [] : (service?.spec.clusterIPs?.filter((each) => each !== 'None') ?? []);
  return [
    // The server turns these reservations into IPAddresses when it starts.
    ...addresses.map((ip): Entry => [formerPrefix + ip, utf8(JSON.stringify({ owner: nameOf(object) }))]),
    [objectKey(ref, object.metadata.namespace, object.metadata.name), encodeForStore(object)],
    ...ports.map(
      (port): Entry => [objectKey(nodePortsRef, undefined, String(port)), utf8(nodePortRecord(nameOf(object)))],
    ),
  ];
}
