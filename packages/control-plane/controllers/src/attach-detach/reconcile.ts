import { fencingOf, isNodeReady, nodeLeaseNamespace } from '@trireme/rules/nodes';
import { claimNamesOf, isPodTerminal } from '@trireme/rules/pods';
import { attachmentName, attachmentVolumeName } from '@trireme/rules/volumes';
import {
  csidrivers,
  leases,
  nodes,
  persistentvolumeclaims,
  persistentvolumes,
  pods,
  volumeattachments,
} from '@trireme/schema/resources';
import type { Lease } from '@trireme/schema/types/coordination/v1';
import type { PersistentVolume, Pod } from '@trireme/schema/types/core/v1';
import type { VolumeAttachment } from '@trireme/schema/types/storage/v1';
import { createAction, deleteAction, eventAction, inOrder } from '../actions.ts';
import { type Action, type Controller, type Plan, type View, watchOf, watchSelf } from '../controller.ts';
import { podsOnNode } from '../lookups.ts';
import { isOutOfService } from '../pod-gc/reconcile.ts';
import { hasNewVolumes, isInUse, isListed, list, unlist, volumesOf } from './attachments.ts';

/** Names that `attachmentName` makes. Attachments with other names belong to other programs. */
const ownName = /^csi-[0-9a-f]{64}$/;

/** How long a failed node can hold a volume that no pod on it needs. */
const forceDetachMs = 6 * 60_000;

/**
 * Attaches volumes of CSI drivers to the nodes of their pods. A VolumeAttachment asks the driver to attach a volume, and its
 * deletion to detach it. A node mounts only volumes that its status lists as attached, and reports the volumes that it uses;
 * these stay attached, unless the node has failed.
 *
 * Keys are the names of persistent volumes.
 */
export function createAttachDetachController(): Controller {
  /** When a VolumeAttachment became superfluous, by its uid. Only delays depend on it. */
  const superfluousSince = new Map<string, number>();
  /** By volume: the pods that have the event about its attachment to another node. */
  const warned = new Map<string, ReadonlySet<string>>();

  return {
    name: 'attachdetach',
    reads: [persistentvolumes, persistentvolumeclaims, pods, nodes, volumeattachments, csidrivers, leases],
    watches: [
      watchSelf(persistentvolumes),
      watchOf(volumeattachments, ({ spec }) =>
        spec.source.persistentVolumeName ? [spec.source.persistentVolumeName] : [],
      ),
      watchOf(persistentvolumeclaims, ({ spec }, _, old) =>
        spec.volumeName && spec.volumeName !== old?.spec.volumeName ? [spec.volumeName] : [],
      ),
      watchOf(pods, (pod, view, old) => (old && isNeeding(old) === isNeeding(pod) ? [] : volumesOf(pod, view))),
      watchOf(nodes, (node, view, old) => {
        if (!hasNewVolumes(node, old)) return [];
        const attached = view.list(volumeattachments).filter(({ spec }) => spec.nodeName === node.metadata.name);
        // The view can show a pod before its node.
        const needed = old ? [] : podsOnNode(view, node.metadata.name);
        return [
          ...attached.flatMap(({ spec }) => spec.source.persistentVolumeName ?? []),
          ...needed.flatMap((pod) => volumesOf(pod, view)),
        ];
      }),
      watchOf(leases, revokedVolumes),
      watchOf(csidrivers, ({ metadata }, view) =>
        view
          .list(persistentvolumes)
          .flatMap((volume) => (volume.spec.csi?.driver === metadata.name ? volume.metadata.name : [])),
      ),
    ],
    reconcile(name, view, nowMs) {
      const volume = view.get(persistentvolumes, name);
      const attachments = view
        .list(volumeattachments)
        .filter(({ metadata, spec }) => spec.source.persistentVolumeName === name && ownName.test(metadata.name));
      const users = volume ? usersOf(volume, view) : [];
      const wanted = new Set(users.map(({ spec }) => spec.nodeName ?? ''));
      const plans = attachments.map((attachment) => {
        const { uid = '', deletionTimestamp } = attachment.metadata;
        if (deletionTimestamp || wanted.has(attachment.spec.nodeName)) {
          superfluousSince.delete(uid);
          return { actions: volume && !deletionTimestamp ? follow(attachment, volume, users, view) : [] };
        }
        const sinceMs = superfluousSince.get(uid) ?? nowMs;
        superfluousSince.set(uid, sinceMs);
        return detach(attachment, view, sinceMs + forceDetachMs - nowMs);
      });
      const delays = plans.flatMap(({ requeueAfterMs }) => requeueAfterMs ?? []);
      const changes = plans.flatMap(({ actions }) => actions);
      const isLeaving =
        attachments.some(({ metadata }) => metadata.deletionTimestamp) || changes.some(({ type }) => type === 'delete');
      const { created, blocked } = volume ? attach(volume, users, attachments) : { created: [], blocked: [] };
      const known = warned.get(name);
      const unknown = isLeaving ? [] : blocked.filter(({ metadata }) => !known?.has(metadata.uid ?? ''));
      if (blocked.length === 0) warned.delete(name);
      else if (!isLeaving) warned.set(name, new Set(blocked.map(({ metadata }) => metadata.uid ?? '')));
      return {
        actions: [...changes, ...created, ...unknown.map((pod) => multiAttachError(name, pod, users))],
        ...(delays.length > 0 && { requeueAfterMs: Math.min(...delays) }),
      };
    },
  };
}

/** The node whose volumes the pod needs. */
function isNeeding(pod: Pod): string | undefined {
  const isRunning = pod.status?.containerStatuses?.some(({ state }) => state?.running) ?? false;
  const isOver = isPodTerminal(pod) || (pod.metadata.deletionTimestamp !== undefined && !isRunning);
  return isOver ? undefined : pod.spec.nodeName;
}

/** The volumes of pods that have failed over from the node of this Lease. */
function revokedVolumes(lease: Lease | undefined): readonly string[] {
  return fencingOf(lease)?.revoked.flatMap(({ volumes }) => volumes) ?? [];
}

/** The pods that need the volume attached to their node. */
function usersOf({ metadata, spec }: PersistentVolume, view: View): readonly Pod[] {
  const { csi, claimRef } = spec;
  if (!csi || !claimRef) return [];
  if (view.get(csidrivers, csi.driver)?.spec.attachRequired === false) return [];
  const claim = view.get(persistentvolumeclaims, claimRef.name ?? '', claimRef.namespace);
  if (claim?.metadata.uid !== claimRef.uid || claim?.spec.volumeName !== metadata.name) return [];
  return view
    .list(pods, claimRef.namespace)
    .filter((pod) => isNeeding(pod) && claimNamesOf(pod).includes(claim.metadata.name))
    .filter(({ spec: { nodeName = '' } }) => view.get(nodes, nodeName));
}

/** Tells the node and its pods what became of the attachment. */
function follow(
  { metadata, spec, status }: VolumeAttachment,
  volume: PersistentVolume,
  users: readonly Pod[],
  view: View,
): readonly Action[] {
  const node = view.get(nodes, spec.nodeName);
  const { csi } = volume.spec;
  if (!node || !csi) return [];
  const own = users.filter((pod) => pod.spec.nodeName === spec.nodeName);
  const about = `for volume "${volume.metadata.name}" `;
  if (status?.attached) {
    if (isListed(node, metadata.name)) return [];
    const message = `AttachVolume.Attach succeeded ${about}`;
    return inOrder([
      list(node, attachmentVolumeName(csi.volumeHandle, csi.driver)),
      ...own.map((pod) => eventAction(pod, 'Normal', 'SuccessfulAttachVolume', message)),
    ]);
  }
  const problem = status?.attachError?.message;
  if (!problem) return [];
  return own.map((pod) =>
    eventAction(pod, 'Warning', 'FailedAttachVolume', `AttachVolume.Attach failed ${about}: ${problem}`),
  );
}

/** `forceAfterMs`: when a failed node must give the volume back. */
function detach(attachment: VolumeAttachment, view: View, forceAfterMs: number): Plan {
  const { name } = attachment.metadata;
  const node = view.get(nodes, attachment.spec.nodeName);
  const isFree = node && !isInUse(node, name);
  const isOut = node && isOutOfService(node);
  const hasFailed = !node || !isNodeReady(node);
  const lease = view.get(leases, attachment.spec.nodeName, nodeLeaseNamespace);
  const isDue = forceAfterMs <= 0 || revokedVolumes(lease).includes(attachment.spec.source.persistentVolumeName ?? '');
  if (!isFree && !isOut && !(hasFailed && isDue)) {
    return { actions: [], ...(hasFailed && { requeueAfterMs: forceAfterMs }) };
  }
  const forbid = node && isListed(node, name) ? [unlist(node, name)] : [];
  return { actions: inOrder([...forbid, deleteAction(volumeattachments, attachment)]) };
}

/** Creates the missing attachments. A volume for one node blocks pods of other nodes until it has left its node. */
function attach(
  { metadata, spec }: PersistentVolume,
  users: readonly Pod[],
  attachments: readonly VolumeAttachment[],
): { readonly created: readonly Action[]; readonly blocked: readonly Pod[] } {
  const { csi, accessModes = [] } = spec;
  if (!csi) return { created: [], blocked: [] };
  const isShared = accessModes.length === 0 || accessModes.some((mode) => mode.endsWith('Many'));
  const taken = new Set(attachments.map((attachment) => attachment.spec.nodeName));
  const created: Action[] = [];
  const blocked: Pod[] = [];
  for (const pod of users) {
    const { nodeName = '' } = pod.spec;
    if (taken.has(nodeName)) continue;
    if (!isShared && taken.size > 0) {
      blocked.push(pod);
      continue;
    }
    taken.add(nodeName);
    const attachment: VolumeAttachment = {
      apiVersion: 'storage.k8s.io/v1',
      kind: 'VolumeAttachment',
      metadata: { name: attachmentName(csi.volumeHandle, csi.driver, nodeName) },
      spec: { attacher: csi.driver, nodeName, source: { persistentVolumeName: metadata.name } },
    };
    created.push(createAction(volumeattachments, attachment, { ignoreExists: true }));
  }
  return { created, blocked };
}

/** All users of a claim are in its namespace, so the message may name them. */
function multiAttachError(volume: string, pod: Pod, users: readonly Pod[]): Action {
  const others = users.filter(({ spec }) => spec.nodeName !== pod.spec.nodeName).map((other) => other.metadata.name);
  const why =
    others.length > 0
      ? `Volume is already used by pod(s) ${others.join(', ')}`
      : "Volume is already exclusively attached to one node and can't be attached to another";
  return eventAction(pod, 'Warning', 'FailedAttachVolume', `Multi-Attach error for volume "${volume}" ${why}`);
}
