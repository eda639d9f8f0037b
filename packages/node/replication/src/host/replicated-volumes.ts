import { KeyedMutex } from '@trireme/async';
import { CodedError, getOwn, messageOf } from '@trireme/base';
import { sleep } from '@trireme/ports';
import { type CopyFacts, isWritable } from '../copy-facts.ts';
import { obstacleOf } from '../report.ts';
import { askInTime, CopyWorker, type WorkerDeps } from './copy-worker.ts';

/** The replicated volumes of one node, by the names of their PersistentVolumes. */
export interface ReplicatedVolumes {
  /** Keeps the copies until the signal aborts. Devices and mounts stay. */
  run(signal: AbortSignal): Promise<void>;
  /** Waits until this node may write, and mounts the volume. After an error the node goes on trying to get it, until `unmount`. */
  mount(volume: string, path: string, options?: readonly string[]): Promise<void>;
  unmount(volume: string, path: string): Promise<void>;
  /** Waits until both copies have the size, and grows the file system of the mounted volume. */
  grow(volume: string, sizeBytes: number): Promise<void>;
  /** Mounts the volume for the time of `work`, beside any pod of this node. Meanwhile no pod can use it on the other node. */
  use<T>(volume: string, work: (directory: string) => Promise<T>): Promise<T>;
  /** The mounts of the volumes that accept writes now. No other node can mount these within `takeOverMs`. */
  writableMounts(): readonly string[];
  /** The state of each copy. */
  copies(): ReadonlyMap<string, CopyFacts>;
}

export interface ReplicatedVolumesDeps extends WorkerDeps {
  /** `use` mounts volumes below it. */
  readonly workDirectory: string;
}

const listMs = 3000;
const pollMs = 200;
/** Afterwards the pod gets an event, and the kubelet tries again. */
const waitMs = 20_000;

export function createReplicatedVolumes(deps: ReplicatedVolumesDeps): ReplicatedVolumes {
  const { time, logger, devices, arbiter, workDirectory } = deps;
  const workers = new Map([...devices.saved()].map(([volume, saved]) => [volume, new CopyWorker(deps, volume, saved)]));
  const uses = new KeyedMutex();
  let isStopped = false;

  const workerOf = (volume: string): CopyWorker => {
    if (isStopped) throw new CodedError('stopped', 'the agent is stopping');
    const worker = workers.get(volume) ?? new CopyWorker(deps, volume, undefined);
    workers.set(volume, worker);
    return worker;
  };

  const waitFor = async (volume: string, obstacle: (facts: CopyFacts) => string | undefined): Promise<void> => {
    workerOf(volume).wake();
    for (const endMs = time.monotonic() + waitMs; ; await sleep(time, pollMs)) {
      const facts = workerOf(volume).facts();
      const found = facts ? obstacle(facts) : 'the cluster has assigned no copy of the volume to this node';
      if (found === undefined) return;
      if (time.monotonic() >= endMs) throw new CodedError('not-ready', found);
    }
  };

  const followList = async (signal: AbortSignal): Promise<void> => {
    const versions = await askInTime(time, arbiter.versions, signal);
    for (const volume of new Set([...Object.keys(versions), ...workers.keys()])) {
      const [worker, version] = [workerOf(volume), getOwn(versions, volume)];
      if (version !== undefined || !worker.isDone) worker.listed(version);
      else {
        workers.delete(volume);
        await worker.stop();
        if (!workers.has(volume)) devices.save(volume, undefined);
      }
    }
  };

  const volumes: ReplicatedVolumes = {
    async run(signal) {
      // An earlier agent may have ended in the middle of `use`.
      for (const volume of workers.keys())
        uses
          .run(volume, () => volumes.unmount(volume, `${workDirectory}/${volume}`))
          .catch((error) => logger.log('warn', 'unmounting a volume failed', { volume, error: messageOf(error) }));
      for (; !signal.aborted; await sleep(time, listMs, signal))
        await followList(signal).catch((error) =>
          logger.log('debug', 'listing the copies of this node failed', { error: messageOf(error) }),
        );
      isStopped = true;
      await Promise.all([...workers.values()].map((worker) => worker.stop()));
    },
    async mount(volume, path, options = []) {
      workerOf(volume).wanted.add(path);
      await waitFor(volume, (facts) => (facts.mounts.includes(path) ? undefined : obstacleOf(facts)));
      await devices.mount(volume, path, options);
    },
    async unmount(volume, path) {
      workers.get(volume)?.wanted.delete(path);
      await devices.unmount(volume, path);
      workers.get(volume)?.wake();
    },
    async grow(volume, sizeBytes) {
      await waitFor(volume, ({ device, problem }) =>
        (device?.sizeBytes ?? 0) >= sizeBytes
          ? undefined
          : (problem ?? 'the volume grows when both copies are equal and have room'),
      );
      await devices.growFileSystem(volume);
    },
    use: (volume, work) =>
      uses.run(volume, async () => {
        const directory = `${workDirectory}/${volume}`;
        try {
          await volumes.mount(volume, directory);
          const result = await work(directory);
          // The step 'abort' kills only pods, so `work` may have seen success for writes that the other copy lacks.
          if (!isWritable(devices.observe(volume))) throw new CodedError('not-ready', 'this node has lost the volume');
          return result;
        } finally {
          await volumes.unmount(volume, directory);
        }
      }),
    writableMounts: () =>
      [...workers.keys()]
        .map((volume) => devices.observe(volume))
        .filter(isWritable)
        .flatMap(({ mounts }) => mounts),
    copies: () =>
      new Map(
        [...workers].flatMap(([volume, worker]) => {
          const facts = worker.facts();
          return facts ? [[volume, facts] as const] : [];
        }),
      ),
  };
  return volumes;
}
