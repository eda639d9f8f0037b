/** Annotations of claims and volumes that binders, provisioners and schedulers exchange. Names and meaning are upstream's. */
export const bindingAnnotations = {
  /** On a claim: it was bound once. If its volume is missing now, the claim is lost. */
  bindCompleted: 'pv.kubernetes.io/bind-completed',
  /** On a claim or volume: a controller chose the other side of the binding, so a controller may also undo it. */
  boundByController: 'pv.kubernetes.io/bound-by-controller',
  /** On a claim: the node for which a provisioner creates the volume. Set by the scheduler. */
  selectedNode: 'volume.kubernetes.io/selected-node',
  /** On a claim: the provisioner that must create the volume. */
  storageProvisioner: 'volume.kubernetes.io/storage-provisioner',
  betaStorageProvisioner: 'volume.beta.kubernetes.io/storage-provisioner',
  /** On a volume: the provisioner that created it, and that deletes its data. */
  provisionedBy: 'pv.kubernetes.io/provisioned-by',
} as const;
