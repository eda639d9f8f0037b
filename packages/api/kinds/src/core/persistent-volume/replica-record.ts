/** An old record of a replicated volume can call a copy good that has missed writes. Reverts and saved manifests bring such records. */
import { fieldErrors, fieldPath } from '@trireme/api-machinery';
import { replicasAnnotation, replicasOf, withReplicas } from '@trireme/rules/volumes';
import type { PersistentVolume } from '@trireme/schema/types/core/v1';
import type { Findings } from '../../field-rules.ts';

export function* validateRecordUpdate(volume: PersistentVolume, old: PersistentVolume): Findings {
  const [record, before] = [replicasOf(volume), replicasOf(old)];
  if (!before || (record && record.serial >= before.serial)) return;
  yield fieldErrors.forbidden(
    fieldPath('metadata', 'annotations').key(replicasAnnotation),
    "may not be removed, damaged or set back, because it says which copy has all writes. Keep its present value. To choose a copy, see 'trireme volume force --help'",
  );
}

/** A record with a past that follows no stored record counts only after the nodes of its copies have confirmed it. */
export function doubtReturningRecord(volume: PersistentVolume, old?: PersistentVolume): PersistentVolume {
  const record = replicasOf(volume);
  if (!record || record.revision === 0 || (old && replicasOf(old))) return volume;
  return withReplicas(volume, { ...record, confirmedBy: [] });
}
