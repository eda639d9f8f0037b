import { getOwn } from '@trireme/base';
import { apiVersionOf, builtinResources, type ServedResource } from '@trireme/schema';
import type { Kind } from '../kind.ts';
import { podGroupKind } from '../scheduling/pod-group/kind.ts';
import { workloadKind } from '../scheduling/workload/kind.ts';
import { inVersion, type VersionConversion } from './in-version.ts';
import { resourceV1beta1 } from './resource-v1beta1.ts';
import { schedulingV1beta1 } from './scheduling-v1beta1.ts';

/** The releases in which Kubernetes deprecated the versions, and in which it removes them. */
const deprecations: Readonly<Record<string, readonly [deprecated: string, removed: string]>> = {
  'admissionregistration.k8s.io/v1alpha1': ['1.35', '1.38'],
  'admissionregistration.k8s.io/v1beta1': ['1.37', '1.40'],
  'certificates.k8s.io/v1alpha1': ['1.34', '1.37'],
  'certificates.k8s.io/v1beta1': ['1.37', '1.40'],
  'networking.k8s.io/v1beta1': ['1.34', '1.37'],
  'resource.k8s.io/v1beta1': ['1.35', '1.38'],
  'resource.k8s.io/v1beta2': ['1.36', '1.39'],
  'storage.k8s.io/v1beta1': ['1.34', '1.37'],
  'storagemigration.k8s.io/v1beta1': ['1.37', '1.40'],
};

const conversions: Readonly<Record<string, VersionConversion>> = {
  'resource.k8s.io/v1beta1': resourceV1beta1,
  'scheduling.k8s.io/v1alpha3': schedulingV1beta1,
  'scheduling.k8s.io/v1beta1': schedulingV1beta1,
};

/** Kinds without a stable version. */
const unstableOnly: readonly Kind[] = [podGroupKind, workloadKind];

/** The alpha and beta versions of the kinds, and kinds that have no other versions. A server serves them only if its configuration asks for them. */
export function unstableKinds(kinds: readonly Kind[]): readonly Kind[] {
  const versions = builtinResources().flatMap((served) => {
    if (/^v\d+$/.test(served.version)) return [];
    const stable = [...kinds, ...unstableOnly].find(
      ({ ref }) => ref.group === served.group && ref.resource === served.resource,
    );
    return stable && stable.ref.version !== served.version && served.typeId
      ? [unstableKind(stable, served, served.typeId)]
      : [];
  });
  return [...versions, ...unstableOnly];
}

function unstableKind(stable: Kind, { version }: ServedResource, typeId: string): Kind {
  const ref = { ...stable.ref, version };
  const apiVersion = apiVersionOf(ref);
  const [deprecated, removed] = getOwn(deprecations, apiVersion) ?? [];
  // Upstream names the replacement only for this one.
  const replacement = ref.kind === 'VolumeAttributesClass' ? `; use ${apiVersionOf(stable.ref)} ${ref.kind}` : '';
  const deprecation =
    deprecated &&
    `${apiVersion} ${ref.kind} is deprecated in v${deprecated}+, unavailable in v${removed}+${replacement}`;
  return inVersion(stable, { ref, typeId, deprecation, removedRelease: removed }, getOwn(conversions, apiVersion));
}
