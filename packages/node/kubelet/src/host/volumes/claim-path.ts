import type { EventRecorder } from '@trireme/client';
import type { NodeFiles } from '@trireme/ports';
import { bindingAnnotations, localPathProvisioner } from '@trireme/rules/volumes';
import type { PersistentVolume } from '@trireme/schema/types/core/v1';
import { type PodPaths, persistentVolumesDirectory } from '../../pod-paths.ts';
import type { VolumeUser } from '../../volumes/volume-history.ts';
import { checkHostPath } from './host-path.ts';
import { makeVolumeDirectory, type VolumeKeeper } from './identity/volume-keeper.ts';
import { shareWithGroup } from './share-with-group.ts';

export interface ClaimPathDeps {
  readonly files: NodeFiles;
  readonly paths: PodPaths;
  readonly recorder: EventRecorder;
  /** See `NodePorts`. */
  readonly keeper?: VolumeKeeper | undefined;
  readonly restoreVolume?: ((name: string) => Promise<void>) | undefined;
}

/**
 * The directory of a volume of the built-in provisioner. It follows from the name, because the path in a PersistentVolume cannot
 * change when the node's data moves. Undefined for other volumes, also for a copy of the object under another name.
 */
export function builtInPathOf(paths: PodPaths, { metadata, spec }: PersistentVolume): string | undefined {
  const isBuiltIn =
    metadata.annotations?.[bindingAnnotations.provisionedBy] === localPathProvisioner &&
    spec.local?.path.endsWith(`/${metadata.name}`);
  return isBuiltIn ? `${persistentVolumesDirectory(paths)}/${metadata.name}` : undefined;
}

/** Returns the path of the volume on the node. Throws if the pod must wait for it. */
export async function preparePath(deps: ClaimPathDeps, volume: PersistentVolume, user: VolumeUser): Promise<string> {
  const { files } = deps;
  const { metadata, spec } = volume;
  await guardOwnPath(deps, volume);
  if (spec.hostPath) {
    const problem = await checkHostPath(files, spec.hostPath);
    if (problem !== undefined) throw new Error(problem);
    return spec.hostPath.path;
  }
  if (!spec.local) throw new Error('this kubelet does not mount volumes of this kind');
  const builtIn = builtInPathOf(deps.paths, volume);
  if (builtIn !== undefined) await openBuiltIn(deps, metadata.name, builtIn, user);
  const path = builtIn ?? spec.local.path;
  const real = await files.realPath(path);
  if (real === undefined) throw new Error(`path "${path}" does not exist`);
  const { fsGroup, fsGroupChangePolicy } = user.pod.spec.securityContext ?? {};
  if (fsGroup !== undefined && spec.volumeMode !== 'Block')
    await shareWithGroup(files, real, fsGroup, fsGroupChangePolicy);
  return path;
}

async function openBuiltIn(
  { files, keeper, recorder, restoreVolume }: ClaimPathDeps,
  name: string,
  path: string,
  user: VolumeUser,
): Promise<void> {
  if (!keeper) {
    if ((await files.realPath(path)) === undefined) await restoreVolume?.(name);
    if ((await files.realPath(path)) === undefined)
      await makeVolumeDirectory(files, path, user.pod.spec.securityContext?.fsGroup);
    return;
  }
  const { loss } = await keeper.open(name, user);
  if (loss === undefined) return;
  for (const subject of [user.pod, user.claim]) recorder.event(subject, 'Warning', 'VolumeRestored', loss);
}

/** Throws if a path that an administrator has chosen has lost its files. */
export async function guardOwnPath({ paths, keeper }: ClaimPathDeps, volume: PersistentVolume): Promise<void> {
  const { local, hostPath } = volume.spec;
  const path = (local ?? hostPath)?.path;
  if (path !== undefined && builtInPathOf(paths, volume) === undefined) await keeper?.guardOwnPath(volume, path);
}

/** False if the path of a mounted volume has gone since, or leads to another directory. */
export async function isStillThere(
  { files, paths, keeper }: ClaimPathDeps,
  volume: PersistentVolume,
): Promise<boolean> {
  const builtIn = builtInPathOf(paths, volume);
  if (builtIn !== undefined && keeper) return keeper.recheck(volume.metadata.name);
  const path = builtIn ?? volume.spec.local?.path;
  return path === undefined || (await files.realPath(path)) !== undefined;
}
