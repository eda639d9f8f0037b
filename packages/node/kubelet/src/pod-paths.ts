import type { Pod, Volume } from '@trireme/schema/types/core/v1';
import { podUid } from './identity.ts';
import { volumeKindOf } from './volumes/volume-kind.ts';

/** The directories of a kubelet. The layout below them is upstream's, because tools and administrators know it. */
export interface PodPaths {
  readonly rootDirectory: string;
  readonly logDirectory: string;
  /** Default: below `rootDirectory`. */
  readonly volumesDirectory?: string | undefined;
}

export function podDirectory({ rootDirectory }: Pick<PodPaths, 'rootDirectory'>, uid: string): string {
  return `${rootDirectory}/pods/${uid}`;
}

export function podsDirectory({ rootDirectory }: Pick<PodPaths, 'rootDirectory'>): string {
  return `${rootDirectory}/pods`;
}

/** '/var/log/pods/default_web_<uid>' */
export function podLogDirectory({ logDirectory }: PodPaths, pod: Pod): string {
  return `${logDirectory}/${pod.metadata.namespace}_${pod.metadata.name}_${podUid(pod)}`;
}

/** Below the pod's log directory. */
export function containerLogName(container: string, restartCount: number): string {
  return `${container}/${restartCount}.log`;
}

/** Log collectors read the links in this directory: '/var/log/containers', beside '/var/log/pods'. */
function logLinksDirectory({ logDirectory }: PodPaths): string {
  return `${logDirectory.slice(0, logDirectory.lastIndexOf('/'))}/containers`;
}

/** The longest name of a file on most file systems, without '.log'. */
const maxLinkNameLength = 251;

/** The link to the current log of a container: '/var/log/containers/web_default_app-<id>.log'. */
export function containerLogLink(
  paths: PodPaths,
  pod: { readonly name: string; readonly namespace?: string | undefined },
  container: { readonly name: string; readonly id: string },
): string {
  const name = `${pod.name}_${pod.namespace ?? ''}_${container.name}-${container.id}`;
  return `${logLinksDirectory(paths)}/${name.slice(0, maxLinkNameLength)}.log`;
}

/** Has a directory for each kind of volume, and in it a directory for each volume. */
export function volumesDirectory(paths: PodPaths, uid: string): string {
  return `${podDirectory(paths, uid)}/volumes`;
}

/** The content of a volume on the node. For a hostPath, the path that it names. For a claim, a link to the content. */
export function volumeDirectory(paths: PodPaths, uid: string, volume: Volume): string {
  if (volume.hostPath) return volume.hostPath.path;
  if (volumeKindOf(volume) === 'persistent-claim') return `${claimLinksDirectory(paths, uid)}/${volume.name}`;
  if (volume.csi) return `${driverVolumeDirectory(paths, uid, volume.name)}/mount`;
  const directory = `${volumesDirectory(paths, uid)}/kubernetes.io~${volumeKindOf(volume) ?? 'unknown'}/${volume.name}`;
  return volume.iscsi ? `${directory}/mount` : directory;
}

/** Has a link for each claim of a pod. Backup programs search `volumesDirectory` by name, and must find a volume only once. */
export function claimLinksDirectory(paths: PodPaths, uid: string): string {
  return `${podDirectory(paths, uid)}/claim-links`;
}

/** Where 0.2 has the links of claims. */
export function formerClaimLinksDirectory(paths: PodPaths, uid: string): string {
  return `${volumesDirectory(paths, uid)}/kubernetes.io~persistent-claim`;
}

/** The mount point for the `local` PersistentVolume of this name. */
export function localVolumeDirectory(paths: PodPaths, uid: string, name: string): string {
  return `${volumesDirectory(paths, uid)}/kubernetes.io~local-volume/${name}`;
}

/**
 * A volume of a storage driver: its record, and its content in `mount`. `name`: that of the PersistentVolume, or of the pod's
 * volume if the driver creates it for the pod.
 */
export function driverVolumeDirectory(paths: PodPaths, uid: string, name: string): string {
  return `${volumesDirectory(paths, uid)}/kubernetes.io~csi/${name}`;
}

/** Has a directory for each storage driver, and in it a directory for each volume that the driver prepared for the node. */
export function stagedVolumesDirectory({ rootDirectory }: Pick<PodPaths, 'rootDirectory'>): string {
  return `${rootDirectory}/plugins/kubernetes.io/csi`;
}

/** Has the sockets of device plugins, and the socket at which they register. */
export function devicePluginsDirectory({ rootDirectory }: PodPaths): string {
  return `${rootDirectory}/device-plugins`;
}

/** Has the socket of the PodResources API. */
export function podResourcesDirectory({ rootDirectory }: PodPaths): string {
  return `${rootDirectory}/pod-resources`;
}

/** Has the names of the resources of device plugins, and the devices of each container. */
export function deviceStateDirectory({ rootDirectory }: PodPaths): string {
  return `${rootDirectory}/devices`;
}

/** Storage drivers and device plugins put a socket here to register. */
export function pluginRegistryDirectory({ rootDirectory }: Pick<PodPaths, 'rootDirectory'>): string {
  return `${rootDirectory}/plugins_registry`;
}

/** Has the directories of the built-in provisioner. They outlive pods. */
export function persistentVolumesDirectory(paths: Pick<PodPaths, 'rootDirectory' | 'volumesDirectory'>): string {
  return paths.volumesDirectory ?? `${paths.rootDirectory}/persistent-volumes`;
}

/** Has the past usage of the node, and the logs of removed containers. */
export function recordsDirectory({ rootDirectory }: Pick<PodPaths, 'rootDirectory'>): string {
  return `${rootDirectory}/records`;
}

/** Has the mounts of subPaths. */
export function subPathsDirectory(paths: PodPaths, uid: string): string {
  return `${podDirectory(paths, uid)}/volume-subpaths`;
}

/** The mount point for the subPath of one `volumeMounts` entry. `index`: its position in the container. */
export function subPathDirectory(
  paths: PodPaths,
  uid: string,
  volume: string,
  container: string,
  index: number,
): string {
  return `${subPathsDirectory(paths, uid)}/${volume}/${container}/${index}`;
}

export function hostsFilePath(paths: PodPaths, uid: string): string {
  return `${podDirectory(paths, uid)}/etc-hosts`;
}

/** Each start of a container gets its own file. */
export function terminationMessagePath(paths: PodPaths, uid: string, container: string, restartCount: number): string {
  return `${podDirectory(paths, uid)}/containers/${container}/termination-${restartCount}`;
}
