import {
  dnsLabelErrors,
  dnsSubdomainErrors,
  type FieldError,
  type FieldPath,
  fieldErrors,
  fieldPath,
  semanticEqual,
} from '@trireme/api-machinery';
import { rememberShared } from '@trireme/base';
import { isMirrorPod, isPodTerminal, qosClassOf } from '@trireme/rules/pods';
import { pods } from '@trireme/schema/resources';
import type { Pod, PodCondition, PodSpec } from '@trireme/schema/types/core/v1';
import type { DeleteOptions } from '@trireme/schema/types/meta/v1';
import { defineKind } from '../../define-kind.ts';
import type { Findings } from '../../field-rules.ts';
import { over } from '../../fill.ts';
import type { GracefulDeletion } from '../../kind.ts';
import { validateProfilesAgree, withAnnotatedAppArmor } from '../../pod-template/profile-annotations.ts';
import { validatePodAnnotations } from '../../pod-template/validate-pod-annotations.ts';
import { validatePodSpec } from '../../pod-template/validate-pod-spec.ts';
import { hostnameWarning, podSpecWarnings } from '../../pod-template/warnings/pod-spec-warnings.ts';
import { ratcheted } from '../../write-errors.ts';
import { podColumns } from './columns.ts';
import { defaultPod } from './defaults.ts';
import { mergeLabelKeys } from './merge-label-keys.ts';
import { defaultPodLevelResources, keepPodLevelResources } from './pod-level-resources.ts';
import { prepareResize, validateResize } from './resize.ts';
import { validatePodStatusUpdate } from './validate-status.ts';
import { notForStaticPods, validateAnnotationsKept, validatePodUpdate } from './validate-update.ts';

/** The condition of a new pod with scheduling gates, which schedulers ignore until the gates are removed. */
const gatedCondition: PodCondition = {
  type: 'PodScheduled',
  status: 'False',
  reason: 'SchedulingGated',
  message: 'Scheduling is blocked due to non-empty scheduling gates',
};

const qosClassOfSpec = rememberShared((spec: PodSpec) => qosClassOf({ spec }));

function prepareForCreate(given: Pod): Pod {
  const pod = over(withAnnotatedAppArmor(given), 'spec', defaultPodLevelResources);
  const gated = (pod.spec.schedulingGates?.length ?? 0) > 0;
  return {
    ...mergeLabelKeys(pod),
    status: {
      ...(gated && { conditions: [gatedCondition] }),
      phase: 'Pending',
      qosClass: qosClassOfSpec(pod.spec),
    },
  };
}

const specErrors = rememberShared((spec: PodSpec): readonly FieldError[] => [
  ...validatePodSpec(spec, { isPod: true }, fieldPath('spec')),
]);
const specWarnings = rememberShared((spec: PodSpec): readonly string[] => [
  ...podSpecWarnings(spec, fieldPath('spec')),
]);

function validatePod(pod: Pod): readonly FieldError[] {
  return [
    ...validatePodAnnotations(pod.metadata.annotations, pod.spec, fieldPath('metadata', 'annotations')),
    ...specErrors(pod.spec),
    ...validatePodVolumes(pod, fieldPath('spec', 'volumes')),
    ...(isMirrorPod(pod) && pod.spec.resourceClaims?.length
      ? [notForStaticPods('do not support resource claims')]
      : []),
  ];
}

/** A status update keeps the stored QoS class and observed generations if it has none: older clients do not know these fields. */
function prepareForStatusUpdate(pod: Pod, { status: old = {} }: Pod): Pod {
  const { status = {} } = pod;
  const unmatched = Map.groupBy((old.conditions ?? []).toReversed(), ({ type }) => type);
  const conditions = status.conditions?.map((each) => withGenerationOf(unmatched.get(each.type)?.pop(), each));
  const qosClass = status.qosClass ?? old.qosClass;
  return { ...pod, status: { ...withGenerationOf(old, status), ...(conditions && { conditions }), qosClass } };
}

function withGenerationOf<T extends Pick<PodCondition, 'observedGeneration'>>(old: T | undefined, next: T): T {
  return next.observedGeneration || !old?.observedGeneration
    ? next
    : { ...next, observedGeneration: old.observedGeneration };
}

function* validateCreate({ metadata, spec }: Pod): Findings {
  if (spec.ephemeralContainers?.length)
    yield fieldErrors.forbidden('spec.ephemeralContainers', 'cannot be set on create');
  if (spec.nodeName && spec.schedulingGates?.length) {
    yield fieldErrors.forbidden('spec.nodeName', 'cannot be set until all schedulingGates have been cleared');
  }
  yield* validateProfilesAgree(metadata.annotations, spec, fieldPath('spec'));
}

/** Ephemeral containers can be added, but not changed or removed. */
function validateJoining(pod: Pod, old: Pod): readonly FieldError[] {
  const path = fieldPath('spec', 'ephemeralContainers');
  const now = new Map((pod.spec.ephemeralContainers ?? []).map((container) => [container.name, container]));
  const findings: FieldError[] = [];
  for (const before of old.spec.ephemeralContainers ?? []) {
    const after = now.get(before.name);
    if (!after) {
      findings.push(fieldErrors.forbidden(path, `existing ephemeral containers "${before.name}" may not be removed\n`));
    } else if (!semanticEqual(after, before)) {
      findings.push(fieldErrors.forbidden(path, `existing ephemeral containers "${before.name}" may not be changed\n`));
    }
  }
  return findings;
}

/** Deletes a pod at once if no kubelet runs its containers; any other pod gets its grace period. */
function graceful(pod: Pod, options: DeleteOptions): GracefulDeletion {
  const wanted = options.gracePeriodSeconds ?? pod.spec.terminationGracePeriodSeconds ?? 0;
  const seconds = !pod.spec.nodeName || isPodTerminal(pod) ? 0 : wanted < 0 ? 1 : wanted;
  return seconds === 0 ? { type: 'now' } : { type: 'mark', gracePeriodSeconds: seconds };
}

/** Only the creation of a pod causes warnings. */
function warnings(pod: Pod, old: Pod | undefined): readonly string[] {
  if (old) return [];
  const name = pod.metadata.name ?? '';
  const problems = name === '' ? [] : dnsLabelErrors(name);
  const hostname = problems.length === 0 ? [] : [hostnameWarning("the Pod's hostname", problems)];
  return [...hostname, ...specWarnings(pod.spec)];
}

export const podKind = defineKind({
  ref: pods,
  shortNames: ['po'],
  categories: ['all'],
  hasStatus: true,
  hasGeneration: true,
  defaults: defaultPod,
  prepareForCreate,
  prepareForUpdate: (pod, old) => over(pod, 'spec', (spec) => keepPodLevelResources(spec, old.spec)),
  prepareForStatusUpdate,
  validateCreate,
  validate: validatePod,
  validateUpdate: validatePodUpdate,
  validateStatusUpdate: validatePodStatusUpdate,
  warnings,
  selectableFields: {
    'spec.nodeName': ({ spec }) => spec.nodeName,
    'spec.restartPolicy': ({ spec }) => spec.restartPolicy,
    'spec.schedulerName': ({ spec }) => spec.schedulerName,
    'spec.serviceAccountName': ({ spec }) => spec.serviceAccountName,
    'spec.hostNetwork': ({ spec }) => spec.hostNetwork ?? false,
    'status.phase': ({ status }) => status?.phase,
    'status.podIP': ({ status }) => status?.podIPs?.[0]?.ip,
    'status.nominatedNodeName': ({ status }) => status?.nominatedNodeName,
  },
  columns: podColumns,
  graceful,
  returnsDeleted: true,
  subresources: {
    ephemeralcontainers: {
      prepare: (pod, old) => ({
        ...old,
        metadata: pod.metadata,
        spec: { ...old.spec, ephemeralContainers: pod.spec.ephemeralContainers },
      }),
      validate: (pod, old) =>
        isMirrorPod(old)
          ? [notForStaticPods('do not support ephemeral containers')]
          : [...ratcheted(validatePod, pod, old), ...validateAnnotationsKept(pod, old), ...validateJoining(pod, old)],
    },
    resize: {
      prepare: prepareResize,
      validate: (pod, old) => [...ratcheted(validatePod, pod, old), ...validateResize(pod, old)],
    },
  },
});

/** Rules for the volumes of pods that do not apply to templates, because they need the name and defaults of a pod. */
function* validatePodVolumes({ metadata, spec }: Pod, path: FieldPath): Findings {
  const volumes = spec.volumes ?? [];
  const claimOf = (volume: string): string => `${metadata.name}-${volume}`;
  const created = new Set(volumes.filter(({ ephemeral }) => ephemeral).map(({ name }) => claimOf(name)));
  for (const [i, { name, ephemeral, projected, persistentVolumeClaim: claim }] of volumes.entries()) {
    const volumePath = path.index(i);
    for (const [j, { serviceAccountToken }] of (spec.serviceAccountName ? [] : (projected?.sources ?? [])).entries()) {
      if (!serviceAccountToken) continue;
      const field = volumePath.child('projected', 'sources').index(j).child('serviceAccountToken');
      yield fieldErrors.forbidden(field, 'must not be specified when serviceAccountName is not set');
    }
    if (ephemeral && name && metadata.name) {
      for (const message of dnsSubdomainErrors(claimOf(name))) {
        yield fieldErrors.invalid(volumePath.child('name'), name, `PVC name "${claimOf(name)}": ${message}`);
      }
    }
    if (claim && metadata.name && created.has(claim.claimName)) {
      const message = 'must not reference a PVC that gets created for an ephemeral volume';
      yield fieldErrors.invalid(volumePath.child('persistentVolumeClaim', 'claimName'), claim.claimName, message);
    }
  }
}
