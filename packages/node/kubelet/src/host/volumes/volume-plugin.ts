import { CodedError } from '@trireme/base';
import type { Pod, Volume } from '@trireme/schema/types/core/v1';
import type { DownwardFacts } from '../../container/downward-api.ts';

/** A volume cannot be mounted. The message is for the FailedMount event. */
export class VolumeError extends CodedError<'FailedMount'> {
  override readonly name = 'VolumeError';
}

export interface VolumeRequest {
  readonly pod: Pod;
  readonly volume: Volume;
  /** Where the volume must appear on the node. For a hostPath, the path that it names. */
  readonly directory: string;
  readonly facts: DownwardFacts;
}

export interface MountedVolume {
  readonly podUid: string;
  readonly directory: string;
}

/**
 * Mounts the volumes of one kind. Calls can be repeated, and a mounted volume keeps its content. The message of an
 * error is shown in the pod's FailedMount event.
 *
 * To support another kind, add it to `VolumeKind` and a plugin to `createVolumePlugins`.
 */
export interface VolumePlugin {
  mount(request: VolumeRequest): Promise<void>;
  /** Runs before each start of a container that uses the volume. Throws if the volume was lost or replaced since its mount. */
  verify?(request: Omit<VolumeRequest, 'facts'>): Promise<void>;
  /** Updates a mounted volume. Only for kinds whose content changes in the API. */
  refresh?(request: VolumeRequest): Promise<void>;
  /** Releases the volume and removes its directory. The pod may be known by its uid only, after a restart. */
  unmount(mounted: MountedVolume): Promise<void>;
}

export function mountFailed(volume: string, why: string, cause?: unknown): VolumeError {
  return new VolumeError('FailedMount', `MountVolume.SetUp failed for volume "${volume}" : ${why}`, { cause });
}
