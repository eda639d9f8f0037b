/** Objects for tests of replicated volumes on machines without DRBD. */
import type { Node, PersistentVolume } from '@trireme/schema/types/core/v1';
import { replicaOfferAnnotation } from '../volumes/replica-placement.ts';
import { type Replica, type ReplicaState, type Replicas, replicatedDriver, withReplicas } from '../volumes/replicas.ts';

/** A node that can hold copies. */
export function offeringNode(name: string, ready = 'True'): Node {
  const offer = JSON.stringify({ address: '192.0.2.1', freeBytes: 2 ** 40 });
  const metadata = { name, annotations: { [replicaOfferAnnotation]: offer } };
  return {
    apiVersion: 'v1',
    kind: 'Node',
    metadata,
    spec: {},
    status: { conditions: [{ type: 'Ready', status: ready }] },
  };
}

export function copyOn(node: string, condition: ReplicaState['condition'], more?: Partial<ReplicaState>): Replica {
  return { node, id: 1, state: { condition, isPrimary: false, ...more } };
}

export const marked = (copy: Replica): Replica => ({ ...copy, outdatedSinceMs: 1 });

/** The volume pvc-1 of the claim shop/db. */
export function volumeWith(copies: readonly Replica[], more?: Partial<Replicas>): PersistentVolume {
  const volume: PersistentVolume = {
    apiVersion: 'v1',
    kind: 'PersistentVolume',
    metadata: { name: 'pvc-1' },
    spec: { csi: { driver: replicatedDriver, volumeHandle: 'pvc-1' }, claimRef: { namespace: 'shop', name: 'db' } },
    status: { phase: 'Bound' },
  };
  return withReplicas(volume, { port: 17_000, serial: 1, revision: 1, phase: 'ready', copies, retired: [], ...more });
}
