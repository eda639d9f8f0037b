import {
  type FieldPath,
  fieldErrors,
  pathSegmentErrors,
  qualifiedNameErrors,
  validateLabelSelector,
} from '@trireme/api-machinery';
import { isRepeatedAt } from '@trireme/base';
import type {
  MatchCondition,
  MatchResources,
  NamedRuleWithOperations,
  RuleWithOperations,
} from '@trireme/schema/types/admissionregistration/v1';
import { type Findings, mustBeOneOfIfSet, mustBeSetAndFit, mustFit } from '../field-rules.ts';

const maxConditions = 64;

const operationNames = ['*', 'CONNECT', 'CREATE', 'DELETE', 'UPDATE'];

/** The list is required, and '*' may only stand alone. */
function* mustListOrStar(path: FieldPath, items: readonly string[], what: string): Findings {
  if (items.length === 0) yield fieldErrors.required(path);
  if (items.length > 1 && items.includes('*')) {
    yield fieldErrors.invalid(path, items, `if '*' is present, must not specify other ${what}`);
  }
}

// Resources are 'pods', 'pods/status', 'pods/*', '*/scale' or '*'. None may be covered by another.
function* validateResources(resources: readonly string[], path: FieldPath): Findings {
  if (resources.length === 0) yield fieldErrors.required(path);
  const allSubresourcesOf = new Set<string>();
  const inAllResources = new Set<string>();
  for (const [i, text] of resources.entries()) {
    if (text === '') yield fieldErrors.required(path.index(i));
    const slash = text.indexOf('/');
    if (slash < 0) continue;
    const [resource, subresource] = [text.slice(0, slash), text.slice(slash + 1)];
    const covering = [
      ...(allSubresourcesOf.has(resource) ? [`${resource}/*`] : []),
      ...(inAllResources.has(subresource) ? [`*/${subresource}`] : []),
    ];
    for (const other of covering) {
      yield fieldErrors.invalid(path.index(i), text, `if '${other}' is present, must not specify ${text}`);
    }
    if (subresource === '*') allSubresourcesOf.add(resource);
    if (resource === '*') inAllResources.add(subresource);
  }
  if (resources.length > 1 && resources.includes('*/*')) {
    yield fieldErrors.invalid(path, resources, "if '*/*' is present, must not specify other resources");
  }
  // As upstream, only the last resource without a subresource counts.
  const last = resources.findLast((text) => text !== '' && !text.includes('/'));
  if (resources.includes('*') && last !== '*') {
    const message = "if '*' is present, must not specify other resources without subresources";
    yield fieldErrors.invalid(path, resources, message);
  }
}

export function* validateRule(rule: RuleWithOperations, path: FieldPath): Findings {
  const { operations = [], apiGroups = [], apiVersions = [], resources = [], scope } = rule;
  yield* mustListOrStar(path.child('operations'), operations, 'operations');
  for (const [i, operation] of operations.entries()) {
    yield* mustBeOneOfIfSet(path.child('operations').index(i), operation, operationNames);
  }
  yield* mustListOrStar(path.child('apiGroups'), apiGroups, 'API groups');
  yield* mustListOrStar(path.child('apiVersions'), apiVersions, 'API versions');
  for (const [i, version] of apiVersions.entries()) {
    if (version === '') yield fieldErrors.required(path.child('apiVersions').index(i));
  }
  yield* validateResources(resources, path.child('resources'));
  yield* mustBeOneOfIfSet(path.child('scope'), scope, ['*', 'Cluster', 'Namespaced']);
}

function* validateNamedRule(rule: NamedRuleWithOperations, path: FieldPath): Findings {
  const { resourceNames = [] } = rule;
  for (const [i, name] of resourceNames.entries()) {
    const field = path.child('resourceNames').index(i);
    yield* mustFit(pathSegmentErrors, field, name);
    if (isRepeatedAt(resourceNames, i)) yield fieldErrors.duplicate(field, name);
  }
  yield* validateRule(rule, path);
}

/** Policies can change only requests that carry an object. */
export function* mustNotMutateDeletes(rules: readonly NamedRuleWithOperations[] = [], path: FieldPath): Findings {
  const supported = operationNames.filter((operation) => operation !== 'DELETE');
  for (const operation of rules.flatMap(({ operations = [] }) => operations)) {
    yield* mustBeOneOfIfSet(path.child('resourceRules', 'operations'), operation, supported);
  }
}

/** Checks all but the syntax of the expressions. */
export function* validateMatchConditions(conditions: readonly MatchCondition[] = [], path: FieldPath): Findings {
  if (conditions.length > maxConditions) yield fieldErrors.tooMany(path, conditions.length, maxConditions);
  const names = conditions.map(({ name }) => name);
  for (const [i, { name, expression }] of conditions.entries()) {
    if (expression.trim() === '') yield fieldErrors.required(path.index(i).child('expression'));
    yield* mustBeSetAndFit(qualifiedNameErrors, path.index(i).child('name'), name);
    if (name && isRepeatedAt(names, i)) yield fieldErrors.duplicate(path.index(i).child('name'), name);
  }
}

export function* validateMatchResources(match: MatchResources | undefined, path: FieldPath): Findings {
  if (!match) return;
  yield* mustBeOneOfIfSet(path.child('matchPolicy'), match.matchPolicy, ['Equivalent', 'Exact']);
  for (const name of ['namespaceSelector', 'objectSelector'] as const) {
    yield* validateLabelSelector(match[name], path.child(name));
  }
  for (const name of ['resourceRules', 'excludeResourceRules'] as const) {
    for (const [i, rule] of (match[name] ?? []).entries()) yield* validateNamedRule(rule, path.child(name).index(i));
  }
}
