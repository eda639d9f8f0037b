import { semanticEqual } from '@trireme/api-machinery';
import { isNodeReady } from '@trireme/rules/nodes';
import { claimNamesOf } from '@trireme/rules/pods';
import { attachmentName } from '@trireme/rules/volumes';
import { nodes, persistentvolumeclaims } from '@trireme/schema/resources';
import type { AttachedVolume, Node, Pod } from '@trireme/schema/types/core/v1';
import { unchangedTargetOf } from '../actions.ts';
import type { Action, View } from '../controller.ts';

/** True if the node reports that it uses the volume of this VolumeAttachment. */
export function isInUse({ metadata, status }: Node, attachment: string): boolean {
  return (status?.volumesInUse ?? []).some((volume) => nameFor(volume, metadata.name) === attachment);
}

/** True if the node may mount the volume. */
export function isListed({ metadata, status }: Node, attachment: string): boolean {
  return (status?.volumesAttached ?? []).some(({ name }) => nameFor(name, metadata.name) === attachment);
}

/** Allows the node to mount the volume. */
export function list(node: Node, volume: string): Action {
  return setAttached(node, [...(node.status?.volumesAttached ?? []), { name: volume, devicePath: '' }]);
}

/**
 * Forbids the node to mount the volume. Fails if the node object has changed, because the node may have begun to use the
 * volume.
 */
export function unlist(node: Node, attachment: string): Action {
  const others = (node.status?.volumesAttached ?? []).filter(
    ({ name }) => nameFor(name, node.metadata.name) !== attachment,
  );
  return setAttached(node, others);
}

function setAttached(node: Node, volumesAttached: readonly AttachedVolume[]): Action {
  const patch = { status: { volumesAttached: volumesAttached.map(({ name, devicePath }) => ({ name, devicePath })) } };
  return { type: 'patch', ref: nodes, target: unchangedTargetOf(node), subresource: 'status', patch };
}

/** The VolumeAttachment for a volume in the status of a node: 'kubernetes.io/csi/DRIVER^HANDLE'. */
function nameFor(volume: string, nodeName: string): string | undefined {
  const [, driver, handle] = /^kubernetes\.io\/csi\/([^^]*)\^(.*)$/s.exec(volume) ?? [];
  return driver === undefined || handle === undefined ? undefined : attachmentName(handle, driver, nodeName);
}

/** True if a change of a node can allow or demand to detach a volume. */
export function hasNewVolumes(node: Node, old: Node | undefined): boolean {
  const relevant = ({ spec, status }: Node) => [
    status?.volumesInUse,
    status?.volumesAttached,
    spec?.taints,
    isNodeReady({ status }),
  ];
  return !old || !semanticEqual(relevant(node), relevant(old));
}

/** The names of the persistent volumes of a pod. */
export function volumesOf(pod: Pod, view: View): readonly string[] {
  return claimNamesOf(pod).flatMap(
    (name) => view.get(persistentvolumeclaims, name, pod.metadata.namespace)?.spec.volumeName ?? [],
  );
}
