import { conditions } from './conditions.ts';
import { column, define } from './define.ts';
import { controllerName, hostname, parentReference } from './references.ts';
import { list, object, type Schema, withRules } from './schema.ts';

/** CEL that is true if `field` has the same value in p1 and p2, or is empty in both. */
export function same(field: string, closing = ''): string {
  return `(((!has(p1.${field}) || p1.${field} == '') && (!has(p2.${field}) || p2.${field} == '')) || (has(p1.${field}) && has(p2.${field}) && p1.${field} == p2.${field}${closing}))`;
}

const sameParent = `p1.group == p2.group && p1.kind == p2.kind && p1.name == p2.name && ${same('__namespace__', ' ')}`;

export const parentRefs = withRules(
  list(parentReference, 32),
  [
    'sectionName must be specified when parentRefs includes 2 or more references to the same parent',
    `self.all(p1, self.all(p2, ${sameParent} ? ((!has(p1.sectionName) || p1.sectionName == '') == (!has(p2.sectionName) || p2.sectionName == '')) : true))`,
  ],
  [
    'sectionName must be unique when parentRefs includes 2 or more references to the same parent',
    `self.all(p1, self.exists_one(p2, ${sameParent} && ${same('sectionName')}))`,
  ],
);

export const routeStatus = object({
  parents: list(object({ parentRef: parentReference, controllerName, conditions: conditions(1) }), 32),
});

/** The sum of all matches of up to 16 rules. `count` is the CEL for the matches of one rule. */
export function matchLimit(count: (rule: string) => string): readonly [message: string, rule: string] {
  const counts = Array.from({ length: 16 }, (_, at) => `(self.size() > ${at} ? ${count(`self[${at}]`)} : 0)`);
  return [
    'While 16 rules and 64 matches per rule are allowed, the total number of matches across all rules in a route must be less than 128',
    `${counts.join(' + ')} <= 128`,
  ];
}

export function defineRoute(options: {
  readonly kind: string;
  readonly description: string;
  readonly versions: readonly string[];
  readonly rules: Schema;
}) {
  const { kind, rules } = options;
  return define({
    ...options,
    plural: `${kind.toLowerCase()}s`,
    stored: 'v1',
    columns: [column('Hostnames', '.spec.hostnames')],
    spec: object({}, { parentRefs, hostnames: list(hostname, 16), rules }),
    status: routeStatus,
  });
}
