import type { MemberNotes } from '@trireme/backup-schedule/host';
import { type Bytes, CodedError } from '@trireme/base';
import { createMemoryNodeFiles } from '@trireme/kubelet/testing';
import type { ClusterSecrets, MemberRecord, NextStart } from '@trireme/membership';
import type { World as ProcessPorts } from '@trireme/ports';
import { createHardware, type Hardware } from '../world/hardware.ts';
import { createMachineClock, type MachineClock } from '../world/machine-clock.ts';
import type { SeedWorld } from '../world/seed-world.ts';

/** The contents of a backup's file. The snapshot is in the real format. */
export interface Backup {
  readonly snapshot: Bytes;
  readonly revision: number;
  readonly takenAtMs: number;
  readonly secrets: ClusterSecrets;
}

/** All that a machine keeps when its power fails. */
export interface Disk {
  /** The files of the node. Each change is durable at once. */
  readonly files: ReturnType<typeof createMemoryNodeFiles>;
  /** By their times, which are also their names. */
  readonly backups: Map<number, Backup>;
  backupNotes?: MemberNotes | undefined;
  /** Only the first server gets --backup-repository. */
  hasRepositoryFlag?: boolean;
  /** No file of this name can be read. */
  unreadableFile?: string | undefined;
  /** The log and the state of a store, by their directory. */
  readonly stores: Map<string, Hardware>;
  /** The directory of the kubelet. */
  kubeletRoot: string;
  readonly versions: { member: string; node: string };
  record?: MemberRecord | undefined;
  secrets?: ClusterSecrets | undefined;
  note?: NextStart | undefined;
}

/** The timers of a process end with it, so its code simply stops. */
export interface Process extends ProcessPorts {
  readonly machine: Machine;
  /** Never aborts: a process ends without a warning. */
  readonly signal: AbortSignal;
  isAlive(): boolean;
  end(): void;
  onEnd(listener: () => void): void;
  /** Runs the action for a caller in another process. Rejects if this process ends first. */
  serve<T>(action: () => Promise<T>): Promise<T>;
}

export interface Machine {
  readonly name: string;
  readonly clock: MachineClock;
  disk: Disk;
  isOn: boolean;
  /** It reaches no other machine. It still reaches the repository, and the operator reaches it. */
  isCutOff: boolean;
  start(role: string): Process;
  /** The data of a store in this directory, empty if it is new. */
  storeIn(directory: string): Hardware;
  losePower(): void;
  loseDisk(): void;
}

const firstVersion = '0.4.0+a';

/** The code of a process that has ended waits for this. */
export const never = <T>(): Promise<T> => new Promise(() => undefined);

export const unreachable = (name: string): Error => new CodedError('unreachable', `${name} does not answer`);

export function createMachine(world: SeedWorld, name: string): Machine {
  const random = world.random.fork();
  const clock = createMachineClock(world.loop, { rate: 1, startMs: 0, ran: () => undefined });
  const processes = new Set<Process>();
  const emptyDisk = (version: string): Disk => ({
    files: createMemoryNodeFiles(),
    backups: new Map(),
    stores: new Map(),
    kubeletRoot: '/node',
    versions: { member: version, node: version },
  });
  const machine: Machine = {
    name,
    clock,
    disk: emptyDisk(firstVersion),
    isOn: true,
    isCutOff: false,
    start(role) {
      const isAlive = (): boolean => processes.has(process);
      const listeners = new Set<() => void>();
      const process: Process = {
        machine,
        time: clock.timeOf(isAlive),
        random: random.fork(),
        logger: world.logger.with({ [role]: name }),
        signal: new AbortController().signal,
        isAlive,
        end() {
          if (processes.delete(process)) for (const listener of listeners) listener();
        },
        onEnd: (listener) => void listeners.add(listener),
        serve: (action) =>
          new Promise((resolve, reject) => {
            if (!isAlive()) return reject(unreachable(name));
            const giveUp = (): void => reject(unreachable(name));
            listeners.add(giveUp);
            void action()
              .then(resolve, reject)
              .finally(() => listeners.delete(giveUp));
          }),
      };
      processes.add(process);
      return process;
    },
    storeIn(directory) {
      const { stores } = machine.disk;
      const store =
        stores.get(directory) ??
        createHardware({ clock, random: random.fork(), died: () => undefined }, { slowness: () => 0 });
      stores.set(directory, store);
      return store;
    },
    losePower() {
      machine.isOn = false;
      for (const process of [...processes]) process.end();
      for (const store of machine.disk.stores.values()) store.losePower();
    },
    loseDisk() {
      machine.losePower();
      machine.disk = emptyDisk(machine.disk.versions.member);
    },
  };
  return machine;
}
