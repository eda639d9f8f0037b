import { selectorOf } from '@trireme/api-machinery';
import { fencingAnnotation } from '@trireme/rules/nodes';
import { statefulsets } from '@trireme/schema/resources';
import type { StatefulSet } from '@trireme/schema/types/apps/v1';
import type { Pod, PodTemplateSpec } from '@trireme/schema/types/core/v1';
import { wantsFailover } from '../failover/wants-failover.ts';
import type { OwnerKind } from '../workload/owner-kind.ts';
import { podFromTemplate } from '../workload/pods.ts';
import { claimNameFor } from './claim-names.ts';

export const statefulSetKind: OwnerKind<StatefulSet> = {
  ref: statefulsets,
  selectorOf: ({ spec }) => selectorOf(spec.selector),
};

/** The label of a pod with the name of its ControllerRevision. */
const revisionLabel = 'controller-revision-hash';

export function revisionOf({ metadata }: Pod): string {
  return metadata.labels?.[revisionLabel] ?? '';
}

/** The ordinal in the name of one of the set's pods; undefined for all other names. */
export function ordinalOf(set: StatefulSet, podName: string): number | undefined {
  const ordinal = Number(podName.slice(set.metadata.name.length + 1));
  return podName === podNameOf(set, ordinal) ? ordinal : undefined;
}

export function podNameOf({ metadata }: StatefulSet, ordinal: number): string {
  return `${metadata.name}-${ordinal}`;
}

export function identityLabels(set: StatefulSet, ordinal: number): Readonly<Record<string, string>> {
  return {
    'statefulset.kubernetes.io/pod-name': podNameOf(set, ordinal),
    'apps.kubernetes.io/pod-index': `${ordinal}`,
  };
}

/** The pod with this ordinal, with a stable name and volumes for its own claims. */
export function statefulPod(set: StatefulSet, template: PodTemplateSpec, revision: string, ordinal: number): Pod {
  const { metadata, spec, ...pod } = podFromTemplate(statefulSetKind, set, template);
  const name = podNameOf(set, ordinal);
  const claimed = (set.spec.volumeClaimTemplates ?? []).map((claim) => ({
    name: claim.metadata?.name ?? '',
    persistentVolumeClaim: { claimName: claimNameFor(set, claim, ordinal) },
  }));
  const own = (spec.volumes ?? []).filter((volume) => !claimed.some((each) => each.name === volume.name));
  return {
    ...pod,
    metadata: {
      ...metadata,
      name,
      labels: { ...metadata.labels, ...identityLabels(set, ordinal), [revisionLabel]: revision },
      ...(wantsFailover(set) && { annotations: { ...metadata.annotations, [fencingAnnotation]: 'always' } }),
    },
    spec: { ...spec, hostname: name, subdomain: set.spec.serviceName, volumes: [...claimed, ...own] },
  };
}
