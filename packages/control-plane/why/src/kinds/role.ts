import { counted, nearNames } from '@trireme/base';
import type { ClusterRole, Role } from '@trireme/schema/types/rbac/v1';
import { type Finding, failing, ok } from '../finding.ts';
import { allResources, type Reading } from '../reads.ts';
import { kubectlOn, listed } from '../wording.ts';

const verbs = ['get', 'list', 'watch', 'create', 'update', 'patch', 'delete', 'deletecollection'];
/** They are easily taken for API groups. */
const formerGroups = /^(core|extensions|(.*\/)?v\d\w*)$/;

/** The API accepts any words in a rule, so a mistake grants nothing, silently. Rules for kinds that are not installed are common. */
export function* explainRole(role: Role | ClusterRole): Reading<Finding> {
  const served = (yield* allResources()).map(({ ref }) => ref);
  const rules = role.rules ?? [];
  const pairs = rules.flatMap(({ apiGroups = [], resources = [] }) =>
    resources.slice(0, 100).map((each) => ({ apiGroups, resource: each.split('/')[0] ?? '' })),
  );
  const granted = new Set(
    pairs
      .filter(({ apiGroups, resource }) =>
        served.some((ref) => ref.resource === resource && (apiGroups.includes(ref.group) || apiGroups.includes('*'))),
      )
      .map(({ resource }) => resource),
  );
  const mistakes = pairs.slice(0, 1000).flatMap(({ apiGroups, resource }) => {
    const isKnown = (group: string): boolean => formerGroups.test(group) || served.some((ref) => ref.group === group);
    const meant = served.find((ref) => [ref.resource, ref.kind.toLowerCase()].includes(resource.toLowerCase()));
    if (!meant || granted.has(meant.resource) || !apiGroups.every(isKnown)) return [];
    const groups = listed(apiGroups.map((group) => `"${group}"`));
    return [
      `it names ${resource} in the API group ${groups}, but the cluster has ${meant.resource} in "${meant.group}"`,
    ];
  });
  const wrongVerbs = rules
    .flatMap((rule) => (rule.resources?.length ? rule.verbs : []))
    .filter(
      (verb) =>
        !verbs.includes(verb) &&
        (/^(read|write|exec|describe|edit)$/.test(verb) ||
          (verb.length > 3 &&
            nearNames(verb.toLowerCase(), verbs).length > 0 &&
            !/^(bind|sign|attest|post)$/.test(verb)) ||
          verb === 'GET'),
    )
    .map((verb) => `"${verb}" is no verb of the API`);
  const details = [...new Set([...mistakes, ...wrongVerbs])];
  if (details.length === 0) return ok(role, 'Exists', `has ${counted(rules.length, 'rule')}`);
  return failing(role, 'RuleMatchesNothing', 'has rules that grant nothing', {
    details: details.slice(0, 5),
    next: 'Correct the rules. kubectl api-resources -o wide lists the groups, the plural names and the verbs.',
    command: kubectlOn(role, 'edit'),
  });
}
