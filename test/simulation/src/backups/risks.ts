import { minuteMs } from '@trireme/base';
import { nodeOfVolume } from '@trireme/rules/volumes';
import type { PersistentVolume } from '@trireme/schema/types/core/v1';
import { type Cluster, votersOf } from './cluster.ts';
import { oldestUnsavedWrite } from './store-truth.ts';
import { isUnknowable, oldestUnsavedData, volumePathOf, writeIn } from './volume-truth.ts';

/** A way in which data is lost or at risk. It follows from the simulated world alone, and from no report of the product. */
export interface Risk {
  readonly what: string;
  /** The time that the product has to notice it. */
  readonly graceMs: number;
}

/** Servers open the repository every 10 minutes, and a simulated kubelet checks its volumes every 8. */
const noticeMs = 15 * minuteMs;

/** `bound`: the volumes that claims have now. */
export function risksOf(cluster: Cluster, bound: readonly PersistentVolume[]): readonly Risk[] {
  const { world, servers, store } = cluster;
  const { storage, machines, intervalMs, loop } = world;
  const isOld = (writeMs: number | undefined): boolean =>
    loop.now() - (writeMs ?? loop.now()) > 2 * intervalMs + 5 * minuteMs;
  const risk = (holds: boolean, what: string, graceMs = noticeMs): readonly Risk[] =>
    holds ? [{ what, graceMs }] : [];
  const ofVolume = (volume: PersistentVolume): readonly Risk[] => {
    const { name } = volume.metadata;
    const [data, machine] = [cluster.volumes.get(name), machines.find((each) => each.name === nodeOfVolume(volume))];
    if (!data || !machine) return [];
    const isLost = writeIn(machine, volumePathOf(machine, name)) !== data.writes.at(-1);
    return [
      ...risk(isLost && !isUnknowable(world, name, data), `the data of ${name} is not on ${machine.name}`),
      ...risk(data.hasLostWrites === true, `a pod has started on ${name} without its last writes`),
      ...risk(!isLost && isOld(oldestUnsavedData(world, data)), `old writes to ${name} have no whole copy`),
    ];
  };
  return [
    ...risk(servers.size === 0, 'no server runs', 0),
    ...votersOf(cluster).flatMap(({ id, name }) => {
      const works = [...servers].some(([machine, server]) => server.store.id === id && !machine.isCutOff);
      return risk(!works, `the member ${name} is down or cut off`, 0);
    }),
    ...risk(
      !storage.repository || storage.isUnmounted || storage.isUnreachable,
      `the repository is away since ${storage.awaySinceMs ?? 0} ms`,
    ),
    ...risk(isOld(oldestUnsavedWrite(world, store)), 'old writes to the store have no backup in the repository'),
    ...bound.flatMap(ofVolume),
  ];
}
