import { dnsLabelErrors, dnsSubdomainErrors, type FieldPath, fieldErrors } from '@trireme/api-machinery';
import type {
  FlowSchemaSpec,
  PolicyRulesWithSubjects,
  ServiceAccountSubject,
  Subject,
} from '@trireme/schema/types/flowcontrol/v1';
import { type Findings, mustBeSet, mustBeSetAndFit, mustFit } from '../../field-rules.ts';
import { validateNonResourceRule, validateResourceRule } from './validate-rules.ts';

/** The field that holds the subject of each kind. */
const fieldOf = { Group: 'group', ServiceAccount: 'serviceAccount', User: 'user' } as const;
type SubjectKind = keyof typeof fieldOf;
const kinds = Object.keys(fieldOf) as SubjectKind[];

const greatestPrecedence = 10_000;
const methods = ['ByNamespace', 'ByUser'];

function* validatePrecedence(name: string, precedence: number, path: FieldPath): Findings {
  if (precedence <= 0) yield fieldErrors.invalid(path, precedence, 'must be a positive value');
  if (precedence > greatestPrecedence) {
    yield fieldErrors.invalid(path, precedence, `must not be greater than ${greatestPrecedence}`);
  }
  if (precedence === 1 && name !== 'exempt') {
    yield fieldErrors.invalid(path, precedence, "only the schema named 'exempt' may have matchingPrecedence 1");
  }
}

function* validateRules(rules: PolicyRulesWithSubjects, path: FieldPath): Findings {
  const { subjects = [], resourceRules = [], nonResourceRules = [] } = rules;
  const subjectsPath = path.child('subjects');
  if (subjects.length === 0) yield fieldErrors.required(subjectsPath, 'subjects must contain at least one value');
  for (const [i, subject] of subjects.entries()) yield* validateSubject(subject, subjectsPath.index(i));
  if (resourceRules.length + nonResourceRules.length === 0) {
    yield fieldErrors.required(path, 'at least one of resourceRules and nonResourceRules has to be non-empty');
  }
  for (const [i, rule] of resourceRules.entries()) {
    yield* validateResourceRule(rule, path.child('resourceRules').index(i));
  }
  for (const [i, rule] of nonResourceRules.entries()) {
    yield* validateNonResourceRule(rule, path.child('nonResourceRules').index(i));
  }
}

export function* validateFlowSchemaSpec(name: string, spec: FlowSchemaSpec, path: FieldPath): Findings {
  yield* validatePrecedence(name, spec.matchingPrecedence ?? 0, path.child('matchingPrecedence'));
  const method = spec.distinguisherMethod;
  if (method && !methods.includes(method.type)) {
    yield fieldErrors.notSupported(path.child('distinguisherMethod', 'type'), { Type: method.type }, methods);
  }
  const levelPath = path.child('priorityLevelConfiguration', 'name');
  const level = spec.priorityLevelConfiguration.name;
  if (level) yield* mustFit(dnsSubdomainErrors, levelPath, level);
  else yield fieldErrors.required(levelPath, 'must reference a priority level');
  for (const [i, rules] of (spec.rules ?? []).entries()) yield* validateRules(rules, path.child('rules').index(i));
}

function* validateAccount({ name, namespace }: ServiceAccountSubject, path: FieldPath): Findings {
  if (name !== '*') yield* mustBeSetAndFit(dnsSubdomainErrors, path.child('name'), name);
  const namespacePath = path.child('namespace');
  if (namespace) yield* mustFit(dnsLabelErrors, namespacePath, namespace);
  else yield fieldErrors.required(namespacePath, 'must specify namespace for service account');
}

function* validateSubject(subject: Subject, path: FieldPath): Findings {
  const kind = kinds.find((known) => known === subject.kind);
  if (!kind) {
    yield fieldErrors.notSupported(path.child('kind'), subject.kind, kinds);
    return;
  }
  const field = fieldOf[kind];
  const named = subject[field];
  if (!named) yield fieldErrors.required(path.child(field), `${field} is required when subject kind is '${kind}'`);
  else if (subject.serviceAccount && kind === 'ServiceAccount') {
    yield* validateAccount(subject.serviceAccount, path.child(field));
  } else yield* mustBeSet(path.child(field, 'name'), named.name);
  // In upstream's order.
  for (const other of ['ServiceAccount', 'User', 'Group'] as const) {
    const otherField = fieldOf[other];
    if (other === kind || !subject[otherField]) continue;
    const message = `${otherField} is forbidden when subject kind is not '${other}'`;
    yield fieldErrors.forbidden(path.child(otherField), message);
  }
}
