import { objectKey, timeText } from '@trireme/api-machinery';
import { builtInStorageClasses } from '@trireme/kinds';
import type { ApiObject } from '@trireme/schema';
import { nodes, storageclasses } from '@trireme/schema/resources';
import { type ClusterSnapshot, labelOf, mapObjects, objectsOf, withObjects } from '@trireme/what-if';
import { convertObject } from './convert-object.ts';
import { deriveFlags } from './derive-flags.ts';
import type { Flags, Report } from './finding.ts';
import { judgeObjects } from './judge-objects.ts';
import { findLeftOut } from './left-out.ts';

export interface AdoptionPlan extends Report {
  /** The first content of the new store. Pods stay bound to their nodes. */
  readonly objects: ClusterSnapshot;
}

/** `given`: the user's flags, which win over those that follow from the cluster. */
export function planAdoption(old: ClusterSnapshot, given: Flags): AdoptionPlan {
  const flags = { ...deriveFlags(old), ...given };
  const all = old.resources.flatMap(({ objects }) => objects);
  const leftOut = findLeftOut(all, flags);
  const gone = new Set([...leftOut.keys()].map(({ metadata }) => metadata.uid));
  const kept = mapObjects(old, (object) => (leftOut.has(object) ? undefined : withoutOwners(object, gone)));
  const byAddOn = Map.groupBy(leftOut.keys(), (object) => leftOut.get(object));
  return {
    objects: withStandardClass(mapObjects(kept, (object) => convertObject(object, objectsOf(old, nodes)))),
    objectCount: all.length - leftOut.size,
    flags,
    leftOut: Object.fromEntries([...byAddOn].map(([name, objects]) => [name, objects.map(labelOf)])),
    findings: judgeObjects({ old, kept, leftOut, flags }),
  };
}

/** The garbage collector would delete an object whose owners have not moved. */
function withoutOwners(object: ApiObject, gone: ReadonlySet<string | undefined>): ApiObject {
  const ownerReferences = object.metadata.ownerReferences?.filter(({ uid }) => !gone.has(uid));
  return ownerReferences ? { ...object, metadata: { ...object.metadata, ownerReferences } } : object;
}

/** A server would create the class `standard` as the default, which would then replace the cluster's default. */
function withStandardClass(snapshot: ClusterSnapshot): ClusterSnapshot {
  const present = objectsOf(snapshot, storageclasses);
  const creationTimestamp = timeText(snapshot.takenAtMs);
  const added = builtInStorageClasses
    .filter((each) => !present.some((other) => objectKey(other) === objectKey(each)))
    .map(({ metadata: { name }, ...rest }) => ({
      ...rest,
      metadata: { name, uid: `adopted-${name}`, creationTimestamp },
    }));
  return withObjects(snapshot, storageclasses, [...present, ...added]);
}
