import { clusterrolebindings, clusterroles, rolebindings, roles, serviceaccounts } from '@trireme/schema/resources';
import type { ClusterRole, ClusterRoleBinding, Role, RoleBinding } from '@trireme/schema/types/rbac/v1';
import { type Finding, failing, named } from '../finding.ts';
import type { Inquiry } from '../inquiry.ts';
import { collect, get, list, type Reading } from '../reads.ts';
import { kubectl, kubectlOn, listed, present, titleOf } from '../wording.ts';

const refusal =
  /User "system:serviceaccount:([\w.-]+):([\w.-]+)" cannot (\w+) resource "([^"]+)" in API group "([^"]*)"(?: in the namespace "([^"]+)")?/;

type Binding = RoleBinding | ClusterRoleBinding;

/** A finding if a line has the API's refusal of a service account, and no role grants the request today. */
export function* deniedAccess(lines: readonly string[], inquiry: Inquiry): Reading<readonly Finding[]> {
  const match = lines.map((line) => refusal.exec(line.replace(/(?<!\\)\\+"/g, '"'))).findLast(Boolean);
  if (!match) return [];
  const [, home = '', name = '', verb = '', resource = '', group = '', namespace] = match;
  const has = (values: readonly string[] | undefined, wanted: string) =>
    values?.some((each) => each === wanted || each === '*');
  const bindings: readonly Binding[] = [
    ...((yield* list(rolebindings, { namespace: namespace ?? home })) ?? []),
    ...((yield* list(clusterrolebindings)) ?? []),
  ];
  const groups = ['system:authenticated', 'system:serviceaccounts', `system:serviceaccounts:${home}`];
  const isOwn = ({ subjects, metadata }: Binding): boolean =>
    (subjects ?? []).some(
      (each) => each.kind === 'ServiceAccount' && each.name === name && (each.namespace ?? metadata.namespace) === home,
    );
  const isShared = ({ subjects }: Binding) =>
    subjects?.some((each) => each.kind === 'Group' && groups.includes(each.name));
  const isNear = ({ subjects, metadata }: Binding) =>
    metadata.namespace || subjects?.some((each) => each.name === name);
  const granting = yield* collect(
    bindings.filter((each) => isOwn(each) || isShared(each) || isNear(each)),
    function* (binding) {
      const { kind, name: roleName } = binding.roleRef;
      const role = yield* kind === 'Role'
        ? get<Role | ClusterRole>(roles, roleName, binding.metadata.namespace)
        : get(clusterroles, roleName);
      const rules = typeof role === 'object' ? (role.rules ?? []) : [];
      const grants = rules.some(
        (rule) =>
          has(rule.verbs, verb) &&
          has(rule.apiGroups, group) &&
          has(rule.resources, resource) &&
          !rule.resourceNames?.length,
      );
      return grants ? [binding] : [];
    },
  );
  const reaches = (binding: Binding): boolean => namespace !== undefined || !binding.metadata.namespace;
  if (granting.some((each) => (isOwn(each) || isShared(each)) && reaches(each))) return [];
  const own = bindings.filter(isOwn);
  const nearMisses = granting.map((binding) => {
    const subjects = (binding.subjects ?? []).map(
      (each) => `${each.kind} ${present(each.namespace, each.name).join('/')}`,
    );
    return `${titleOf(binding)} grants that, but only ${reaches(binding) ? `to ${listed(subjects)}` : 'in its namespace'}`;
  });
  const astray = granting.find(
    (binding) =>
      reaches(binding) && binding.subjects?.some((each) => each.kind === 'ServiceAccount' && each.name === name),
  );
  const correction = astray && {
    next: `${titleOf(astray)} names the account ${name} in another namespace. Correct that to ${home}, or add a subject.`,
    command: kubectlOn(astray, 'edit'),
  };
  const account = named(serviceaccounts, name, home);
  const what = group ? `${resource}.${group}` : resource;
  return [
    failing(
      account,
      'PermissionMissing',
      `may not ${verb} ${what} in ${namespace ? `the namespace ${namespace}` : 'the whole cluster'}`,
      {
        details: [`its bindings: ${listed(own.map(titleOf))}`, ...nearMisses.slice(0, 3)],
        causes: yield* collect(own, inquiry.follow),
        next: `Grant this by a ${namespace ? 'Role and a RoleBinding' : 'ClusterRole and a ClusterRoleBinding'}, or set serviceAccountName to an account that has it.`,
        command: kubectl(
          named(roles, name, namespace),
          namespace ? 'create role' : 'create clusterrole',
          name,
          `--verb=${verb}`,
          `--resource=${what}`,
        ),
        ...correction,
      },
    ),
  ];
}
