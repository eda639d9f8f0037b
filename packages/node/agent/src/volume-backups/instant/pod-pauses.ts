import { cgroupProcesses, readCgroupHierarchies, thawCgroup, whileFrozen } from '@trireme/adapter-node-os';
import { KeyedMutex, withTimeout } from '@trireme/async';
import { CodedError, hourMs } from '@trireme/base';
import { possiblePodCgroups } from '@trireme/kubelet';
import type { ContainerRuntime, ContainerSummary, Time } from '@trireme/ports';

/** Pauses pods, by their uids, so that their kubelet does not take the pause for a failure. */
export interface PodPauses {
  /** Its calls for a container of a paused pod wait for the end of the pause. runc would refuse them. */
  readonly runtime: ContainerRuntime;
  /** As `whileFrozen`, one call at a time. Returns the length of the pause in milliseconds. */
  during(uids: readonly string[], limitMs: number, work: (thawed: AbortSignal) => Promise<void>): Promise<number>;
  /** `sinceMs` is monotonic. */
  wasPaused(uid: string, sinceMs: number): boolean;
  /** For the start of an agent, whose predecessor may have been killed together with the guard of a pause. */
  thaw(uids: readonly string[]): Promise<void>;
}

export const podUidOf = ({ labels }: ContainerSummary): string => labels['io.kubernetes.pod.uid'] ?? '';

const startWaitMs = 10_000;

export function createPodPauses(time: Time, runtime: ContainerRuntime, rootCgroup: string): PodPauses {
  const mutex = new KeyedMutex();
  const endsMs = new Map<string, number>();
  const starts = new Set<Promise<void>>();
  let current: { readonly uids: readonly string[]; readonly ended: Promise<void> } | undefined;

  const unpaused = async <T>(id: string, call: () => Promise<T>): Promise<T> => {
    const container = current && (await runtime.listContainers()).find((each) => each.id === id);
    while (container && current?.uids.includes(podUidOf(container))) await current.ended;
    return call();
  };
  const start = (id: string): Promise<void> => {
    const started: Promise<void> = runtime.startContainer(id).finally(() => starts.delete(started));
    starts.add(started);
    return started;
  };
  const during: PodPauses['during'] = async (uids, limitMs, work) => {
    const { promise: ended, resolve } = Promise.withResolvers<void>();
    current = { uids, ended };
    try {
      await withTimeout(time, startWaitMs, Promise.allSettled(starts), () => undefined);
      const [hierarchies, groups] = [await readCgroupHierarchies(), await groupsOf(runtime, rootCgroup, uids)];
      const startMs = time.monotonic();
      await whileFrozen(hierarchies, groups, limitMs, work);
      return groups.length > 0 ? Math.round(time.monotonic() - startMs) : 0;
    } finally {
      for (const [uid, endMs] of endsMs) if (time.monotonic() - endMs > hourMs) endsMs.delete(uid);
      for (const uid of uids) endsMs.set(uid, time.monotonic());
      current = undefined;
      resolve();
    }
  };
  return {
    runtime: {
      ...runtime,
      startContainer: (id) => unpaused(id, () => start(id)),
      execSync: (id, ...rest) => unpaused(id, () => runtime.execSync(id, ...rest)),
      // A kill does not wait. A grace period begins after the pause.
      stopContainer: (id, seconds) =>
        seconds > 0 ? unpaused(id, () => runtime.stopContainer(id, seconds)) : runtime.stopContainer(id, seconds),
    },
    during: (...args) => mutex.run('node', () => during(...args)),
    wasPaused: (uid, sinceMs) => current?.uids.includes(uid) || (endsMs.get(uid) ?? -1) >= sinceMs,
    async thaw(uids) {
      const hierarchies = await readCgroupHierarchies();
      for (const group of uids.flatMap((uid) => possiblePodCgroups(uid, rootCgroup)))
        await thawCgroup(hierarchies, group);
    },
  };
}

/** The control groups of the pods that have a running container. */
async function groupsOf(runtime: ContainerRuntime, rootCgroup: string, uids: readonly string[]) {
  const hierarchies = await readCgroupHierarchies();
  const running = new Set((await runtime.listContainers()).filter(({ state }) => state === 'running').map(podUidOf));
  const groupOf = async (uid: string): Promise<string> => {
    for (const group of possiblePodCgroups(uid, rootCgroup))
      if ((await cgroupProcesses(hierarchies, group)).length > 0) return group;
    throw new CodedError('no-freezer', `pause the pod ${uid}: its processes are not below the cgroup ${rootCgroup}`);
  };
  return Promise.all(uids.filter((uid) => running.has(uid)).map(groupOf));
}
