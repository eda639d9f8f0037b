import { aggregateFieldErrors, statusErrors } from '@trireme/api-machinery';
import {
  type CheckedPod,
  type LabelledPolicy,
  type LevelVersion,
  levelVersionText,
  type PodSecurityConfiguration,
  podSecurityPrefix,
  policyOfLabels,
  violationsOf,
  violationsText,
} from '@trireme/rules/pod-security';
import type { ApiObject, ResourceRef } from '@trireme/schema';
import { namespaces, pods } from '@trireme/schema/resources';
import type { Pod, PodTemplate } from '@trireme/schema/types/core/v1';
import type { ObjectStore } from '../../../store/object-store.ts';
import type { AdmissionPlugin, AdmissionRequest } from '../../admission.ts';
import { writesOf } from '../../admission.ts';
import { checkNamespace } from './check-namespace.ts';

interface Named {
  readonly name: string;
  readonly image?: string | undefined;
}

/**
 * True if an update can make a pod violate a standard that it met before. Of the fields that the standards read, only
 * images and the list of ephemeral containers can change.
 */
function changesSecurity({ spec }: Pod, { spec: old }: Pod): boolean {
  if (spec === old) return false;
  return (
    changesImages(spec.containers, old.containers) ||
    changesImages(spec.initContainers ?? [], old.initContainers ?? []) ||
    (spec.ephemeralContainers ?? []).some(
      ({ name, image }) => !old.ephemeralContainers?.some((one) => one.name === name && one.image === image),
    )
  );
}

function changesImages(containers: readonly Named[], old: readonly Named[]): boolean {
  return containers.length !== old.length || containers.some(({ image }, index) => image !== old[index]?.image);
}

const withTemplateInSpec = new Set([
  'replicationcontrollers',
  'replicasets.apps',
  'deployments.apps',
  'statefulsets.apps',
  'daemonsets.apps',
  'jobs.batch',
]);

interface Workload {
  readonly spec?: {
    readonly template?: CheckedPod | undefined;
    readonly jobTemplate?: { readonly spec?: { readonly template?: CheckedPod | undefined } | undefined } | undefined;
  };
}

/** The template of the pods that a workload creates. Undefined for other kinds. */
function podTemplateOf({ group, resource }: ResourceRef, object: ApiObject): CheckedPod | undefined {
  const name = group === '' ? resource : `${resource}.${group}`;
  if (name === 'podtemplates') return (object as PodTemplate).template as CheckedPod;
  const { spec } = object as Workload;
  if (name === 'cronjobs.batch') return spec?.jobTemplate?.spec?.template;
  return withTemplateInSpec.has(name) ? spec?.template : undefined;
}

/** Subresources of pods that change no container. */
const harmless = new Set(['exec', 'attach', 'binding', 'eviction', 'log', 'portforward', 'proxy', 'status']);

const writesNamespace = writesOf(namespaces, 'CREATE', 'UPDATE');

/**
 * Holds the pods of a namespace to the Pod Security Standards that its labels name. Templates of pods lead to warnings
 * and audit annotations only, so that a workload can be stored before its namespace accepts its pods.
 * https://kubernetes.io/docs/concepts/security/pod-security-admission/
 */
export function podSecurity(store: ObjectStore, configuration: PodSecurityConfiguration): AdmissionPlugin {
  return {
    name: 'PodSecurity',
    handles: (request) => writesNamespace(request) || checkedPodOf(request) !== undefined,
    async validate(request) {
      if (writesNamespace(request)) return checkNamespace(store, configuration, request);
      const pod = checkedPodOf(request);
      const exemption = pod && exemptionOf(configuration, request, pod);
      if (exemption) annotate(request, 'exempt', exemption);
      if (!pod || exemption) return;
      const { namespace } = request;
      const found =
        store.cached(namespaces, undefined, namespace) ?? (await store.read(namespaces, undefined, namespace));
      if (!found) throw statusErrors.internalError(`failed to lookup namespace "${namespace}"`);
      checkPod(request, pod, policyOfLabels(found.object.metadata.labels, configuration.defaults));
    },
  };
}

/** The pod or template that a write changes in a way that the standards may forbid. */
function checkedPodOf({ operation, kind, subresource, object, old }: AdmissionRequest): CheckedPod | undefined {
  if (operation === 'DELETE' || !object) return undefined;
  if (kind.ref.group !== pods.group || kind.ref.resource !== pods.resource) {
    return subresource === '' ? podTemplateOf(kind.ref, object) : undefined;
  }
  const pod = object as Pod;
  const isChecked = !harmless.has(subresource) && (!old || changesSecurity(pod, old as Pod));
  return isChecked ? pod : undefined;
}

/** Which part of the request is exempt from all policies. */
function exemptionOf(
  { exemptions }: PodSecurityConfiguration,
  { namespace, user }: AdmissionRequest,
  { spec }: CheckedPod,
): string | undefined {
  if (exemptions.namespaces.includes(namespace)) return 'namespace';
  if (exemptions.usernames.includes(user.name)) return 'user';
  return exemptions.runtimeClasses.includes(spec.runtimeClassName ?? '') ? 'runtimeClass' : undefined;
}

function annotate({ auditAnnotations }: AdmissionRequest, name: string, value: string): void {
  auditAnnotations.set(podSecurityPrefix + name, value);
}

function checkPod(request: AdmissionRequest, pod: CheckedPod, { policy, errors }: LabelledPolicy): void {
  const { kind, name, warnings } = request;
  const problemsAt = (level: LevelVersion): string | undefined => {
    const violations = violationsOf(level, pod);
    if (violations.length === 0) return undefined;
    return `PodSecurity "${levelVersionText(level)}": ${violationsText(violations)}`;
  };
  if (errors.length > 0) annotate(request, 'error', `Failed to parse policy: ${aggregateFieldErrors(errors)}`);
  const isPod = kind.ref.resource === pods.resource;
  if (isPod) annotate(request, 'enforce-policy', levelVersionText(policy.enforce));
  const audited = problemsAt(policy.audit);
  if (audited) annotate(request, 'audit-violations', `would violate ${audited}`);
  const refused = isPod ? problemsAt(policy.enforce) : undefined;
  if (refused) throw statusErrors.forbidden(pods, name, `violates ${refused}`);
  const warned = problemsAt(policy.warn);
  if (warned) warnings.push(`would violate ${warned}`);
}
