import { rulesCover, singlePermissions } from '@trireme/apiserver';
import { clusterrolebindings, clusterroles, rolebindings, roles } from '@trireme/schema/resources';
import type { PolicyRule } from '@trireme/schema/types/rbac/v1';
import type { ServiceAccountName } from '../../service-account-name.ts';
import type { ClusterState } from '../cluster-state.ts';
import type { LoggedRequest, RequestLog } from '../request-log.ts';

/** Collects, over several runs, the permissions of a service account and their use. */
export interface PermissionUse {
  add(state: Pick<ClusterState, 'get' | 'list'>, log: RequestLog): void;
  /** 'ClusterRole shop: delete, patch of jobs.batch', for each role and resource with verbs that no request has needed. */
  unused(): readonly string[];
}

interface Permission {
  readonly role: string;
  /** Undefined: all namespaces. */
  readonly namespace: string | undefined;
  /** One verb on one resource. */
  readonly rule: PolicyRule;
}

export function createPermissionUse(account: ServiceAccountName): PermissionUse {
  const permissions = new Map<string, Permission>();
  const requests = new Map<string, LoggedRequest>();
  return {
    add(state, log) {
      for (const permission of permissionsOf(state, account)) permissions.set(JSON.stringify(permission), permission);
      for (const request of log.requests)
        if (request.author === 'operator') requests.set(`${request.verb} ${request.path} ${request.status}`, request);
    },
    unused() {
      const sent = [...requests.values()];
      const unused = [...permissions.values()].filter((each) => !sent.some((request) => needs(request, each)));
      const groups = Map.groupBy(unused, ({ role, rule }) => `${role}\n${subjectOf(rule)}`);
      return [...groups].map(([key, group]) =>
        key.replace('\n', `: ${[...new Set(group.map(({ rule }) => rule.verbs?.[0]))].join(', ')} of `),
      );
    },
  };
}

/** Only bindings that name the account count. Those of its groups belong to the cluster. */
function permissionsOf(state: Pick<ClusterState, 'get' | 'list'>, account: ServiceAccountName): readonly Permission[] {
  return [...state.list(clusterrolebindings), ...state.list(rolebindings)].flatMap(
    ({ metadata, subjects, roleRef }) => {
      const { namespace } = metadata;
      const isBound = subjects?.some(
        (subject) =>
          subject.kind === 'ServiceAccount' &&
          subject.name === account.name &&
          (subject.namespace || namespace) === account.namespace,
      );
      if (!isBound) return [];
      const found =
        roleRef.kind === 'Role' ? state.get(roles, roleRef.name, namespace) : state.get(clusterroles, roleRef.name);
      const role = `${roleRef.kind} ${roleRef.name}`;
      return (found?.rules ?? []).flatMap(singlePermissions).map((rule) => ({ role, namespace, rule }));
    },
  );
}

function needs(request: LoggedRequest, { namespace, rule }: Permission): boolean {
  const { verb, group, resource, subresource, name, path, status } = request;
  if (namespace !== undefined && namespace !== request.namespace) return false;
  const target = resource
    ? { apiGroups: [group], resources: [subresource ? `${resource}/${subresource}` : resource], resourceNames: [name] }
    : { nonResourceURLs: [path] };
  // A server-side apply that creates its object needs both verbs.
  const verbs = status === 201 ? [verb, 'create'] : [verb];
  return verbs.some((each) => rulesCover([rule], { ...target, verbs: [each] }));
}

function subjectOf({ apiGroups, resources, resourceNames, nonResourceURLs }: PolicyRule): string {
  const resource = [resources?.[0], apiGroups?.[0]].filter(Boolean).join('.');
  return nonResourceURLs?.[0] ?? [resource, ...(resourceNames ?? [])].join(' ');
}
