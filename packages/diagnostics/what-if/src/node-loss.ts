import { controllerOf, matchesNodeSelector } from '@trireme/api-machinery';
import { isPodReady, isPodTerminal } from '@trireme/rules/pods';
import { isReplicated, onlyCopyOn } from '@trireme/rules/volumes';
import { nodes, persistentvolumes, pods } from '@trireme/schema/resources';
import type { Pod } from '@trireme/schema/types/core/v1';
import { indexCluster, labelOf } from './difference/cluster-index.ts';
import type { Difference, NodeLoss, Obstacle } from './outcome.ts';
import { type ClusterSnapshot, objectsOf } from './snapshot.ts';

/** Pods of DaemonSets and static pods serve their node, and need no other place. */
const belongsToNode = (pod: Pod): boolean => ['DaemonSet', 'Node'].includes(controllerOf(pod)?.kind ?? '');

/** The pods that must find another node if theirs is lost. */
export function podsToMove(snapshot: ClusterSnapshot): readonly Pod[] {
  return objectsOf(snapshot, pods).filter((pod) => pod.spec.nodeName && !isPodTerminal(pod) && !belongsToNode(pod));
}

/** The workloads that have no ready pod. A trial cannot show whether they would recover. */
export function failingWorkloads(snapshot: ClusterSnapshot): readonly string[] {
  const { workloadOf } = indexCluster(snapshot);
  const wanted = objectsOf(snapshot, pods).filter(
    // A ReplicaSet can have only failed pods, if a kubelet rejects each new one.
    (pod) => (!isPodTerminal(pod) || controllerOf(pod)?.kind === 'ReplicaSet') && !belongsToNode(pod),
  );
  return [...Map.groupBy(wanted, workloadOf)]
    .flatMap(([workload, all]) => (all.some(isPodReady) ? [] : workload))
    .sort();
}

/** Sums up the loss of a node. `difference`: that of a trial in which it was killed. */
export function nodeLossOf(real: ClusterSnapshot, node: string, difference: Pick<Difference, 'pods'>): NodeLoss {
  const { workloadOf } = indexCluster(real);
  const byWorkload = Map.groupBy(podsToMove(real), workloadOf);
  const failing = difference.pods.filter(
    ({ workload, before, after }) => byWorkload.has(workload) && before?.state === 'ready' && after?.state !== 'ready',
  );
  const stranded = [...Map.groupBy(failing, ({ workload }) => workload)].map(([object, all]) => ({
    object,
    pods: all.length,
    reason: all[0]?.reason ?? 'it is not replaced',
  }));
  const interrupted = [...byWorkload].flatMap(([workload, all]) => {
    const ready = all.filter(isPodReady);
    const isOnlyHere = ready.length > 0 && ready.every(({ spec }) => spec.nodeName === node);
    return isOnlyHere && !stranded.some(({ object }) => object === workload) ? workload : [];
  });
  return { node, stranded, data: dataOn(real, node), interrupted: interrupted.sort() };
}

/** The claims whose volume no other node can use. */
function dataOn(snapshot: ClusterSnapshot, node: string): readonly Obstacle[] {
  const allNodes = objectsOf(snapshot, nodes);
  return objectsOf(snapshot, persistentvolumes).flatMap((volume) => {
    const { nodeAffinity, claimRef } = volume.spec;
    if (!claimRef?.name || volume.status?.phase !== 'Bound') return [];
    const object = labelOf({
      kind: 'PersistentVolumeClaim',
      metadata: { name: claimRef.name, namespace: claimRef.namespace },
    });
    const last = onlyCopyOn(node, volume, allNodes);
    if (isReplicated(volume)) return last ? { object, reason: `${last.text}. ${last.remedy}` } : [];
    const required = nodeAffinity?.required;
    const [only, ...others] = allNodes.filter((each) => required && matchesNodeSelector(required, each));
    if (only?.metadata.name !== node || others.length > 0) return [];
    const remedy = last
      ? `. For a second copy: trireme volume move ${claimRef.namespace}/${claimRef.name} --class replicated`
      : '';
    return { object, reason: `only this node can use the volume ${volume.metadata.name}${remedy}` };
  });
}
