import { semanticEqual } from '@trireme/api-machinery';
import { getOwn } from '@trireme/base';
import type { ApiObject } from '@trireme/schema';
import type { ClusterRole, ClusterRoleBinding, PolicyRule } from '@trireme/schema/types/rbac/v1';
import { every, paths, rule } from '../authz/bootstrap-policy/bootstrap-role.ts';
import { breakdown, covers } from '../authz/policy-rules.ts';

const autoUpdate = 'rbac.authorization.kubernetes.io/autoupdate';

/** Rules that default roles of earlier versions had, by role. They are removed. */
const formerRules: Readonly<Record<string, readonly PolicyRule[]>> = {
  // Controllers had no accounts of their own.
  'system:kube-controller-manager': [rule('*', '*', every), paths('*')],
};

/**
 * Adds missing rules or subjects to a default role or binding. Keeps everything that administrators added. Returns
 * `current` itself if nothing is missing or if its annotation forbids the update. `keepsFormerRules`: members of the first release may still run.
 */
export function reconciledRbac(current: ApiObject, wanted: ApiObject, keepsFormerRules = false): ApiObject {
  const { annotations = {}, labels = {} } = current.metadata;
  if (annotations[autoUpdate] === 'false') return current;
  const metadata = {
    ...current.metadata,
    annotations: { ...wanted.metadata.annotations, ...annotations },
    labels: { ...wanted.metadata.labels, ...labels },
  };
  const more = current.kind.endsWith('Binding')
    ? moreSubjects(current, wanted)
    : moreRules(current, wanted, keepsFormerRules);
  const next = { ...current, ...more, metadata } as ApiObject;
  return semanticEqual(next, current) ? current : next;
}

function moreRules(current: ApiObject, wanted: ApiObject, keepsFormerRules: boolean): Partial<ClusterRole> {
  const { rules: present = [], aggregationRule } = current as ClusterRole;
  const former = keepsFormerRules ? [] : (getOwn(formerRules, current.metadata.name ?? '') ?? []);
  const rules = present.filter((rule) => !former.some((each) => semanticEqual(each, rule)));
  const { rules: all = [], aggregationRule: wantedAggregation } = wanted as ClusterRole;
  const missing = all.filter((rule) => breakdown(rule).some((single) => !covers(rules, single)));
  const aggregation = aggregationRule ?? wantedAggregation;
  return { rules: [...rules, ...missing], ...(aggregation && { aggregationRule: aggregation }) };
}

function moreSubjects(current: ApiObject, wanted: ApiObject): Partial<ClusterRoleBinding> {
  const { subjects = [] } = current as ClusterRoleBinding;
  const missing = ((wanted as ClusterRoleBinding).subjects ?? []).filter(
    (subject) => !subjects.some((present) => semanticEqual(present, subject)),
  );
  return { subjects: [...subjects, ...missing] };
}
