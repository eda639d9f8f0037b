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
    // The kubelet follows the links in the volumes that it writes, so a container must never change them.
    const isReadOnly = Boolean(source?.readOnly || mount.readOnly) || isWrittenByKubelet(volume);
    mounts.push({
      containerPath: absolute(mount.mountPath),
      hostPath: await hostPathOf(files, { directory, volume, mount, target }, container.name, variables),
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

/** Throws upstream's errors. The API cannot check the values of variables. */
function subPathOf({ subPath = '', subPathExpr }: VolumeMount, variables: ReadonlyMap<string, string>): string {
  const missing = new Set<string>();
  const lookup = (name: string): string | undefined => {
    // An empty value would mount the parent directory, with the files of all other values.
    if (!variables.get(name)) missing.add(name);
    return variables.get(name);
  };
  const path = subPathExpr ? expand(subPathExpr, lookup) : subPath;
  if (missing.size > 0) throw failed(`missing value for ${[...missing].sort().join(', ')}`);
  // The messages show the expression, because a value can come from a Secret.
  const shown = subPathExpr || subPath;
  if (path.startsWith('/')) throw failed(`error SubPath \`${shown}\` must not be an absolute path`);
  if (path.split('/').includes('..')) throw failed(`unable to provision SubPath \`${shown}\`: must not contain '..'`);
  return path;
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
