import { withDefaultTag } from '@trireme/base';
import type { ContainerConfig, NodeFiles, RuntimeMount } from '@trireme/ports';
import type { Container, Pod, Volume, VolumeMount } from '@trireme/schema/types/core/v1';
import { expand } from '../../container/expansion.ts';
import { podUid } from '../../identity.ts';
import { type PodPaths, subPathDirectory, volumeDirectory } from '../../pod-paths.ts';
import { isWrittenByKubelet, volumeKindOf } from '../../volumes/volume-kind.ts';
import { resolveSubPath } from './sub-path.ts';
import { VolumeError } from './volume-plugin.ts';

const propagations = { None: 'private', HostToContainer: 'host-to-container', Bidirectional: 'bidirectional' } as const;

/** The mounts for the volumes of a container, with subPaths resolved. */
export async function mountsOf(
  files: NodeFiles,
  paths: PodPaths,
  pod: Pod,
  container: Container,
  variables: ReadonlyMap<string, string>,
): Promise<readonly RuntimeMount[]> {
  const mounts: RuntimeMount[] = [];
  for (const [index, mount] of (container.volumeMounts ?? []).entries()) {
    const volume = pod.spec.volumes?.find(({ name }) => name === mount.name);
    if (!volume) throw failed(`volume "${mount.name}" of container "${container.name}" is not in the pod`);
    if (volume.image) {
      const image = { name: withDefaultTag(volume.image.reference ?? '') ?? '', subPath: subPathOf(mount, variables) };
      mounts.push({
        containerPath: absolute(mount.mountPath),
        hostPath: '',
        readonly: true,
        propagation: 'private',
        image,
      });
      continue;
    }
    const directory = volumeDirectory(paths, podUid(pod), volume);
    const target = subPathDirectory(paths, podUid(pod), volume.name, container.name, index);
    const source = volume.persistentVolumeClaim ?? volume.nfs ?? volume.iscsi;
    const isReadOnly = source?.readOnly || (mount.readOnly ?? isWrittenByKubelet(volume));
    mounts.push({
      containerPath: absolute(mount.mountPath),
      hostPath: await hostPathOf(files, { directory, volume, mount, target }, container.name, variables),
      // The next refresh would discard what a container writes there.
      readonly: isReadOnly,
      propagation: propagations[mount.mountPropagation ?? 'None'],
    });
  }
  return mounts;
}

/** The volumes that a container uses as block devices. */
export async function devicesOf(
  files: NodeFiles,
  paths: PodPaths,
  pod: Pod,
  container: Container,
): Promise<ContainerConfig['devices']> {
  const devices = (container.volumeDevices ?? []).map(async ({ name, devicePath }) => {
    const volume = pod.spec.volumes?.find((each) => each.name === name);
    const hostPath = volume && (await files.realPath(volumeDirectory(paths, podUid(pod), volume)));
    if (!hostPath) throw failed(`volume "${name}" of container "${container.name}" has no device`);
    return { hostPath, containerPath: devicePath, permissions: volume.persistentVolumeClaim?.readOnly ? 'r' : 'mrw' };
  });
  return Promise.all(devices);
}

function subPathOf({ subPath = '', subPathExpr }: VolumeMount, variables: ReadonlyMap<string, string>): string {
  return subPathExpr ? expand(subPathExpr, (name) => variables.get(name)) : subPath;
}

function absolute(path: string): string {
  return path.startsWith('/') ? path : `/${path}`;
}

interface VolumePart {
  readonly directory: string;
  readonly volume: Volume;
  readonly mount: VolumeMount;
  /** The mount point for a subPath. */
  readonly target: string;
}

async function hostPathOf(
  files: NodeFiles,
  { directory, volume, mount, target }: VolumePart,
  container: string,
  variables: ReadonlyMap<string, string>,
): Promise<string> {
  const subPath = subPathOf(mount, variables);
  // The directory of a claim is a link to its volume.
  if (!subPath)
    return volumeKindOf(volume) === 'persistent-claim' ? ((await files.realPath(directory)) ?? directory) : directory;
  // The reason is only in the cause, which users do not see, because it can name files of the node.
  const refuse = (cause?: unknown): VolumeError =>
    failed(`failed to prepare subPath for volumeMount "${mount.name}" of container "${container}"`, cause);
  const request = { directory, subPath, target, isWritten: isWrittenByKubelet(volume) };
  const found = await resolveSubPath(files, request).catch((error: unknown) => {
    throw refuse(error);
  });
  if (found === undefined) throw refuse();
  return found;
}

function failed(message: string, cause?: unknown): VolumeError {
  return new VolumeError('FailedMount', message, { cause });
}
