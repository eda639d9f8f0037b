import { conditions } from './conditions.ts';
import { define } from './define.ts';
import {
  controllerName,
  gatewayGroup,
  groupName,
  hostname,
  kindName,
  localReference,
  objectName,
  parentReference,
  preciseHostname,
  sectionName,
  subdomain,
} from './references.ts';
import { same } from './route.ts';
import { choice, list, mapOf, object, text, withRules } from './schema.ts';

const sameTarget = 'p1.group == p2.group && p1.kind == p2.kind && p1.name == p2.name';

const targetRefs = withRules(
  list(object({ group: groupName, kind: kindName, name: objectName }, { sectionName }), 16, 1),
  [
    'sectionName must be specified when targetRefs includes 2 or more references to the same target',
    `self.all(p1, self.all(p2, ${sameTarget} ? ((!has(p1.sectionName) || p1.sectionName == '') == (!has(p2.sectionName) || p2.sectionName == '')) : true))`,
  ],
  [
    'sectionName must be unique when targetRefs includes 2 or more references to the same target',
    `self.all(p1, self.exists_one(p2, ${sameTarget} && ${same('sectionName')}))`,
  ],
);

/** The field of a type is set for exactly that type. */
function rulesOfType(type: string): readonly (readonly [message: string, rule: string])[] {
  const field = `self.${type.toLowerCase()}`;
  return [
    [
      `SubjectAltName element must contain ${type}, if Type is set to ${type}`,
      `!(self.type == "${type}" && (!has(${field}) || ${field} == ""))`,
    ],
    [
      `SubjectAltName element must not contain ${type}, if Type is not set to ${type}`,
      `!(self.type != "${type}" && has(${field}) && ${field} != "")`,
    ],
  ];
}

const uri = text(1, 253, '^(([^:/?#]+):)(//([^/?#]*))([^?#]*)(\\?([^#]*))?(#(.*))?');
const subjectAltName = withRules(
  object({ type: choice('Hostname', 'URI') }, { hostname, uri }),
  ...rulesOfType('Hostname'),
  ...rulesOfType('URI'),
);

const hasRefs = 'has(self.caCertificateRefs) && size(self.caCertificateRefs) > 0';
const hasWellKnown = 'has(self.wellKnownCACertificates) && self.wellKnownCACertificates != ""';

const validation = withRules(
  object(
    { hostname: preciseHostname },
    {
      caCertificateRefs: list(localReference, 8),
      subjectAltNames: list(subjectAltName, 5),
      wellKnownCACertificates: text(1, 253, `^(System|(${subdomain}/([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9]))$`),
    },
  ),
  ['must not contain both CACertificateRefs and WellKnownCACertificates', `!(${hasRefs} && ${hasWellKnown})`],
  ['must specify either CACertificateRefs or WellKnownCACertificates', `(${hasRefs} || ${hasWellKnown})`],
);

export const backendTlsPolicyDefinition = define({
  kind: 'BackendTLSPolicy',
  plural: 'backendtlspolicies',
  shortNames: ['btlspolicy'],
  labels: { [`${gatewayGroup}/policy`]: 'Direct' },
  description: 'Makes Gateways speak TLS to the endpoints of a Service, and says which certificates they accept.',
  versions: ['v1'],
  stored: 'v1',
  spec: object({ targetRefs, validation }, { options: mapOf(text(0, 4096), 16) }),
  status: object({
    ancestors: list(object({ ancestorRef: parentReference, controllerName, conditions: conditions(1) }), 16),
  }),
});
