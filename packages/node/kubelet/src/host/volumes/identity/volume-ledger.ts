import { CodedError, equalJson } from '@trireme/base';
import { type Clock, type Random, randomUuid } from '@trireme/ports';
import { unusedVolumeId, type VolumeReport, volumeIdAnnotation, volumeReportAnnotation } from '@trireme/rules/volumes';
import type { PersistentVolume } from '@trireme/schema/types/core/v1';
import { anyFormerId, type VolumeFacts, type VolumeMarker } from '../../../volumes/decide-volume.ts';
import { historyOf, type VolumeUser } from '../../../volumes/volume-history.ts';
import { restoredReport } from '../../../volumes/volume-reports.ts';
import type { VolumeDisk } from './volume-disk.ts';
import type { VolumeRecords } from './volume-records.ts';

/**
 * Reads and writes both records of a volume's identity. The order is: directory, marker, PersistentVolume, pod. So after a crash
 * the PersistentVolume never names an identity that the disk lacks. One call at a time for each volume.
 */
export interface VolumeLedger {
  /** Without `volume`, the facts are only those of the disk. */
  facts(name: string, volume?: PersistentVolume, user?: VolumeUser): Promise<VolumeFacts>;
  /** Gives a new identity to the directory at `path`, which is the volume's or about to become that. */
  renew(name: string, path: string, replaced: string | undefined, copyTakenAtMs?: number): Promise<VolumeMarker>;
  /** Brings the marker up to date with a directory that is the volume. */
  refresh(name: string, facts: VolumeFacts): Promise<VolumeMarker>;
  /** Copies the marker's identity to the PersistentVolume, and ends the report of a problem. */
  record(volume: PersistentVolume, marker: VolumeMarker): Promise<void>;
  report(volume: PersistentVolume, report: VolumeReport): Promise<void>;
}

export interface LedgerDeps {
  readonly records: VolumeRecords;
  readonly time: Clock;
  readonly random: Random;
}

const maxFormerIds = 32;

export function createVolumeLedger({ records, time, random }: LedgerDeps, disk: VolumeDisk): VolumeLedger {
  const annotate = async (volume: PersistentVolume, wanted: Record<string, string | null>): Promise<boolean> =>
    Object.entries(wanted).every(([key, value]) => (volume.metadata.annotations?.[key] ?? null) === value) ||
    records.write(volume, wanted);

  const renew: VolumeLedger['renew'] = async (name, path, replaced, copyTakenAtMs) => {
    const [old, directory] = [await disk.marker(name), await disk.look(path)];
    if (!directory) throw new CodedError('no-volume', `mark the volume ${name}: ${path} is no directory`);
    const { stamp, parentStamp, isEmpty } = directory;
    const formerIds = lineage([...(old?.formerIds ?? []), old?.id, replaced]);
    const marker = { id: randomUuid(random), formerIds, stamp, parentStamp, hasFiles: !isEmpty, copyTakenAtMs };
    await disk.mark(name, marker);
    return marker;
  };

  return {
    renew,
    async facts(name, volume, user) {
      const [marker, directory] = [await disk.marker(name), await disk.look(disk.pathOf(name))];
      const isOther = marker && directory && marker.stamp !== directory.stamp;
      const formerPath = volume?.spec.local?.path;
      return {
        recordedId: volume?.metadata.annotations?.[volumeIdAnnotation],
        marker,
        directory,
        isMounted: await disk.isMounted(name),
        wasSetAside: isOther ? await disk.wasSetAside(name, marker.stamp) : false,
        hasFilesAtFormerPath: formerPath !== undefined && (await disk.hasFilesElsewhere(name, formerPath)),
        history: volume ? historyOf(volume, user, time.now()) : 'unknown',
        copy: 'not-asked',
      };
    },
    async refresh(name, { marker, directory }) {
      if (!marker || !directory) return renew(name, disk.pathOf(name), undefined);
      const { stamp, parentStamp, isEmpty } = directory;
      const next = { ...marker, stamp, parentStamp, hasFiles: !isEmpty };
      if (!equalJson(next, marker)) await disk.mark(name, next);
      return next;
    },
    async record(volume, marker) {
      const { id, formerIds } = marker;
      const loss = restoredReport(volume, marker);
      const report = loss ? JSON.stringify(loss) : null;
      const isRecorded = await annotate(volume, { [volumeIdAnnotation]: id, [volumeReportAnnotation]: report });
      if (!isRecorded || !formerIds.includes(anyFormerId)) return;
      const known = [
        ...formerIds.filter((each) => each !== anyFormerId),
        volume.metadata.annotations?.[volumeIdAnnotation],
      ];
      await disk.mark(volume.metadata.name, { ...marker, formerIds: lineage(known) });
    },
    async report(volume, report) {
      await annotate(volume, { [volumeReportAnnotation]: JSON.stringify(report) });
    },
  };
}

function lineage(ids: readonly (string | undefined)[]): readonly string[] {
  return [...new Set(ids.flatMap((id) => (id === undefined || id === unusedVolumeId ? [] : id)))].slice(-maxFormerIds);
}
