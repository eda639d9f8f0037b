import { withAnnotations } from '@trireme/api-machinery';
import { adoptionAnnotation } from '@trireme/rules/nodes';
import { bindingAnnotations, formerPathAnnotation, localPathProvisioner, nodeOfVolume } from '@trireme/rules/volumes';
import { type ApiObject, isKind } from '@trireme/schema';
import { nodes, persistentvolumeclaims, persistentvolumes, services, storageclasses } from '@trireme/schema/resources';
import type { Node, PersistentVolume } from '@trireme/schema/types/core/v1';

export const rancherProvisioner = 'rancher.io/local-path';

/** On a volume: its reclaim policy from `--finalize` on. Until then the policy is Retain, because the old cluster may need the data. */
export const laterPolicyAnnotation = 'trireme.dev/reclaim-policy-after-adoption';

/** The form in which an object moves in. */
export function convertObject(object: ApiObject, allNodes: readonly Node[]): ApiObject {
  if (isKind(object, nodes)) return withAnnotations(withoutOldFinalizers(object), { [adoptionAnnotation]: 'waiting' });
  if (isKind(object, services)) return withoutOldFinalizers(object);
  if (isKind(object, persistentvolumes)) return retained(asBuiltIn(object, allNodes) ?? object);
  if (isKind(object, storageclasses) && object.provisioner === rancherProvisioner) {
    const converted = { ...object, provisioner: localPathProvisioner };
    return converted;
  }
  if (!isKind(object, persistentvolumeclaims)) return object;
  const named = Object.entries(object.metadata.annotations ?? {}).filter(([, value]) => value === rancherProvisioner);
  return withAnnotations(object, Object.fromEntries(named.map(([key]) => [key, localPathProvisioner])));
}

/** Only controllers inside k3s remove these. */
function withoutOldFinalizers<T extends ApiObject>(object: T): T {
  const finalizers = object.metadata.finalizers?.filter(
    (each) => !/^(wrangler\.cattle\.io\/(node|managed-etcd)|svccontroller\.k3s\.cattle\.io\/)/.test(each),
  );
  return finalizers ? { ...object, metadata: { ...object.metadata, finalizers } } : object;
}

/** Undefined unless the volume is a directory of Rancher's provisioner on one node. */
export function asBuiltIn(volume: PersistentVolume, allNodes: readonly Node[]): PersistentVolume | undefined {
  const { name, annotations } = volume.metadata;
  const { hostPath, local = hostPath, ...spec } = volume.spec;
  if (annotations?.[bindingAnnotations.provisionedBy] !== rancherProvisioner || !local) return undefined;
  const converted = withAnnotations(
    // The node finds the directory by the last part of this path, wherever its data is.
    { ...volume, spec: { ...spec, local: { path: `/adopted/${name}` } } },
    { [bindingAnnotations.provisionedBy]: localPathProvisioner, [formerPathAnnotation]: local.path },
  );
  return allNodes.some(({ metadata }) => metadata.name === nodeOfVolume(converted)) ? converted : undefined;
}

function retained(volume: PersistentVolume): PersistentVolume {
  const policy = volume.spec.persistentVolumeReclaimPolicy;
  if (policy === 'Retain') return volume;
  const spec = { ...volume.spec, persistentVolumeReclaimPolicy: 'Retain' } as const;
  return withAnnotations({ ...volume, spec }, { [laterPolicyAnnotation]: policy });
}
