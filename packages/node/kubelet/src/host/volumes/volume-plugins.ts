import type { VolumeKind } from '../../volumes/volume-kind.ts';
import { type ClaimVolumeDeps, createClaimPlugin } from './claim-volume.ts';
import { createPodDriverPlugin } from './csi/pod-driver-plugin.ts';
import { createEmptyDirPlugin } from './empty-dir.ts';
import { createHostPathPlugin } from './host-path.ts';
import { createImageVolumePlugin, type ImageVolumeDeps } from './image-volume.ts';
import { createLocalVolumes } from './local-volume.ts';
import { createRemoteVolumes, type RemoteVolumesDeps } from './remote/remote-volumes.ts';
import type { VolumePlugin } from './volume-plugin.ts';
import { createWrittenVolumePlugin, type WrittenVolumeDeps } from './written-volume.ts';

/** `local-volume` is no source in a pod: only claims lead to it. */
export type VolumePlugins = Readonly<
  Record<VolumeKind, VolumePlugin> & Record<'local-volume', Pick<VolumePlugin, 'unmount'>>
>;

export function createVolumePlugins(
  deps: WrittenVolumeDeps & ClaimVolumeDeps & ImageVolumeDeps & RemoteVolumesDeps,
): VolumePlugins {
  const written = createWrittenVolumePlugin(deps);
  const remote = createRemoteVolumes(deps);
  const local = createLocalVolumes(deps.files, deps.paths, deps.keeper);
  return {
    ...remote.plugins,
    'empty-dir': createEmptyDirPlugin(deps.files),
    configmap: written,
    secret: written,
    projected: written,
    'downward-api': written,
    'host-path': createHostPathPlugin(deps.files),
    image: createImageVolumePlugin(deps),
    csi: createPodDriverPlugin(deps.drivers),
    'persistent-claim': createClaimPlugin(deps, remote, local),
    'local-volume': local,
  };
}
