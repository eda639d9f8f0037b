import type { StorageAccessMode, StorageCapability, VolumeCapability } from '@trireme/ports';
import { hexHash } from '@trireme/rules/volumes';
import type { PersistentVolume, Pod, SecretReference, Volume } from '@trireme/schema/types/core/v1';
import type { CSIDriver } from '@trireme/schema/types/storage/v1';
import { podUid } from '../../../identity.ts';

/** A volume that a storage driver mounts. It belongs to a claim, or the driver creates it for a single pod. */
export interface DriverVolume {
  readonly lifecycle: 'Persistent' | 'Ephemeral';
  /** The name of the PersistentVolume, or of the pod's volume. */
  readonly name: string;
  readonly driver: string;
  readonly handle: string;
  readonly fsType: string;
  readonly attributes: Readonly<Record<string, string>>;
  readonly mountOptions: readonly string[];
  readonly accessModes: readonly string[];
  readonly isBlock: boolean;
  readonly readonly: boolean;
  readonly secrets: Readonly<Partial<Record<'stage' | 'publish' | 'expand', SecretReference | undefined>>>;
}

export function volumeOfClaim({ metadata, spec }: PersistentVolume, readonly: boolean): DriverVolume | undefined {
  const { csi, mountOptions = [], accessModes = [], volumeMode } = spec;
  if (!csi) return undefined;
  return {
    lifecycle: 'Persistent',
    name: metadata.name,
    driver: csi.driver,
    handle: csi.volumeHandle,
    fsType: csi.fsType ?? '',
    attributes: csi.volumeAttributes ?? {},
    mountOptions,
    accessModes,
    isBlock: volumeMode === 'Block',
    readonly,
    secrets: { stage: csi.nodeStageSecretRef, publish: csi.nodePublishSecretRef, expand: csi.nodeExpandSecretRef },
  };
}

export function volumeOfPod(pod: Pod, { name, csi }: Volume): DriverVolume | undefined {
  if (!csi) return undefined;
  const secret = csi.nodePublishSecretRef;
  return {
    lifecycle: 'Ephemeral',
    name,
    driver: csi.driver,
    handle: `csi-${hexHash(`${podUid(pod)}${name}`)}`,
    fsType: csi.fsType ?? '',
    attributes: csi.volumeAttributes ?? {},
    mountOptions: [],
    accessModes: ['ReadWriteOnce'],
    isBlock: false,
    readonly: csi.readOnly ?? false,
    secrets: { publish: secret && { name: secret.name, namespace: pod.metadata.namespace } },
  };
}

/** Why the driver cannot serve the volume. Without a CSIDriver object, a driver has persistent volumes only. */
export function lifecycleProblem(
  { lifecycle, driver }: DriverVolume,
  settings: CSIDriver | undefined,
): string | undefined {
  const supported = settings?.spec.volumeLifecycleModes ?? ['Persistent'];
  if (supported.includes(lifecycle)) return undefined;
  const why = settings ? `only supports [${supported.map((mode) => `"${mode}"`).join(' ')}]` : 'no CSIDriver object';
  return `volume mode "${lifecycle}" not supported by driver ${driver} (${why})`;
}

/** `fsGroup`: only for drivers that set the group themselves. */
export function capabilityOf(
  { accessModes, isBlock, fsType, mountOptions }: DriverVolume,
  capabilities: ReadonlySet<StorageCapability>,
  fsGroup: number | undefined,
): VolumeCapability {
  const accessMode = accessModeOf(accessModes[0], capabilities.has('SINGLE_NODE_MULTI_WRITER'));
  if (isBlock) return { accessMode };
  const isDelegated = fsGroup !== undefined && capabilities.has('VOLUME_MOUNT_GROUP');
  const group = isDelegated ? { volumeMountGroup: String(fsGroup) } : {};
  return { accessMode, mount: { fsType, mountFlags: mountOptions, ...group } };
}

function accessModeOf(mode: string | undefined, distinguishesWriters: boolean): StorageAccessMode {
  if (mode === 'ReadOnlyMany') return 'MULTI_NODE_READER_ONLY';
  if (mode === 'ReadWriteMany') return 'MULTI_NODE_MULTI_WRITER';
  if (!distinguishesWriters) return 'SINGLE_NODE_WRITER';
  return mode === 'ReadWriteOncePod' ? 'SINGLE_NODE_SINGLE_WRITER' : 'SINGLE_NODE_MULTI_WRITER';
}

/** Whether the kubelet gives the files of the volume to the pod's fsGroup. */
export function takesFsGroup(volume: DriverVolume, settings: CSIDriver | undefined): boolean {
  const policy = settings?.spec.fsGroupPolicy ?? 'ReadWriteOnceWithFSType';
  if (policy === 'None' || volume.readonly || volume.isBlock) return false;
  if (policy === 'File') return true;
  return volume.fsType !== '' && volume.accessModes.some((mode) => mode.startsWith('ReadWriteOnce'));
}

/** What a driver with `podInfoOnMount` learns about the pod. */
export function podInfo({ metadata, spec }: Pod, { lifecycle }: DriverVolume): Readonly<Record<string, string>> {
  return {
    'csi.storage.k8s.io/pod.name': metadata.name ?? '',
    'csi.storage.k8s.io/pod.namespace': metadata.namespace ?? '',
    'csi.storage.k8s.io/pod.uid': metadata.uid ?? '',
    'csi.storage.k8s.io/serviceAccount.name': spec.serviceAccountName ?? '',
    'csi.storage.k8s.io/ephemeral': String(lifecycle === 'Ephemeral'),
  };
}
