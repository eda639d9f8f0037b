import { semanticEqual, statusErrors } from '@trireme/api-machinery';
import { type DeclaredFeature, isSidecar, lacksFeatures } from '@trireme/rules/pods';
import { nodes, pods } from '@trireme/schema/resources';
import type { Node, Pod } from '@trireme/schema/types/core/v1';
import type { ObjectStore } from '../../store/object-store.ts';
import type { AdmissionPlugin } from '../admission.ts';

/** Refuses a resize that the kubelet of the pod would not carry out. */
export function nodeDeclaredFeatureValidator(store: ObjectStore): AdmissionPlugin {
  return {
    name: 'NodeDeclaredFeatureValidator',
    handles: ({ kind, subresource }) =>
      subresource === 'resize' && kind.ref.resource === 'pods' && kind.ref.group === '',
    async validate({ object, old, name }) {
      const { nodeName } = (object as Pod).spec;
      const node = nodeName ? (store.cached(nodes, undefined, nodeName)?.object as Node | undefined) : undefined;
      const missing = node ? lacksFeatures(node, featuresOfResize(object as Pod, old as Pod)) : [];
      if (missing.length === 0) return;
      const why = `pod update requires features ${missing.join(', ')} which are not available on node "${nodeName}"`;
      throw statusErrors.forbidden(pods, name, why);
    },
  };
}

function featuresOfResize({ spec }: Pod, { spec: old }: Pod): readonly DeclaredFeature[] {
  const resizesInit = spec.initContainers?.some(
    (container, i) => !isSidecar(container) && !semanticEqual(container.resources, old.initContainers?.[i]?.resources),
  );
  return [
    ...(semanticEqual(spec.resources, old.resources) ? [] : (['InPlacePodLevelResourcesVerticalScaling'] as const)),
    ...(resizesInit ? (['InPlacePodVerticalScalingInitContainers'] as const) : []),
  ];
}
