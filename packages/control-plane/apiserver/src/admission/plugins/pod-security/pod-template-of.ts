import type { CheckedPod } from '@trireme/rules/pod-security';
import type { ApiObject, ResourceRef } from '@trireme/schema';
import type { PodTemplate } from '@trireme/schema/types/core/v1';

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
export function podTemplateOf({ group, resource }: ResourceRef, object: ApiObject): CheckedPod | undefined {
  const name = group === '' ? resource : `${resource}.${group}`;
  if (name === 'podtemplates') return (object as PodTemplate).template as CheckedPod;
  const { spec } = object as Workload;
  if (name === 'cronjobs.batch') return spec?.jobTemplate?.spec?.template;
  return withTemplateInSpec.has(name) ? spec?.template : undefined;
}
