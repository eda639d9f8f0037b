import { isJsonObject } from '@trireme/base';
import type { PersistentVolume } from '@trireme/schema/types/core/v1';

/**
 * On a volume of the built-in provisioner: the identity of its directory. The provisioner sets `unusedVolumeId`, and the node
 * replaces that before the first pod starts. Volumes of earlier releases have none until their node has seen them.
 */
export const volumeIdAnnotation = 'trireme.dev/volume-id';

export const unusedVolumeId = 'new';

/** On a volume of the built-in provisioner: a `VolumeReport` of its node, as JSON. Absent while all is well. */
export const volumeReportAnnotation = 'trireme.dev/volume-report';

/** POST to a kubelet, followed by the name of a volume: a person accepts its directory as it is. `?empty=true`: without data. */
export const acceptVolumeRoute = 'acceptVolume';

export interface VolumeReport {
  /** With `Restored`, pods run on an older copy. With any other reason they wait. */
  readonly reason: string;
  /** Sentences with the cause. */
  readonly message: string;
  /** Sentences with the commands that end the report. */
  readonly remedy: string;
}

export const restoredReason = 'Restored';

export function volumeReportOf({ metadata }: PersistentVolume): VolumeReport | undefined {
  const text = metadata.annotations?.[volumeReportAnnotation];
  if (text === undefined) return undefined;
  try {
    const report: unknown = JSON.parse(text);
    const { reason, message, remedy } = isJsonObject(report) ? report : {};
    if (typeof reason === 'string' && typeof message === 'string' && typeof remedy === 'string')
      return { reason, message, remedy };
  } catch {
    // A report that cannot be read is still a report.
  }
  const remedy = 'Its node writes the annotation again within a minute.';
  return { reason: 'Unknown', message: `The annotation ${volumeReportAnnotation} cannot be read.`, remedy };
}
