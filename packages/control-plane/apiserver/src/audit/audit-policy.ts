import type { UserInfo } from '../auth/user-info.ts';
import type { RequestInfo } from '../request/request-info.ts';
import type { AuditLevel, AuditStage } from './audit-event.ts';

/** A `Policy` of `audit.k8s.io/v1`. The first rule that matches a request applies. Without one, there is no event. */
export interface AuditPolicy {
  readonly rules: readonly AuditRule[];
  readonly omitStages?: readonly AuditStage[] | undefined;
  readonly omitManagedFields?: boolean | undefined;
}

/** A request matches if it matches every field that is set and not empty. */
export interface AuditRule {
  readonly level: AuditLevel;
  readonly users?: readonly string[] | undefined;
  readonly userGroups?: readonly string[] | undefined;
  readonly verbs?: readonly string[] | undefined;
  readonly resources?: readonly AuditedResources[] | undefined;
  /** '' matches resources without a namespace. */
  readonly namespaces?: readonly string[] | undefined;
  /** Paths, which may end with '*'. */
  readonly nonResourceURLs?: readonly string[] | undefined;
  /** In addition to those of the policy. */
  readonly omitStages?: readonly AuditStage[] | undefined;
  /** Absent: as the policy says. */
  readonly omitManagedFields?: boolean | undefined;
}

export interface AuditedResources {
  /** '' is the core group, '*' every group. */
  readonly group?: string | undefined;
  /** 'pods', 'pods/log', 'pods/*', or '*'. A subresource of any resource: '*', a slash, its name. Empty: all. */
  readonly resources?: readonly string[] | undefined;
  readonly resourceNames?: readonly string[] | undefined;
}

/** Finds the rule for a request. `user` is absent if the credentials were refused. */
export function findAuditRule(
  { rules }: AuditPolicy,
  info: RequestInfo,
  user: UserInfo | undefined,
): AuditRule | undefined {
  return rules.find((rule) => matchesUser(rule, user) && has(rule.verbs, info.verb) && matchesTarget(rule, info));
}

/** True for an absent or empty list, too. */
function has(list: readonly string[] | undefined, value: string): boolean {
  return !list || list.length === 0 || list.includes(value);
}

function matchesUser({ users = [], userGroups = [] }: AuditRule, user: UserInfo | undefined): boolean {
  if (users.length > 0 && !(user && users.includes(user.name))) return false;
  return userGroups.length === 0 || (user?.groups.some((group) => userGroups.includes(group)) ?? false);
}

function matchesTarget({ namespaces = [], resources = [], nonResourceURLs = [] }: AuditRule, info: RequestInfo) {
  if (namespaces.length > 0 || resources.length > 0) {
    if (!info.isResource || !has(namespaces, info.namespace)) return false;
    return resources.length === 0 || resources.some((each) => matchesResource(each, info));
  }
  if (nonResourceURLs.length === 0) return true;
  return !info.isResource && nonResourceURLs.some((url) => matchesPath(url, info.path));
}

function matchesResource({ group = '', resources = [], resourceNames }: AuditedResources, info: RequestInfo): boolean {
  if (group !== '*' && group !== info.group) return false;
  if (resources.length === 0) return true;
  return has(resourceNames, info.name) && resources.some((pattern) => matchesName(pattern, info));
}

function matchesName(pattern: string, { resource, subresource }: RequestInfo): boolean {
  if (!pattern.startsWith('*') && !pattern.startsWith(resource)) return false;
  if (pattern === '*' || pattern === (subresource === '' ? resource : `${resource}/${subresource}`)) return true;
  // As upstream, 'pods/*' also matches the pods themselves.
  return pattern === `${resource}/*` || (subresource !== '' && pattern === `*/${subresource}`);
}

function matchesPath(url: string, path: string): boolean {
  return url === path || (url.endsWith('*') && path.startsWith(url.replace(/\*+$/, '')));
}
