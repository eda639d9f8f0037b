import { statusErrors } from '@trireme/api-machinery';
import { invariant } from '@trireme/base';
import type { ApiClient } from '@trireme/client';
import {
  isOutdated,
  type Replica,
  type Replicas,
  replicaOfferAnnotation,
  replicasOf,
  replicatedDriver,
  withReplicas,
} from '@trireme/rules/volumes';
import { nodes, persistentvolumes, pods, secrets } from '@trireme/schema/resources';
import type { PersistentVolume } from '@trireme/schema/types/core/v1';
import type { SeedWorld } from '../world/seed-world.ts';
import type { DeviceHost } from './device.ts';

export const volumeName = 'data';
const leap = 1_000_000;

/** Stands in for the store and the API server: one volume with compare-and-swap, and the objects that the arbiter reads. */
export class ObjectStore {
  /** Each state that the volume has had. */
  readonly history: PersistentVolume[] = [];
  readonly notReady = new Set<string>();
  volume!: PersistentVolume;
  record!: Replicas;
  outages = 0;
  /** The store was restored from a time before the volume. */
  lacksVolume = false;
  /** Controllers count the silence of a node from this time at the earliest. */
  downAtMs = 0;
  revision = 1;
  readonly #offers: ReadonlyMap<string, string>;
  readonly #onWrite: (what: string) => void;

  constructor({ loop, random }: SeedWorld, machines: readonly DeviceHost[], onWrite: (what: string) => void) {
    this.#offers = new Map(
      machines.map(({ name, address }) => [name, JSON.stringify({ address, freeBytes: 2 ** 40 })]),
    );
    this.#onWrite = onWrite;
    const serial = loop.now();
    const copies = machines.slice(0, 2).map(({ name }) => ({ node: name, id: serial, order: 'create' as const }));
    const volume: PersistentVolume = {
      apiVersion: 'v1',
      kind: 'PersistentVolume',
      metadata: { name: volumeName },
      spec: {
        capacity: { storage: '1Gi' },
        volumeMode: random.chance(0.2) ? 'Block' : 'Filesystem',
        csi: { driver: replicatedDriver, volumeHandle: volumeName, volumeAttributes: { rebuildAfter: '1m' } },
      },
    };
    this.#keep(withReplicas(volume, { port: 17_000, serial, revision: 0, phase: 'blank', copies, retired: [] }));
  }

  put(volume: PersistentVolume): void {
    this.#keep(volume);
    this.#onWrite(`record ${this}`);
  }

  /** The revision of the store leaps, and the volume keeps its own. */
  restore(volume: PersistentVolume): void {
    this.revision += leap;
    this.put(volume);
    this.history.pop();
    this.volume = volume;
  }

  #keep(volume: PersistentVolume): void {
    const record = replicasOf(volume);
    invariant(record !== undefined, 'the record is damaged');
    this.record = record;
    this.volume = { ...volume, metadata: { ...volume.metadata, resourceVersion: String(++this.revision) } };
    this.history.push(this.volume);
  }

  toString(): string {
    const { serial, phase, copies, retired, confirmedBy } = this.record;
    const text = (copy: Replica): string =>
      [copy.node, copy.state?.condition, isOutdated(copy) && 'outdated', copy.order].filter(Boolean).join(' ');
    const doubt = confirmedBy ? ` confirmed by [${confirmedBy}]` : '';
    return `${serial % 3_600_000} ${phase} [${copies.map(text).join(', ')}] retired [${retired.map(({ node }) => node)}]${doubt}`;
  }

  /** `delay` passes before each write takes effect. */
  client(delay: () => Promise<void>): ApiClient {
    const node = (name: string) => ({
      metadata: { name, annotations: { [replicaOfferAnnotation]: this.#offers.get(name) } },
      status: { conditions: [{ type: 'Ready', status: this.notReady.has(name) ? 'Unknown' : 'True' }] },
    });
    const list = async () => ({
      items: this.lacksVolume ? [] : [this.volume],
      metadata: { resourceVersion: String(this.revision) },
    });
    const update = async (volume: PersistentVolume): Promise<void> => {
      const { revision } = this;
      await delay();
      // A restore ends the servers, with their requests.
      if (this.outages > 0 || this.revision - revision >= leap) throw new Error('no majority');
      if (volume.metadata.resourceVersion !== this.volume.metadata.resourceVersion)
        throw statusErrors.conflict(persistentvolumes, volumeName, 'the object has been modified');
      this.put(volume);
    };
    const listNodes = async () => ({ items: [...this.#offers.keys()].map(node) });
    const resources = new Map<unknown, object>([
      [persistentvolumes, { list, update }],
      [nodes, { get: async ({ name }: { name: string }) => node(name), listAll: listNodes }],
      [pods, { listAll: async () => ({ items: [] }) }],
      [secrets, { get: async () => ({ data: { key: 'a2V5' } }) }],
    ]);
    return { resource: (ref: unknown) => resources.get(ref) } as unknown as ApiClient;
  }
}
