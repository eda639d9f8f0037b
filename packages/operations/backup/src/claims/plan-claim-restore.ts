import { CodedError } from '@trireme/base';
import { isNodeReady } from '@trireme/rules/nodes';
import { claimNamesOf, isPodTerminal } from '@trireme/rules/pods';
import {
  backupNodeOf,
  bindingAnnotations,
  directoryOn,
  isHeldByMove,
  isReplicated,
  localPathProvisioner,
  replicatedDriver,
  volumeReportAnnotation,
} from '@trireme/rules/volumes';
import type { Node, PersistentVolume, PersistentVolumeClaim, Pod } from '@trireme/schema/types/core/v1';

export interface ClaimFacts {
  readonly claim: PersistentVolumeClaim;
  /** Undefined unless the claim is bound to a volume that exists. */
  readonly volume: PersistentVolume | undefined;
  /** Of the claim's class. Only for a claim without a volume. */
  readonly provisioner?: string | undefined;
  /** Of the claim's namespace. */
  readonly pods: readonly Pod[];
  readonly nodes: readonly Node[];
}

export interface ClaimRestorePlan {
  readonly node: Node;
  /** What follows the copy: nothing, a volume for a claim that has none, or a new place for its volume. */
  readonly next: 'nothing' | 'provision' | 'move';
  /** Pods of removed nodes, to delete: a new machine with such a node's name would get them, but not the volume. */
  readonly orphans: readonly Pod[];
}

/** The node that has the claim's data. Undefined if it has no volume, or its node is gone. Throws for other storage. */
export function nodeOfClaim({ claim, volume, nodes }: Omit<ClaimFacts, 'pods'>): Node | undefined {
  const provisioner = volume
    ? volume.metadata.annotations?.[bindingAnnotations.provisionedBy]
    : (claim.metadata.annotations?.[bindingAnnotations.storageProvisioner] ?? localPathProvisioner);
  if (volume && isReplicated(volume)) {
    if (volume.spec.volumeMode === 'Block')
      throw new CodedError('other-storage', `${keyOf(claim)} is a raw block device, and only files are backed up`);
  } else if (provisioner !== localPathProvisioner && provisioner !== replicatedDriver)
    throw new CodedError(
      'other-storage',
      `${keyOf(claim)} is not of the built-in class standard or replicated. Use the backups of its storage`,
    );
  return volume && nodes.find(({ metadata }) => metadata.name === backupNodeOf(volume));
}

/** Decides where a claim's data comes back. Throws with the remedy if it cannot now. */
export function planClaimRestore(facts: ClaimFacts, wantedNode: string | undefined): ClaimRestorePlan {
  const { claim, volume, pods, nodes } = facts;
  const refuse = (why: string): Error => new CodedError('cannot-restore', `restore ${keyOf(claim)}: ${why}`);
  if (claim.spec.volumeName && !volume)
    throw refuse('its volume is gone. Delete the claim, create it again, and repeat this');
  if (volume && isHeldByMove(volume))
    throw refuse(`it is being moved. First run: ./trireme volume move ${keyOf(claim)} --abort`);
  const own = nodeOfClaim(facts);
  // A pod without a node waits for this restore.
  const names = new Set<string | undefined>(nodes.map(({ metadata }) => metadata.name));
  const scheduled = pods.filter(
    (pod) => pod.spec.nodeName && !isPodTerminal(pod) && claimNamesOf(pod).includes(claim.metadata.name),
  );
  const users = scheduled.filter((pod) => names.has(pod.spec.nodeName));
  if (users.length > 0)
    throw refuse(
      `it is in use by ${users.map(({ metadata }) => `the pod ${metadata.name}`).join(' and ')}. Scale its workload to 0 first`,
    );
  if (!volume && facts.provisioner === replicatedDriver)
    throw refuse('it has no volume yet. Start its workload once, scale it to 0, and repeat this');
  if (volume && isReplicated(volume)) {
    if (!own || !isNodeReady(own))
      throw refuse(`its good copy on ${backupNodeOf(volume) ?? 'a node'} is not available. See ./trireme status`);
    if (wantedNode) throw refuse('a replicated volume is restored where its copies are. Leave out --node');
  }
  const node = wantedNode ? nodes.find(({ metadata }) => metadata.name === wantedNode) : (own ?? nodes.find(isUsable));
  if (!node) throw refuse(wantedNode ? `there is no node ${wantedNode}` : 'no node is Ready and schedulable');
  if (!isNodeReady(node)) throw refuse(`the node ${node.metadata.name} is not Ready. Choose another with --node`);
  return { node, next: !volume ? 'provision' : node === own ? 'nothing' : 'move', orphans: scheduled };
}

/** The same volume in the directory of another node, as an object to create. */
export function movedVolume({ metadata, spec }: PersistentVolume, node: Node): PersistentVolume {
  const { name, labels } = metadata;
  // The report is about the disk that the volume leaves.
  const { [volumeReportAnnotation]: _report, ...annotations } = metadata.annotations ?? {};
  return {
    apiVersion: 'v1',
    kind: 'PersistentVolume',
    metadata: { name, labels, annotations },
    spec: { ...spec, ...directoryOn(node, name) },
  };
}

export function keyOf({ metadata }: PersistentVolumeClaim): string {
  return `${metadata.namespace}/${metadata.name}`;
}

function isUsable(node: Node): boolean {
  return (
    isNodeReady(node) &&
    !node.spec?.unschedulable &&
    !node.spec?.taints?.some(({ effect }) => effect !== 'PreferNoSchedule')
  );
}
