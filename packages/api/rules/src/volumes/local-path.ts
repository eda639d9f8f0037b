import type { Node, PersistentVolume } from '@trireme/schema/types/core/v1';
import { bindingAnnotations } from './reserve-volume.ts';

/** The built-in provisioner. Its volumes are directories on the node that the scheduler selected. */
export const localPathProvisioner = 'trireme.dev/local-path';

/** On a node: the directory for the directories of the built-in provisioner. The kubelet sets it. */
export const volumesDirectoryAnnotation = 'trireme.dev/volumes-directory';

/** On a volume of the built-in provisioner: with "true", its node limits the directory to the volume's size where it can. */
export const enforceSizeAnnotation = 'trireme.dev/enforce-size';

/** On a volume of the built-in provisioner that came from another cluster: the directory that it had there. */
export const formerPathAnnotation = 'trireme.dev/adopted-from';

/** The condition of a claim in which the kubelet reports whether the directory has that limit. */
export const sizeEnforcedCondition = 'SizeEnforced';

/**
 * On a new claim: the node fills its volume from a copy of a former claim of the same name, before a pod starts. The value is the
 * full id of the copy, or the name of the former volume for its last whole copy. A replicated volume gets it as an attribute.
 */
export const restoreFromAnnotation = 'trireme.dev/restore-from';

/**
 * The name of the node with a volume of the built-in provisioner; undefined for other volumes. The affinity names the label with
 * the host name, but a node can set its labels, so this name is compared with the node's own.
 */
export function nodeOfVolume({ metadata, spec }: PersistentVolume): string | undefined {
  if (metadata.annotations?.[bindingAnnotations.provisionedBy] !== localPathProvisioner) return undefined;
  const expressions = spec.nodeAffinity?.required?.nodeSelectorTerms[0]?.matchExpressions;
  return expressions?.find(({ key, operator }) => key === 'kubernetes.io/hostname' && operator === 'In')?.values?.[0];
}

/** The fields that put a volume of the built-in provisioner on another node. */
export function directoryOn(
  { metadata }: Node,
  volumeName: string,
): Pick<PersistentVolume['spec'], 'local' | 'nodeAffinity'> {
  const matchExpressions = [{ key: 'kubernetes.io/hostname', operator: 'In', values: [metadata.name] }] as const;
  return {
    local: { path: `${metadata.annotations?.[volumesDirectoryAnnotation]}/${volumeName}` },
    nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions }] } },
  };
}
