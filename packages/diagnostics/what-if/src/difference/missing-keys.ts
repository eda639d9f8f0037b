import { isPodTerminal } from '@trireme/rules/pods';
import type { ApiObject } from '@trireme/schema';
import { configmaps, cronjobs, pods, secrets } from '@trireme/schema/resources';
import { keyUses, managedKeys } from '../key-uses.ts';
import type { Obstacle } from '../outcome.ts';
import { type ClusterSnapshot, objectsOf } from '../snapshot.ts';
import { indexCluster, labelOf } from './cluster-index.ts';

/** Keys that a workload needs and that are missing only afterwards. A pod that runs already fails at its next start. */
export function newlyMissingKeys(before: ClusterSnapshot, after: ClusterSnapshot): readonly Obstacle[] {
  const known = missingKeys(before);
  return [...missingKeys(after)].flatMap(([id, obstacle]) => (known.has(id) ? [] : obstacle));
}

function missingKeys(snapshot: ClusterSnapshot): ReadonlyMap<string, Obstacle> {
  const { workloadOf } = indexCluster(snapshot);
  const keysOf = new Map<string, readonly string[] | undefined>([
    ...objectsOf(snapshot, configmaps).map(
      (each) => [labelOf(each), Object.keys({ ...each.data, ...each.binaryData })] as const,
    ),
    ...objectsOf(snapshot, secrets).map(
      (each) => [labelOf(each), each.data ? Object.keys(each.data) : managedKeys(each)] as const,
    ),
  ]);
  const active = objectsOf(snapshot, pods).filter((pod) => !isPodTerminal(pod));
  const users = new Map<string, ApiObject & { readonly spec?: unknown }>(
    // Pods of one workload differ only by their template.
    [...active, ...objectsOf(snapshot, cronjobs)].map((each) => {
      const { labels, ownerReferences } = each.metadata;
      return [`${ownerReferences?.[0]?.uid ?? labelOf(each)} ${labels?.['controller-revision-hash']}`, each];
    }),
  );
  const found = new Map<string, Obstacle>();
  for (const user of users.values()) {
    for (const { kind, name, keys, isOptional } of keyUses(user.spec)) {
      const present = keysOf.get(labelOf({ kind, metadata: { name, namespace: user.metadata.namespace } }));
      for (const key of present && !isOptional ? keys.filter((each) => !present.includes(each)) : []) {
        const obstacle = { object: workloadOf(user), reason: `${kind} ${name} has no key ${key}` };
        found.set(`${obstacle.object} ${obstacle.reason}`, obstacle);
      }
    }
  }
  return found;
}
