import type { ServiceAccount } from '@trireme/schema/types/core/v1';
import type {
  ClusterRole,
  ClusterRoleBinding,
  PolicyRule,
  Role,
  RoleBinding,
  Subject,
} from '@trireme/schema/types/rbac/v1';
import { countText } from '../format.ts';
import { kindKey } from '../kinds.ts';
import {
  boxes,
  chips,
  type Description,
  fold,
  heading,
  type Lookup,
  lines,
  link,
  linkTo,
  lookup,
  state,
  table,
  type Value,
  words,
} from './value.ts';

export type Binding = RoleBinding | ClusterRoleBinding;
type AnyRole = Role | ClusterRole;

const rbacGroup = 'rbac.authorization.k8s.io';
const keyOf = (kind: string): string => `${kind.toLowerCase()}s.${rbacGroup}`;
export const bindingKinds = ['RoleBinding', 'ClusterRoleBinding'].map(keyOf);

/** Resources have their group, as kubectl takes them: 'deployments.apps/scale'. */
export function ruleTable(rules: readonly PolicyRule[] | undefined): Value {
  const rows = rules?.map(({ apiGroups = [], resources = [], nonResourceURLs = [], resourceNames, verbs }) => ({
    Resources: [
      ...apiGroups.flatMap((group) => resources.map((each) => each.replace(/^[^/]*/, (name) => kindKey(group, name)))),
      ...nonResourceURLs,
    ].join(', '),
    'Only the names': resourceNames?.join(', '),
    Verbs: chips(verbs),
  }));
  return table(rows) ?? 'No rules';
}

const refersTo = ({ roleRef, metadata }: Binding, role: AnyRole): boolean =>
  role.kind === roleRef.kind &&
  role.metadata.name === roleRef.name &&
  (role.kind === 'ClusterRole' || role.metadata.namespace === metadata.namespace);

const roleOf = ({ roleRef: { kind, name }, metadata: { namespace } }: Binding): Value =>
  words([kind, link(kind, name, { apiVersion: `${rbacGroup}/v1`, namespace })]);

function rulesOf(binding: Binding, roles: readonly AnyRole[]): Value {
  const role = roles.find((each) => refersTo(binding, each));
  if (!role) return state({ level: 'waiting', word: 'This role does not exist' });
  const count = role.rules?.length ?? 0;
  return count > 8 ? fold(countText(count, 'rule'), ruleTable(role.rules)) : ruleTable(role.rules);
}

const subjectOf = ({ kind, name, namespace }: Subject, { metadata }: Binding): Value =>
  words([kind, link(kind, name, { namespace: namespace ?? metadata.namespace }), namespace && `in ${namespace}`]);

const subjectsOf = (binding: Binding): Value =>
  lines(binding.subjects?.map((each) => subjectOf(each, binding))) ?? 'Nobody';

export function describeRole(role: AnyRole): Description {
  const { namespace } = role.metadata;
  const bound = lookup<Binding>(
    namespace ? [keyOf('RoleBinding')] : bindingKinds,
    { namespace },
    (bindings) =>
      table(
        bindings
          .filter((binding) => refersTo(binding, role))
          .map((binding) => ({
            Subjects: subjectsOf(binding),
            Namespace: binding.metadata.namespace ?? '(all)',
            Binding: linkTo(binding),
          })),
      ) ?? 'Nobody',
  );
  return { sections: { Rules: ruleTable(role.rules), 'Given to': bound }, rest: { ...role, rules: undefined } };
}

export function describeBinding(binding: Binding): Description {
  const { roleRef, subjects: _, ...rest } = binding;
  const rules = lookup<AnyRole>([keyOf(roleRef.kind)], { namespace: rest.metadata.namespace }, (roles) =>
    rulesOf(binding, roles),
  );
  return { sections: { Subjects: subjectsOf(binding), Role: roleOf(binding), Rules: rules }, rest };
}

/** The subjects of a binding as accounts: a user's name, 'system:serviceaccount:NAMESPACE:NAME', or 'group:NAME'. */
export const accountsOf = ({ subjects = [], metadata }: Binding): readonly string[] =>
  subjects.map(({ kind, name, namespace }) => {
    if (kind === 'ServiceAccount') return `system:serviceaccount:${namespace || metadata.namespace}:${name}`;
    return kind === 'Group' ? `group:${name}` : name;
  });

/** The groups that follow from the name alone. */
function groupsOf(account: string): readonly string[] {
  if (['system:anonymous', 'group:system:unauthenticated'].includes(account)) return ['system:unauthenticated'];
  const [, namespace] = /^(?:system:serviceaccount|group:system:serviceaccounts):([^:]+)/.exec(account) ?? [];
  return [
    'system:authenticated',
    ...(namespace ? ['system:serviceaccounts', `system:serviceaccounts:${namespace}`] : []),
  ];
}

/** All that bindings give to an account, in any namespace. */
export function permissionsOf(account: string): Lookup {
  const groups = groupsOf(account)
    .map((name) => `group:${name}`)
    .filter((group) => group !== account);
  return lookup<Binding | AnyRole>([...bindingKinds, keyOf('Role'), keyOf('ClusterRole')], {}, (objects) => {
    const roles = objects.filter((each) => each.kind === 'Role' || each.kind === 'ClusterRole');
    const grantsOf = (holder: string): readonly Value[] =>
      objects
        .filter((each) => 'roleRef' in each)
        .filter((binding) => accountsOf(binding).includes(holder))
        .map((binding) =>
          lines([
            heading([
              binding.metadata.namespace ? `In ${binding.metadata.namespace}` : 'In the whole cluster',
              words([roleOf(binding), 'by the binding', linkTo(binding)]),
            ]),
            rulesOf(binding, roles),
          ]),
        );
    const inherited = groups.map((group) => {
      const grants = grantsOf(group);
      return fold(`${countText(grants.length, 'role')} through ${group.replace(':', ' ')}`, boxes(grants));
    });
    return lines([boxes(grantsOf(account)) ?? 'No binding names this account.', ...inherited]);
  });
}

export function describeAccount(account: ServiceAccount): Description {
  const { namespace, name } = account.metadata;
  return { sections: { Permissions: permissionsOf(`system:serviceaccount:${namespace}:${name}`) }, rest: account };
}
