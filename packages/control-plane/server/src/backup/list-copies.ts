import { createRestic, type Snapshot } from '@trireme/adapter-restic';
import type { ApiClient } from '@trireme/client';
import type { ListedCopy } from '@trireme/rules/volumes';
import { canFillVolumes } from './node-volumes.ts';
import type { ServerBackups } from './server-backups.ts';

/** This cluster's snapshots in its repository. Those of members have the tag `member`, those of volumes `claim` and `volume`. */
export interface CopyList {
  /** Absent if there is no repository. */
  readonly url?: string;
  /** The whole ones. Commands of 0.3 take the newest of these. */
  readonly snapshots: readonly (Snapshot & ListedCopy)[];
  /** This and the next fields are absent in the answers of 0.3. */
  readonly incomplete?: readonly Snapshot[];
  /** Between scheduled copies. */
  readonly intervalMs?: number;
  /** All nodes fill a new volume from the copy that its claim names. Absent without a majority. */
  readonly canFillVolumes?: boolean | undefined;
}

/** For what the list can do without: sizes, and facts that need a majority. */
const extrasMs = 8000;

/** Remembers the sizes that it has measured, so each list has more of them. */
export function createCopyLister(settings: ServerBackups, client: ApiClient): () => Promise<CopyList> {
  const sizes = new Map<string, number>();
  return async () => {
    const repository = await settings.keeper.access();
    if (!repository) return { snapshots: [] };
    const { cacheDirectory, host, volumeIntervalMs: intervalMs } = settings;
    const all = await createRestic(repository, { cacheDirectory }).snapshots(host, { withIncomplete: true });
    const whole = all.filter(({ isIncomplete }) => !isIncomplete);
    const signal = AbortSignal.timeout(extrasMs);
    const canFill = canFillVolumes(client, signal).catch(() => undefined);
    const restic = createRestic(repository, { cacheDirectory, signal });
    for (const { id } of toMeasure(whole)) {
      const bytes = sizes.get(id) ?? (signal.aborted ? undefined : await restic.sizeOf(id).catch(() => undefined));
      if (bytes !== undefined) sizes.set(id, bytes);
    }
    return {
      url: repository.url,
      snapshots: whole.map((each) => ({ ...each, measuredBytes: sizes.get(each.id) })),
      incomplete: all.filter(({ isIncomplete }) => isIncomplete),
      intervalMs,
      canFillVolumes: await canFill,
    };
  };
}

/** The copies of volumes that state no size: first the newest of each volume, which a person chooses among. */
function toMeasure(snapshots: readonly Snapshot[]): ReadonlySet<Snapshot> {
  const unsized = snapshots.filter(({ tags, sizeBytes }) => tags.claim && sizeBytes === undefined);
  return new Set([...new Map(unsized.map((each) => [each.tags.volume, each])).values(), ...unsized.toReversed()]);
}
