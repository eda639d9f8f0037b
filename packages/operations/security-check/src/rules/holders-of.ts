import { joinObjectKey } from '@trireme/api-machinery';
import { defaultRbacObjects, rulesCover } from '@trireme/apiserver';
import type { ClusterRole, PolicyRule, Role, Subject } from '@trireme/schema/types/rbac/v1';
import type { ClusterObjects } from '../facts/security-facts.ts';

type Policy = Pick<ClusterObjects, 'clusterRoles' | 'clusterRoleBindings' | 'roles' | 'roleBindings'>;

/** Any of the verbs on any of the resources. '*' stands for itself: only a wildcard grants it. */
export type Right = readonly [group: string, resources: readonly string[], verbs: readonly string[]];

export interface Holder {
  /** 'User ann', 'Group system:serviceaccounts', 'ServiceAccount shop/web' */
  readonly subject: string;
  /** 'ClusterRoleBinding readers', 'RoleBinding shop/readers' */
  readonly binding: string;
  /** The subject stands for all pods, all users, or clients without credentials. */
  readonly isEveryone: boolean;
}

/** The rules that one binding gives to one subject. */
interface Grant extends Omit<Holder, 'isEveryone'> {
  /** Undefined: in all namespaces. */
  readonly namespace: string | undefined;
  readonly rules: readonly PolicyRule[];
}

const everyone = [
  'Group system:authenticated',
  'Group system:unauthenticated',
  'Group system:serviceaccounts',
  'User system:anonymous',
];

const ofKind = <T>(kind: string): readonly T[] => defaultRbacObjects().filter((each) => each.kind === kind) as T[];

/** The roles and bindings of a new cluster. Names and labels prove nothing, because anyone who edits a role keeps them. */
export const defaultPolicy: Policy = {
  clusterRoles: ofKind('ClusterRole'),
  clusterRoleBindings: ofKind('ClusterRoleBinding'),
  roles: ofKind('Role'),
  roleBindings: ofKind('RoleBinding'),
};
const defaultGrants = Map.groupBy(grantsOf(defaultPolicy), ({ subject }) => subject);

/**
 * The subjects with one of the rights, unless a new cluster gives them the same right. The account of a controller counts if a
 * pod runs as it, because the built-in controllers are not pods.
 */
export function holdersOf(objects: ClusterObjects, rights: readonly Right[]): readonly Holder[] {
  const permissions = rights.flatMap(([group, resources, verbs]) =>
    resources.flatMap((resource) =>
      verbs.map((verb) => ({ apiGroups: [group], resources: [resource], verbs: [verb] })),
    ),
  );
  const ofPods = new Set(
    objects.pods.map(({ metadata, spec }) => `ServiceAccount ${metadata.namespace}/${spec.serviceAccountName}`),
  );
  const exceedsDefaults = ({ subject, namespace, rules }: Grant): boolean => {
    const defaults = (ofPods.has(subject) ? [] : (defaultGrants.get(subject) ?? []))
      .filter((grant) => grant.namespace === undefined || grant.namespace === namespace)
      .flatMap((grant) => grant.rules);
    return rules.some((rule) =>
      permissions
        .map((permission) => ({ ...permission, resourceNames: rule.resourceNames }))
        .some((permission) => rulesCover([rule], permission) && !rulesCover(defaults, permission)),
    );
  };
  return grantsOf(objects)
    .filter(exceedsDefaults)
    .map(({ subject, binding }) => ({ subject, binding, isEveryone: everyone.includes(subject) }));
}

/** The subjects of all bindings. */
export function boundSubjects(policy: Policy): readonly string[] {
  return grantsOf(policy).map(({ subject }) => subject);
}

/** The roles with a wildcard that the same role of a new cluster does not have. */
export function rolesWithWildcards({ clusterRoles, roles }: Policy): readonly string[] {
  const defaults = rulesByRole(defaultPolicy);
  const textOf = ({ apiGroups, resources, verbs, resourceNames }: PolicyRule): string =>
    [apiGroups, resources, verbs, resourceNames].map((names) => names?.toSorted().join() ?? '').join(' ');
  const hasWildcard = ({ apiGroups = [], resources = [], verbs }: PolicyRule): boolean =>
    resources.length > 0 && [...apiGroups, ...resources, ...verbs].some((name) => name.startsWith('*'));
  return [...clusterRoles, ...roles]
    .filter((role) => {
      const known = (defaults.get(keyOf(role)) ?? []).map(textOf);
      return role.rules?.some((rule) => hasWildcard(rule) && !known.includes(textOf(rule)));
    })
    .map(keyOf);
}

function grantsOf(policy: Policy): readonly Grant[] {
  const rules = rulesByRole(policy);
  return [...policy.clusterRoleBindings, ...policy.roleBindings].flatMap(({ metadata, roleRef, subjects = [] }) => {
    const { namespace, name } = metadata;
    const role = joinObjectKey(roleRef.kind === 'Role' ? namespace : undefined, roleRef.name);
    return subjects.map((subject) => ({
      subject: nameOf(subject, namespace),
      binding: `${namespace ? 'RoleBinding' : 'ClusterRoleBinding'} ${joinObjectKey(namespace, name)}`,
      namespace,
      rules: rules.get(role) ?? [],
    }));
  });
}

/** A binding can name a service account by its user name, or leave out its namespace. */
function nameOf({ kind, name, namespace }: Subject, bindingNamespace: string | undefined): string {
  if (kind === 'ServiceAccount') return `${kind} ${namespace || bindingNamespace}/${name}`;
  const account = kind === 'User' && /^system:serviceaccount:([^:]+):([^:]+)$/.exec(name);
  return account ? `ServiceAccount ${account[1]}/${account[2]}` : `${kind} ${name}`;
}

function rulesByRole({
  clusterRoles,
  roles,
}: Pick<Policy, 'clusterRoles' | 'roles'>): ReadonlyMap<string, readonly PolicyRule[]> {
  return new Map([...clusterRoles, ...roles].map((role) => [keyOf(role), role.rules ?? []]));
}

function keyOf({ metadata }: ClusterRole | Role): string {
  return joinObjectKey(metadata.namespace, metadata.name);
}
