import { humanDuration, timeText } from '@trireme/api-machinery';
import { nodeOfVolume, restoredReason, type VolumeReport } from '@trireme/rules/volumes';
import type { PersistentVolume } from '@trireme/schema/types/core/v1';
import type { VolumeMarker, VolumeProblem } from './decide-volume.ts';

function claimOf({ spec: { claimRef } }: PersistentVolume): string {
  return `${claimRef?.namespace}/${claimRef?.name}`;
}

/** Why pods wait for a volume, and what a person can do. `path`: where the node looks for it. */
export function problemReport(reason: VolumeProblem, volume: PersistentVolume, path: string): VolumeReport {
  const place = `${path} on ${nodeOfVolume(volume) ?? 'its node'}`;
  const accept = `trireme volume accept ${claimOf(volume)}`;
  const restore = `To bring back a copy: trireme backup restore-claim ${claimOf(volume)}`;
  const startEmpty = `To start again without the data: ${accept} --empty`;
  const putBack = 'Mount its disk, or put the directory back.';
  switch (reason) {
    case 'Missing':
      return { reason, message: `The data of ${place} is missing.`, remedy: `${putBack} ${restore}. ${startEmpty}` };
    case 'Emptied':
      return {
        reason,
        message: `The directory ${place} was emptied while no pod used it.`,
        remedy: `Put its files back. ${restore}. ${startEmpty}`,
      };
    case 'Replaced':
      return {
        reason,
        message: `The directory ${place} is not the one that pods last used.`,
        remedy: `${putBack} ${restore}. To use the directory as it is: ${accept}`,
      };
    case 'Elsewhere':
      return {
        reason,
        message: `The volume belongs in ${place}, but ${volume.spec.local?.path} still has files of it.`,
        remedy: `Stop its pods. Move that directory and its file ${volume.metadata.name}.identity, if there is one, to the new place. If the new place has the right files already: ${accept}`,
      };
  }
}

/** A pod waits for the repository, although no record shows a use of its volume. */
export function unusedReport(volume: PersistentVolume, why: string): VolumeReport {
  return {
    reason: 'Missing',
    message: `The volume has no directory yet, and the repository may have data of it: ${why}.`,
    remedy: `To bring back a copy: trireme backup restore-claim ${claimOf(volume)}. To start without that: trireme volume accept ${claimOf(volume)} --empty`,
  };
}

/** Undefined unless the directory is an older copy of the volume. */
export function restoredReport(volume: PersistentVolume, marker: VolumeMarker): VolumeReport | undefined {
  if (marker.copyTakenAtMs === undefined) return undefined;
  const [node, time] = [nodeOfVolume(volume) ?? 'its node', timeText(marker.copyTakenAtMs)];
  const accept = `Check the application's data, and then run: trireme volume accept ${claimOf(volume)}`;
  return marker.isOfWholeDisk
    ? {
        reason: restoredReason,
        message: `The disk of ${node} was put back to its state of ${time}, as from a snapshot. Later writes are lost.`,
        remedy: `To look for a newer copy: trireme backup list. ${accept}`,
      }
    : {
        reason: restoredReason,
        message: `The data on ${node} was missing, so the node fetched the copy of ${time}. Later writes are lost.`,
        remedy: accept,
      };
}

/** The event of a pod that starts on an older copy. */
export function restoredEvent(volume: PersistentVolume, marker: VolumeMarker, nowMs: number): string | undefined {
  const [report, { copyTakenAtMs = 0 }] = [restoredReport(volume, marker), marker];
  if (!report) return undefined;
  const { message, remedy } = report;
  const age = humanDuration(Math.max(0, nowMs - copyTakenAtMs));
  return `The claim ${claimOf(volume)} was restored from a copy that is ${age} old. ${message} ${remedy}`;
}
