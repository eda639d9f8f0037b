import type { JsonObject } from '@trireme/base';
import { isPodActive, isPodReady } from '@trireme/rules/pods';
import { isUsableOn, nodeOfVolume, nodesWithGoodCopy, replicaHealth, replicasOf } from '@trireme/rules/volumes';
import type { ApiObject, ResourceRef } from '@trireme/schema';
import {
  configmaps,
  persistentvolumeclaims,
  persistentvolumes,
  pods,
  validatingadmissionpolicies,
  validatingadmissionpolicybindings,
} from '@trireme/schema/resources';
import type { PersistentVolume, PersistentVolumeClaim } from '@trireme/schema/types/core/v1';
import { named, refusal } from '../read-claims.ts';
import {
  claimAgain,
  claimGuard,
  newDirectoryVolume,
  oldVolume,
  placeholderClaim,
  placeholderPod,
  withClaimUid,
} from './move-objects.ts';
import { type Move, type MovePart, moveNamespace, recordOf, type Site } from './move-record.ts';
import { changesClass, type MoveFacts, ownerProblem, usersOf } from './plan-move.ts';
import { type Action, fieldManager, type Step, write } from './step.ts';

/** A pod without a readiness probe is ready for a moment also if it then fails on its data. */
const readyForMs = 10_000;
/** The pods are stopped while the last pass is tried again. */
const lastPassPatienceMs = 60_000;

/** The next step of a move. The pods in `facts` must have been read after the volumes. Throws if only a person can go on. */
export function nextStep(move: Move, facts: MoveFacts): Step {
  return { copying, holding, stopping, switching, starting, finishing }[move.phase](move, facts);
}

export const save = (move: Move, change: Partial<Move>): Action =>
  write('update', configmaps, recordOf({ ...move, ...change }));

function copying(move: Move, facts: MoveFacts): Step {
  if (move.parts.some(({ to }) => to.volume === '')) return provision(move, facts);
  const title = `copy to ${move.node} while the pods run`;
  const released = release(move, facts, 'from');
  if (released.length > 0) return { title, actions: released };
  const copies = move.parts.map((part) => copy(part, facts, false));
  const actions = [...removePlaceholders(move), ...guard(move, 'create'), ...copies, save(move, { phase: 'holding' })];
  return { title, actions };
}

function provision(move: Move, facts: MoveFacts): Step {
  const title = 'create the replicated volume';
  const parts = move.parts.map((part) => {
    const { name } = placeholderClaim(move, part).metadata;
    const made = facts.volumes.find(
      ({ spec: { claimRef }, status }) =>
        claimRef?.namespace === moveNamespace && claimRef.name === name && status?.phase === 'Bound',
    );
    return { ...part, to: { ...part.to, volume: made?.metadata.name ?? '' } };
  });
  if (parts.every(({ to }) => to.volume !== '')) return { title, actions: [save(move, { parts })] };
  const actions = [
    write('create', pods, placeholderPod(move, usersOf(parts, facts)[0])),
    ...move.parts.map((part) => write('create', persistentvolumeclaims, placeholderClaim(move, part))),
  ];
  return { title, actions, waitsFor: `the provisioner: kubectl -n ${moveNamespace} describe pvc ${move.name}` };
}

function holding(move: Move, facts: MoveFacts): Step {
  const title = 'stop the pods';
  const users = usersOf(move.parts, facts).filter(({ spec }) => spec.nodeName);
  const problem = users.map(ownerProblem).find(Boolean);
  if (problem) throw refusal(problem);
  if (!move.isAborted) for (const part of move.parts) requireUnchanged(part, facts);
  const holds = move.parts.flatMap((part) => [part.from, part.to].flatMap((site) => hold(move, part, site, facts)));
  // The scheduler goes by the phase of the claim.
  if (holds.length > 0 || move.parts.some((part) => claimOf(part, facts)?.status?.phase === 'Bound'))
    return { title, actions: holds, waitsFor: 'the controllers' };
  const parts = move.parts.map((part) => ({ ...part, hadPods: part.hadPods || usersOf([part], facts).length > 0 }));
  const podUids = users.map(({ metadata }) => metadata.uid);
  return { title, actions: [save(move, { phase: 'stopping', podUids, parts })] };
}

function stopping(move: Move, facts: MoveFacts): Step {
  const left = usersOf(move.parts, facts).filter(({ metadata }) => move.podUids?.includes(metadata.uid));
  if (left[0]) {
    const actions = left.filter(isPodActive).map((pod) => write('delete', pods, pod));
    return { title: 'stop the pods', actions, waitsFor: `the end of the pod ${left[0].metadata.name}` };
  }
  const parts = move.parts.map((part) => withPresentObjects(part, facts));
  const next = save(move, { phase: 'switching', isCopied: true, parts });
  if (move.isAborted) return { title: 'stop the pods', actions: [next] };
  return {
    title: 'compare all files, and copy the rest',
    patienceMs: lastPassPatienceMs,
    actions: [...parts.map((part) => copy(part, facts, true)), next],
  };
}

function switching(move: Move, facts: MoveFacts): Step {
  const changes = move.parts.flatMap((part) => {
    const site = move.isAborted ? part.from : part.to;
    const volume = volumeAt(site, facts);
    return volume ? switchClaim(part, site, volume, facts) : switchVolume(move, part, site, facts);
  });
  const actions = changes.length > 0 ? changes : [save(move, { phase: move.isAborted ? 'finishing' : 'starting' })];
  return { title: `switch to the ${move.isAborted ? 'old' : 'new'} volume`, actions };
}

/** The node of a PersistentVolume cannot change, so it is created again. */
function switchVolume(move: Move, part: MovePart, site: Site, facts: MoveFacts): readonly Action[] {
  const [other, node] = [named(facts.volumes, site.volume), named(facts.nodes, site.node)];
  if (site.isReplicated || !node) throw refusal(`the volume ${site.volume} or its node ${site.node} was deleted`);
  const volume = move.isAborted ? oldVolume(part) : newDirectoryVolume(move, part, node);
  return [
    ...(move.isAborted ? [] : [{ type: 'commit', site } as const]),
    ...hold(move, part, move.isAborted ? part.to : part.from, facts),
    ...(other ? remove(persistentvolumes, other) : []),
    write('create', persistentvolumes, withClaimUid(volume, part, move.name)),
  ];
}

function switchClaim(
  part: MovePart,
  site: Site,
  { metadata, spec }: PersistentVolume,
  facts: MoveFacts,
): readonly Action[] {
  const claim = claimOf(part, facts);
  const create = write('create', persistentvolumeclaims, claimAgain(part, site, spec.storageClassName));
  if (!claim) return [create];
  if (claim.spec.volumeName && !isOfPart(claim, part))
    throw refusal(`another claim ${claim.metadata.name} was created, with a volume of its own. Delete it`);
  if (claim.spec.volumeName !== metadata.name || (claim.metadata.deletionTimestamp && changesClass(part)))
    return [...remove(persistentvolumeclaims, claim), create];
  if (!claim.metadata.managedFields?.some(({ manager }) => manager === fieldManager)) return [];
  // Otherwise the next server-side apply, as by Helm, would conflict with the move.
  const managers = part.claim.metadata.managedFields?.filter(({ manager }) => manager !== fieldManager) ?? [];
  const managedFields = (managers.length > 0 ? managers : [{}]) as JsonObject[];
  return [{ type: 'patch', ref: persistentvolumeclaims, object: claim, metadata: { managedFields } }];
}

function starting(move: Move, facts: MoveFacts): Step {
  const title = 'start the pods, and see them stay ready';
  const actions = release(move, facts, 'to');
  const waitsFor = move.parts.map((part) => obstacleOf(part, facts)).find(Boolean);
  if (actions.length > 0 || waitsFor) return { title, actions, waitsFor };
  const afterMs = move.parts.some(({ hadPods }) => hadPods) ? readyForMs : 0;
  return { title, actions: [save(move, { phase: 'finishing' })], afterMs };
}

function obstacleOf(part: MovePart, facts: MoveFacts): string | undefined {
  const { name, namespace } = part.claim.metadata;
  const volume = volumeAt(part.to, facts);
  if (!volume || claimOf(part, facts)?.status?.phase !== 'Bound') return `the binding of the claim ${name}`;
  const users = usersOf([part], facts).filter(isPodActive);
  const unready = users.find((pod) => !isPodReady(pod))?.metadata.name;
  if (unready) return `the pod ${unready}: trireme why pod/${unready} -n ${namespace}`;
  if (part.hadPods && users.length === 0) return `a new pod with the claim ${name}`;
  return replicaHealth(volume, facts.nodes)?.problem && `two good copies of ${name}`;
}

function finishing(move: Move, facts: MoveFacts): Step {
  const title = `delete the ${move.isAborted ? 'new' : 'old'} data`;
  const [kept, dropped] = move.isAborted ? (['from', 'to'] as const) : (['to', 'from'] as const);
  const released = release(move, facts, kept);
  const bound = move.parts.flatMap((part) => {
    const volume = volumeAt(part[kept], facts);
    if (!volume && move.isCopied) throw refusal(`the volume ${part[kept].volume} was deleted, so the other data stays`);
    return volume && claimOf(part, facts)?.spec.volumeName === volume.metadata.name ? { part, volume } : [];
  });
  // With the policy Delete, a volume that still counts as released would lose its data.
  if (released.length > 0 || bound.some(({ volume }) => volume.status?.phase !== 'Bound'))
    return { title, actions: released, waitsFor: 'the controllers' };
  const actions = [
    ...bound.map(({ part, volume }) => setPolicy(volume, part.volume.spec.persistentVolumeReclaimPolicy)),
    ...(move.isCopied ? move.parts.map((part): Action => ({ type: 'check', site: part[kept] })) : []),
    ...guard(move, 'delete'),
    ...removePlaceholders(move),
    ...move.parts.flatMap((part) => deleteData(move, part, part[dropped], facts)),
    write('delete', configmaps, recordOf(move)),
  ];
  return { title, actions };
}

function deleteData(move: Move, part: MovePart, site: Site, facts: MoveFacts): readonly Action[] {
  const volume = ownVolume(move, part, site, facts);
  const onNode: Action[] = site.volume !== '' && named(facts.nodes, site.node) ? [{ type: 'discard', site }] : [];
  if (volume) return [setPolicy(volume, 'Delete'), ...onNode];
  return move.isCopied && !site.isReplicated && onNode.length > 0 ? [...onNode, { type: 'remove', site }] : onNode;
}

/** Gives each claim the volume of one side, holds the other, and deletes the pods that wait on a node without the volume. */
export function release(move: Move, facts: MoveFacts, side: 'from' | 'to'): readonly Action[] {
  return move.parts.flatMap((part) => {
    const [claim, volume] = [claimOf(part, facts), volumeAt(part[side], facts)];
    const held = hold(move, part, side === 'to' ? part.from : part.to, facts);
    if (!volume || claim?.spec.volumeName !== volume.metadata.name) return held;
    if (volume.spec.claimRef?.uid === move.name)
      return [...held, write('update', persistentvolumes, withClaimUid(volume, part, claim.metadata.uid))];
    const misplaced = usersOf([part], facts).filter(
      (pod) => isPodActive(pod) && !ownerProblem(pod) && !isUsableOn(volume, named(facts.nodes, pod.spec.nodeName)),
    );
    return [...held, ...(move.isCopied ? misplaced : []).map((pod) => write('delete', pods, pod))];
  });
}

function hold(move: Move, part: MovePart, site: Site, facts: MoveFacts): readonly Action[] {
  const volume = ownVolume(move, part, site, facts);
  if (!volume || volume.spec.claimRef?.uid === move.name) return [];
  // Only its claim keeps such a volume.
  if (volume.metadata.deletionTimestamp) throw refusal(`the volume ${site.volume} is being deleted`);
  return [write('update', persistentvolumes, withClaimUid(volume, part, move.name))];
}

function copy(part: MovePart, facts: MoveFacts, isLast: boolean): Action {
  requireUnchanged(part, facts);
  /** The pod of a replicated volume can have failed over. */
  const current = (site: Site): Site => {
    const volume = site.isReplicated ? volumeAt(site, facts) : undefined;
    const good = volume ? nodesWithGoodCopy(volume) : [];
    const isInUse = volume && replicasOf(volume)?.copies.some(({ state }) => state?.isPrimary);
    return good[0] && (isInUse || !good.includes(site.node)) ? { ...site, node: good[0] } : site;
  };
  return { type: 'copy', from: current(part.from), to: current(part.to), isLast };
}

function requireUnchanged(part: MovePart, facts: MoveFacts): void {
  const { uid, deletionTimestamp } = claimOf(part, facts)?.metadata ?? {};
  if (uid !== part.claim.metadata.uid || deletionTimestamp || !volumeAt(part.from, facts))
    throw refusal(`the claim ${part.claim.metadata.name} or its volume was deleted or replaced during the move`);
}

/** Labels and sizes can change during a long copy. */
function withPresentObjects(part: MovePart, facts: MoveFacts): MovePart {
  const claim = claimOf(part, facts);
  const { metadata, spec } = volumeAt(part.from, facts) ?? part.volume;
  const volume = { ...part.volume, metadata, spec: { ...part.volume.spec, capacity: spec.capacity } };
  return { ...part, volume, claim: claim && isOfPart(claim, part) ? claim : part.claim };
}

const claimOf = ({ claim }: MovePart, { claims }: MoveFacts) => named(claims, claim.metadata.name);

const isOfPart = ({ spec }: PersistentVolumeClaim, { from, to }: MovePart): boolean =>
  spec.volumeName === from.volume || spec.volumeName === to.volume;

function volumeAt(site: Site, { volumes }: MoveFacts): PersistentVolume | undefined {
  const volume = named(volumes, site.volume);
  return volume && (site.isReplicated || nodeOfVolume(volume) === site.node) ? volume : undefined;
}

/** Before the switch, a directory's volume on the target is not of this move: a person has restored the claim there. */
function ownVolume({ isCopied }: Move, { from }: MovePart, site: Site, facts: MoveFacts): PersistentVolume | undefined {
  return isCopied || site === from || site.isReplicated ? volumeAt(site, facts) : undefined;
}

function setPolicy(
  volume: PersistentVolume,
  policy: PersistentVolume['spec']['persistentVolumeReclaimPolicy'],
): Action {
  return write('update', persistentvolumes, {
    ...volume,
    spec: { ...volume.spec, persistentVolumeReclaimPolicy: policy },
  });
}

function remove<T extends ApiObject>(ref: ResourceRef<T>, object: T): readonly Action[] {
  return [write('delete', ref, object), { type: 'patch', ref, object, metadata: { finalizers: null } }];
}

function guard(move: Move, type: 'create' | 'delete'): readonly Action[] {
  if (!move.parts.some(changesClass)) return [];
  const [policy, binding] = claimGuard(move);
  return [write(type, validatingadmissionpolicies, policy), write(type, validatingadmissionpolicybindings, binding)];
}

function removePlaceholders(move: Move): readonly Action[] {
  if (!move.parts.some(({ to }) => to.isReplicated)) return [];
  const claims = move.parts.map((part) => write('delete', persistentvolumeclaims, placeholderClaim(move, part)));
  return [write('delete', pods, placeholderPod(move, undefined)), ...claims];
}
