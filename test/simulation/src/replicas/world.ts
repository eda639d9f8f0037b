import { sleep } from '@trireme/ports';
import type { ReplicatedVolumes } from '@trireme/replication/host';
import type { ReplicaAssignment } from '@trireme/rules/volumes';
import { createSeedWorld, type SeedWorld } from '../world/seed-world.ts';
import type { Device, DeviceHost, Kernel } from './device.ts';
import type { Disk } from './disk.ts';
import { ObjectStore } from './object-store.ts';

export type Trouble = 'power' | 'agent' | 'link' | 'servers' | 'slow' | 'disk' | 'steps';

export interface Machine extends DeviceHost {
  /** How many faults of each kind last. */
  readonly troubles: Record<Trouble, number>;
  disk?: Disk | undefined;
  saved?: ReplicaAssignment | undefined;
  agent?: Agent | undefined;
  pod?: LocalPod | undefined;
  /** The next report reaches a server, or its write the store, only after this. */
  nextReportWaits?: Promise<unknown> | undefined;
  /** The last renewal of its Lease. */
  renewedAtMs: number;
}

export interface Agent {
  readonly volumes: ReplicatedVolumes;
  /** The kubelet waits for a mount or an unmount. */
  isBusy: boolean;
  /** The pod that the servers have last shown on this node. Absent until they have answered. */
  bound?: { readonly uid: number | undefined };
}

/** A pod as its node has it. */
export interface LocalPod {
  readonly uid: number;
  device?: Device | undefined;
  /** Its process, which a SIGKILL ends. */
  process?: object | undefined;
  exclusiveAtMs: number;
}

/** The machines, the store and the truth of one seed. */
export interface World extends SeedWorld, Kernel {
  readonly machines: readonly Machine[];
  readonly store: ObjectStore;
  /** The one pod of a StatefulSet, as the control plane has it. */
  pod: { readonly uid: number; machine?: Machine | undefined; isDeleted?: boolean };
  /** One bit for each write that a pod was told of. */
  acknowledged: bigint;
  nextBit: bigint;
  wroteAtMs: number;
  /** The machines that have lost their disks for good. */
  readonly wiped: Set<string>;
  /** Called at each change of a device, an agent or the store, so that a fault can strike just then. */
  readonly listeners: Set<(what: string) => void>;
  between(least: number, most: number): number;
  pause(leastMs: number, mostMs?: number): Promise<void>;
}

export function createWorld(
  seed: number,
  size: number | undefined,
  print: ((line: string) => void) | undefined,
): World {
  const base = createSeedWorld(seed, print);
  const { loop, random } = base;
  const machines = Array.from({ length: size ?? 3 + random.below(2) }, (_, at) => ({
    name: `n${at + 1}`,
    address: `192.0.2.${at + 1}`,
    troubles: { power: 0, agent: 0, link: 0, servers: 0, slow: 0, disk: 0, steps: 0 },
    isGranted: false,
    renewedAtMs: 0,
  }));
  const happen = (what: string): void => {
    print?.(`${(loop.monotonic() / 1000).toFixed(3).padStart(8)} ${what}`);
    for (const listener of world.listeners) listener(what);
  };
  const world: World = {
    ...base,
    machines,
    store: new ObjectStore(base, machines, happen),
    pod: { uid: 1, machine: machines[0] },
    generations: 0,
    acknowledged: 0n,
    nextBit: 1n,
    wroteAtMs: Number.NEGATIVE_INFINITY,
    wiped: new Set(),
    listeners: new Set(),
    happen,
    between: (least, most) => least + (most - least) * random.float(),
    pause: (leastMs, mostMs = leastMs) => sleep(loop, world.between(leastMs, mostMs)),
  };
  return world;
}
