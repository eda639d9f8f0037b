import { timeText } from '@trireme/api-machinery';
import {
  bindingAnnotations,
  type ClaimCopy,
  copiesOfClaim,
  type ListedCopy,
  lastWholeCopy,
  localPathProvisioner,
  namedCopy,
  replicatedDriver,
  restoreFromAnnotation,
} from '@trireme/rules/volumes';
import type { ApiObject } from '@trireme/schema';
import type { PersistentVolumeClaim } from '@trireme/schema/types/core/v1';
import { kindOf } from './plan.ts';

/** A server's list of the repository. */
export interface CopyFacts {
  /** Absent if there is no repository. */
  readonly url?: string | undefined;
  readonly snapshots: readonly ListedCopy[];
  readonly incomplete?: readonly ListedCopy[] | undefined;
  readonly intervalMs?: number | undefined;
  readonly nowMs?: number | undefined;
  /** All nodes fill a new volume from the copy that its claim names. */
  readonly canFillVolumes?: boolean | undefined;
  /** Why the repository could not be listed. */
  readonly problem?: string | undefined;
  /** The user may not list it. */
  readonly isRefused?: boolean | undefined;
}

const provisionerOf = ({ metadata }: ApiObject): string =>
  metadata.annotations?.[bindingAnnotations.storageProvisioner] ?? '';

/** Only these volumes have copies in the repository. */
export function hadBuiltInVolume(object: ApiObject): boolean {
  return (
    kindOf(object) === 'PersistentVolumeClaim' &&
    Boolean((object as PersistentVolumeClaim).spec?.volumeName) &&
    (object as PersistentVolumeClaim).spec.volumeMode !== 'Block' &&
    [localPathProvisioner, replicatedDriver].includes(provisionerOf(object))
  );
}

/** For a claim that returns without its volume: the copy that fills the new one, if any, and the words for the plan. */
export function planLostData(
  former: PersistentVolumeClaim,
  facts: CopyFacts | undefined,
): { readonly restoreFrom?: string; readonly text: string } {
  const { copy, text } = findCopy(former, facts);
  const volume = former.spec.volumeName;
  if (volume && facts?.problem !== undefined && !facts.isRefused && hadBuiltInVolume(former)) {
    if (facts.canFillVolumes === false)
      return { text: `Its pods start on an empty volume, because the upgrade is not complete. ${text}` };
    const unless = facts.canFillVolumes ? '' : ', but start empty on a node of 0.3';
    return {
      restoreFrom: volume,
      text: `gets a new volume. Its pods wait for the last whole copy of ${volume}${unless}. ${text}`,
    };
  }
  if (!copy) return { text };
  if (facts?.canFillVolumes)
    return { restoreFrom: copy.id, text: `gets a new volume, filled before its pods start. ${text}` };
  return { text: `${text}. Until the upgrade is complete, restore that yourself: ${restoreText(former, copy)}` };
}

/** For a claim that exists again with another volume. */
export function formerDataText(former: PersistentVolumeClaim, facts: CopyFacts | undefined): string {
  const { copy, text } = findCopy(former, facts);
  return copy ? `${text}. Unless it has that data already, ${restoreText(former, copy)}` : text;
}

function findCopy(
  former: PersistentVolumeClaim,
  facts: CopyFacts | undefined,
): { readonly copy?: ClaimCopy; readonly text: string } {
  if (!hadBuiltInVolume(former)) return { text: 'Look for its data in the backups of its storage' };
  if (!facts || facts.problem !== undefined)
    return {
      text: `Whether its data has copies is unknown (${facts?.problem ?? 'not asked'}). See ./trireme backup list`,
    };
  if (facts.url === undefined)
    return { text: 'The cluster has no repository, so there is no copy, and the data is gone' };
  const { namespace, name, annotations } = former.metadata;
  const volume = former.spec.volumeName ?? '';
  const all = copiesOfClaim(
    [...facts.snapshots, ...(facts.incomplete ?? [])],
    `${namespace}/${name}`,
    facts.intervalMs,
    facts.nowMs,
  );
  const own = all.filter((copy) => copy.volume === volume);
  // A claim that an earlier undelete has filled may have had no copy of its own yet.
  const copy = lastWholeCopy(all, volume) ?? namedCopy(all, annotations?.[restoreFromAnnotation]);
  if (copy) return { copy, text: describe(copy, own) };
  if (all.length === 0) return { text: 'The repository has no copy of it, so the data is gone' };
  const others = own.length > 0 ? 'incomplete ones' : 'copies of earlier volumes of this claim';
  return { text: `The repository has no whole copy of it, only ${others}. See ./trireme backup list` };
}

function describe(copy: ClaimCopy, own: readonly ClaimCopy[]): string {
  const time = timeText(copy.takenAtMs);
  const size = copy.isEmpty
    ? ', without files'
    : copy.sizeBytes === undefined
      ? ''
      : `, ${copy.sizeBytes.toLocaleString('en')} bytes`;
  const later = own.filter(({ takenAtMs }) => takenAtMs > copy.takenAtMs).length;
  const counts =
    own.length > 1
      ? ` (of ${own.length} copies${later > 0 ? `; ${later} later ones are incomplete or in doubt` : ''})`
      : '';
  return `The last whole copy of ${copy.volume} is ${copy.id.slice(0, 8)} of ${time}${size}${counts}. Later writes are lost`;
}

function restoreText({ metadata }: PersistentVolumeClaim, { id }: ClaimCopy): string {
  const command = `./trireme backup restore-claim ${metadata.namespace}/${metadata.name} --snapshot ${id.slice(0, 8)}`;
  return `scale its workload to 0, and run: ${command}`;
}
