/** The built-in provisioner. Its volumes are directories on the node that the scheduler selected. */
export const localPathProvisioner = 'trireme.dev/local-path';

/** On a node: the directory for the directories of the built-in provisioner. The kubelet sets it. */
export const volumesDirectoryAnnotation = 'trireme.dev/volumes-directory';

/** On a volume of the built-in provisioner: with "true", its node limits the directory to the volume's size where it can. */
export const enforceSizeAnnotation = 'trireme.dev/enforce-size';

/** The condition of a claim in which the kubelet reports whether the directory has that limit. */
export const sizeEnforcedCondition = 'SizeEnforced';
