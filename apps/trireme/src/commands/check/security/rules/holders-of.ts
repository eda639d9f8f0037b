import { joinObjectKey, objectKey } from '@trireme/api-machinery';
import type { ClusterRole, PolicyRule, Role } from '@trireme/schema/types/rbac/v1';
import type { ClusterObjects } from '../facts/security-facts.ts';

/** A role that the API server created and keeps. */
export function isDefault({ metadata }: ClusterRole | Role): boolean {
  return metadata.labels?.['kubernetes.io/bootstrapping'] === 'rbac-defaults';
}

/** The subjects with one of the verbs on the resource, without those that every cluster has. */
export function holdersOf(
  { clusterRoles, clusterRoleBindings, roles, roleBindings }: ClusterObjects,
  group: string,
  resource: string,
  verbs: readonly string[],
): readonly string[] {
  const allows = ({ rules }: ClusterRole | Role): boolean =>
    (rules ?? []).some((rule) => covers(rule, group, resource, verbs));
  const clusterWide = new Set(clusterRoles.filter(allows).map(({ metadata }) => metadata.name));
  const local = new Set(roles.filter(allows).map(objectKey));
  const bindings = [...clusterRoleBindings, ...roleBindings].filter(({ roleRef, metadata }) =>
    roleRef.kind === 'ClusterRole'
      ? clusterWide.has(roleRef.name)
      : local.has(joinObjectKey(metadata.namespace, roleRef.name)),
  );
  return bindings
    .flatMap(({ subjects = [] }) => subjects)
    .filter(({ name, namespace }) => !name.startsWith('system:') && namespace !== 'kube-system')
    .map(({ kind, name, namespace }) => (kind === 'ServiceAccount' ? `${namespace}/${name}` : name));
}

function covers(
  { apiGroups, resources, verbs: allowed }: PolicyRule,
  group: string,
  resource: string,
  verbs: readonly string[],
) {
  const has = (names: readonly string[] | undefined, name: string): boolean =>
    (names ?? []).some((each) => each === '*' || each === name);
  return has(apiGroups, group) && has(resources, resource) && verbs.some((verb) => has(allowed, verb));
}
