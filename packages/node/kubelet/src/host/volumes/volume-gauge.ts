import type { Metrics } from '@trireme/base/metrics';
import type { DiskSpace, NodeFiles } from '@trireme/ports';
import { claimNameOf } from '@trireme/rules/pods';
import type { Pod } from '@trireme/schema/types/core/v1';
import { podUid } from '../../identity.ts';
import { type PodPaths, volumeDirectory } from '../../pod-paths.ts';
import type { DriverVolumes } from './csi/driver-volumes.ts';

/** The space of the volume of a claim. */
export interface VolumeUsage {
  /** The pod's name for the volume. */
  readonly name: string;
  readonly claim: { readonly name: string; readonly namespace: string };
  readonly space: DiskSpace;
}

/** Keeps the last measurement, because a storage driver can take long. */
export interface VolumeGauge {
  /** Measures the claims of these pods. */
  measure(pods: readonly Pod[]): Promise<void>;
  of(uid: string): readonly VolumeUsage[];
}

export interface VolumeGaugeDeps {
  readonly files: NodeFiles;
  readonly drivers: Pick<DriverVolumes, 'spaceOf'>;
}

export function createVolumeGauge({ files, drivers }: VolumeGaugeDeps, paths: PodPaths, metrics: Metrics): VolumeGauge {
  let measured: ReadonlyMap<string, readonly VolumeUsage[]> = new Map();

  const usagesOf = async (pod: Pod): Promise<readonly VolumeUsage[]> => {
    const { name: podName, namespace = '' } = pod.metadata;
    const found = (pod.spec.volumes ?? []).map(async (volume): Promise<readonly VolumeUsage[]> => {
      const claim = claimNameOf(volume, podName);
      const link = volumeDirectory(paths, podUid(pod), volume);
      // While an NFS server is down, each call would block one of the few threads for files.
      if (!claim || (await files.readLink(link))?.includes('/kubernetes.io~nfs/')) return [];
      const path = await files.realPath(link);
      if (!path) return [];
      const space = (await drivers.spaceOf(path).catch(() => undefined)) ?? (await files.spaceOf?.(path));
      return space ? [{ name: volume.name, claim: { name: claim, namespace }, space }] : [];
    });
    return (await Promise.all(found)).flat();
  };

  for (const [name, help, value] of series) {
    metrics.reading(`kubelet_volume_stats_${name}`, help, 'gauge', () => {
      // Pods that share a claim have the same volume.
      const byClaim = new Map([...measured.values()].flat().map((usage) => [JSON.stringify(usage.claim), usage]));
      return [...byClaim.values()].map(({ claim, space }) => [
        value(space),
        { namespace: claim.namespace, persistentvolumeclaim: claim.name },
      ]);
    });
  }

  return {
    async measure(pods) {
      const found = pods.map(async (pod) => [podUid(pod), await usagesOf(pod)] as const);
      measured = new Map(await Promise.all(found));
    },
    of: (uid) => measured.get(uid) ?? [],
  };
}

/** Upstream's names and descriptions. */
const series: readonly (readonly [string, string, (space: DiskSpace) => number])[] = [
  ['capacity_bytes', 'Capacity in bytes of the volume', ({ totalBytes }) => totalBytes],
  ['available_bytes', 'Number of available bytes in the volume', ({ availableBytes }) => availableBytes],
  ['used_bytes', 'Number of used bytes in the volume', ({ totalBytes, availableBytes }) => totalBytes - availableBytes],
  ['inodes', 'Maximum number of inodes in the volume', ({ inodes }) => inodes],
  ['inodes_free', 'Number of free inodes in the volume', ({ inodesFree }) => inodesFree],
  ['inodes_used', 'Number of used inodes in the volume', ({ inodes, inodesFree }) => inodes - inodesFree],
];
