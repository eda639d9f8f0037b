import { controllerOf, nodeMatchesPod, parseQuantity, quantityValue, untoleratedTaint } from '@trireme/api-machinery';
import { getOwn } from '@trireme/base';
import { isNodeReady } from '@trireme/rules/nodes';
import { claimNamesOf, isPodTerminal } from '@trireme/rules/pods';
import {
  formerPathAnnotation,
  hexHash,
  isReplicated,
  isUsableOn,
  localPathProvisioner,
  movePrefix,
  nodeOfVolume,
  nodesWithGoodCopy,
  placementProblem,
  placeReplica,
  replicaRefusal,
  replicaSizeBytes,
  replicatedDriver,
  volumeReportOf,
} from '@trireme/rules/volumes';
import type { ReplicaSet, StatefulSet } from '@trireme/schema/types/apps/v1';
import type { Node, Pod, ResourceQuota } from '@trireme/schema/types/core/v1';
import type { StorageClass } from '@trireme/schema/types/storage/v1';
import { boundClaim, type ClaimFacts, named, refusal } from '../read-claims.ts';
import type { Move, MovePart } from './move-record.ts';

export interface MoveRequest {
  readonly namespace: string;
  readonly names: readonly string[];
  /** Default: the node that has the data. */
  readonly node?: string | undefined;
  readonly className?: string | undefined;
  /** The copy that a replicated volume gives up. */
  readonly from?: string | undefined;
}

/** Of the namespace of the claims. */
export interface MoveFacts extends ClaimFacts {
  readonly pods: readonly Pod[];
}

export interface StartFacts extends MoveFacts {
  readonly classes: readonly StorageClass[];
  readonly quotas: readonly ResourceQuota[];
  readonly workloads: readonly (ReplicaSet | StatefulSet)[];
}

/** The move of those claims whose files must be copied; undefined if there are none. Throws with the remedy if it cannot work. */
export function planMove(request: MoveRequest, facts: StartFacts, driver: string): Move | undefined {
  const { namespace, className } = request;
  const { provisioner } = named(facts.classes, className) ?? {};
  if (className !== undefined && provisioner !== localPathProvisioner && provisioner !== replicatedDriver)
    throw refusal(`${className} is no class of the built-in provisioners. Give standard or replicated`);
  const sources = request.names.toSorted().map((name) => sourceOf(facts, name));
  const nodeName = request.node ?? sources[0]?.from.node ?? '';
  const parts = sources.flatMap((source): MovePart[] => {
    const { volume, from } = source;
    if (className === undefined || className === volume.spec.storageClassName)
      return from.isReplicated || from.node === nodeName ? [] : [{ ...source, to: { ...from, node: nodeName } }];
    const name = provisioner === replicatedDriver ? '' : `pvc-${hexHash(driver + from.volume).slice(0, 32)}`;
    return [{ ...source, to: { node: nodeName, volume: name, isReplicated: name === '' } }];
  });
  if (!parts[0]) return undefined;
  const name = movePrefix + hexHash(`${namespace}/${parts[0].claim.metadata.name}`).slice(0, 12);
  const move: Move = { name, driver, namespace, node: nodeName, className, parts, phase: 'copying' };
  const node = named(facts.nodes, nodeName);
  if (!node) throw refusal(`there is no node ${nodeName}`);
  const problem = [
    isNodeReady(node) ? undefined : `the node ${nodeName} is not ready`,
    node.spec?.unschedulable ? `the node ${nodeName} is cordoned. Uncordon it, or name another with --to` : undefined,
    ...parts.map((part) => claimProblem(part, facts)),
    ...usersOf(parts, facts).map((pod) => ownerProblem(pod) ?? podProblem(pod, node, request, facts)),
    provisioner === replicatedDriver ? replicationProblem(parts, node, facts) : undefined,
    ...facts.quotas.map((quota) => quotaProblem(quota, move)),
  ].find((each) => each !== undefined);
  if (problem !== undefined) throw refusal(problem);
  return move;
}

export function usersOf(parts: readonly MovePart[], { pods }: MoveFacts): readonly Pod[] {
  const names = parts.map(({ claim }) => claim.metadata.name);
  return pods.filter((pod) => !isPodTerminal(pod) && claimNamesOf(pod).some((name) => names.includes(name)));
}

export const changesClass = ({ from, to }: MovePart): boolean => from.volume !== to.volume;

/** Why a move must not delete the pod. */
export function ownerProblem(pod: Pod): string | undefined {
  const { name, deletionTimestamp } = pod.metadata;
  const kind = controllerOf(pod)?.kind;
  if (deletionTimestamp || !pod.spec.nodeName) return undefined;
  if (kind === 'Job') return `the pod ${name} of a Job uses the data. Wait until it has ended`;
  return kind ? undefined : `no controller would create the pod ${name} again. Delete it, and create it after the move`;
}

function sourceOf(facts: ClaimFacts, name: string): Omit<MovePart, 'to'> {
  const { claim, volume } = boundClaim(facts, name);
  const node = nodeOfVolume(volume) ?? nodesWithGoodCopy(volume)[0];
  if (node === undefined) throw refusal(`${name} is not of the built-in classes standard and replicated`);
  if (volume.metadata.annotations?.[formerPathAnnotation])
    throw refusal(`the old cluster may need ${name} on ${node} again. First run ./trireme adopt --finalize`);
  return { claim, volume, from: { node, volume: volume.metadata.name, isReplicated: isReplicated(volume) } };
}

function claimProblem({ claim, volume, from, to }: MovePart, { nodes }: ClaimFacts): string | undefined {
  const { name, deletionTimestamp } = claim.metadata;
  const [node, report] = [named(nodes, from.node), volumeReportOf(volume)];
  if (deletionTimestamp || volume.metadata.deletionTimestamp) return `${name} or its volume is being deleted`;
  if (controllerOf(claim)?.kind === 'Pod') return `${name} is ephemeral, and ends with its pod`;
  if (volume.spec.volumeMode === 'Block') return `${name} is a raw device, and cannot change its class`;
  if (!node || !isNodeReady(node))
    return `the node ${from.node} with the data of ${name} is not ready. If it is lost, see ./trireme backup restore-claim --help`;
  if (to.isReplicated && claim.spec.accessModes?.some((mode) => mode.endsWith('Many')))
    return `${name} asks for access from many nodes, which a replicated volume does not give`;
  return report && `${report.message} ${report.remedy}`;
}

function podProblem(pod: Pod, node: Node, { namespace, names }: MoveRequest, facts: StartFacts): string | undefined {
  const cannot = `the pod ${pod.metadata.name} cannot run on ${node.metadata.name}`;
  const owner = facts.workloads.find(({ metadata }) => metadata.uid === controllerOf(pod)?.uid);
  const pinned = owner?.spec.template?.spec?.nodeName;
  if (pinned && pinned !== node.metadata.name) return `${cannot}. Remove nodeName from its template`;
  if (!nodeMatchesPod(pod, node)) return `${cannot}. Change its nodeSelector or node affinity`;
  const taint = pinned ? undefined : untoleratedTaint(pod, node.spec?.taints, ['NoSchedule', 'NoExecute']);
  if (taint) return `${cannot}: it does not tolerate the taint ${taint.key}`;
  const left = (pod.spec.volumes ?? []).flatMap(({ persistentVolumeClaim: { claimName = '' } = {} }) => {
    const volume = named(facts.volumes, named(facts.claims, claimName)?.spec.volumeName);
    return volume && !names.includes(claimName) && !isUsableOn(volume, node) ? `${namespace}/${claimName}` : [];
  });
  return left.length > 0 ? `${cannot} without its other claims. Add them to the command: ${left.join(' ')}` : undefined;
}

function replicationProblem(parts: readonly MovePart[], node: Node, { nodes }: ClaimFacts): string | undefined {
  const sizeBytes = parts.reduce((sum, { claim }) => sum + replicaSizeBytes(claim.spec.resources?.requests), 0);
  const problem = replicaRefusal(node, sizeBytes);
  if (problem !== undefined) return `the node ${node.metadata.name} cannot hold a copy: ${problem}`;
  const spec = { capacity: { storage: `${sizeBytes}` } };
  const all = { apiVersion: 'v1', kind: 'PersistentVolume', metadata: { name: '' }, spec } as const;
  const placement = placeReplica(all, node.metadata.name, { nodes, volumes: [], pods: [] });
  return placement.candidates.length > 0 ? undefined : placementProblem(placement);
}

/** A quota that refuses the new claim would show only after the old one is deleted. */
function quotaProblem({ metadata, spec, status }: ResourceQuota, { parts, className }: Move): string | undefined {
  const amount = (text = '0'): number => quantityValue(parseQuantity(text));
  const sizes = parts.filter(changesClass).map(({ claim }) => amount(claim.spec.resources?.requests?.storage));
  const added = {
    persistentvolumeclaims: 0,
    'count/persistentvolumeclaims': 0,
    'requests.storage': 0,
    [`${className}.storageclass.storage.k8s.io/persistentvolumeclaims`]: sizes.length,
    [`${className}.storageclass.storage.k8s.io/requests.storage`]: sizes.reduce((a, b) => a + b, 0),
  };
  const exceeded = Object.entries(added).find(([key, more]) => {
    const hard = getOwn(spec?.hard ?? {}, key);
    return sizes.length > 0 && hard !== undefined && amount(getOwn(status?.used ?? {}, key)) + more > amount(hard);
  });
  return exceeded && `the ResourceQuota ${metadata.name} has no room for the new claim. Raise its ${exceeded[0]}`;
}
