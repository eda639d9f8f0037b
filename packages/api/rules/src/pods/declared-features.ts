import type { Node } from '@trireme/schema/types/core/v1';

/** The features of our kubelet that Kubernetes lets nodes declare, sorted. */
export const declaredFeatures = [
  'InPlacePodLevelResourcesVerticalScaling',
  'InPlacePodVerticalScalingInitContainers',
  'RestartAllContainersOnContainerExits',
] as const;

export type DeclaredFeature = (typeof declaredFeatures)[number];

/** Those of the features that the node lacks. Nodes of Trireme 0.2 and older declare nothing, and have all of them. */
export function lacksFeatures({ status }: Node, wanted: readonly DeclaredFeature[]): readonly DeclaredFeature[] {
  const declared = status?.declaredFeatures;
  return declared ? wanted.filter((name) => !declared.includes(name)) : [];
}
