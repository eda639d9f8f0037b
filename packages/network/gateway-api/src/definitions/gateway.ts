import type { JsonValue } from '@trireme/base';
import { conditions, pendingConditions } from './conditions.ts';
import { column, define } from './define.ts';
import {
  gatewayGroup,
  groupName,
  hostname,
  kindName,
  localReference,
  namespaceName,
  objectName,
  port,
  reference,
  routeKind,
  secretReference,
  sectionName,
  subdomain,
  wildcardHost,
} from './references.ts';
import { choice, integer, list, listBy, mapOf, object, type Schema, text, withDefault, withRules } from './schema.ts';

const selector: Schema = {
  ...object(
    {},
    {
      matchLabels: mapOf({ type: 'string' }),
      matchExpressions: list(
        object({ key: { type: 'string' }, operator: { type: 'string' } }, { values: list({ type: 'string' }) }),
      ),
    },
  ),
  'x-kubernetes-map-type': 'atomic',
};

/** `initial` is the default of `from`, also if the whole field is absent. */
function namespaces(initial: string, ...choices: readonly string[]): Schema {
  return withDefault({ from: initial }, object({}, { from: withDefault(initial, choice(...choices)), selector }));
}

const prefixedName = `^(${subdomain}/)?([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9]$`;
const annotationValue = text(0, 4096);

/** Labels or annotations for objects that a controller creates for a Gateway. */
function metadataMap(what: 'Label' | 'Annotation', values: Schema, most: number): Schema {
  return withRules(
    mapOf(values, most),
    [
      `${what} keys must be in the form of an optional DNS subdomain prefix followed by a required name segment of up to 63 characters.`,
      `self.all(key, key.matches(r"""${prefixedName}"""))`,
    ],
    [
      `If specified, the ${what.toLowerCase()} key's prefix must be a DNS subdomain not longer than 253 characters in total.`,
      'self.all(key, key.split("/")[0].size() < 253)',
    ],
  );
}

const listenerTls = withRules(
  object(
    {},
    {
      mode: withDefault('Terminate', choice('Terminate', 'Passthrough')),
      certificateRefs: list(secretReference, 64),
      options: mapOf(annotationValue, 16),
    },
  ),
  [
    'certificateRefs or options must be specified when mode is Terminate',
    "self.mode == 'Terminate' ? size(self.certificateRefs) > 0 || size(self.options) > 0 : true",
  ],
);

const allowedRoutes = withDefault(
  { namespaces: { from: 'Same' } },
  object({}, { namespaces: namespaces('Same', 'All', 'Selector', 'Same'), kinds: list(routeKind, 8) }),
);

const protocol = text(1, 255, `^[a-zA-Z0-9]([-a-zA-Z0-9]*[a-zA-Z0-9])?$|${subdomain}\\/[A-Za-z0-9]+$`);

/** `onePerPort` is the CEL that compares the port of l1 with that of l2. */
const listenersWith = (onePerPort: string): Schema =>
  withRules(
    listBy('name', object({ name: sectionName, port, protocol }, { hostname, tls: listenerTls, allowedRoutes }), 64, 1),
    [
      "tls must not be specified for protocols ['HTTP', 'TCP', 'UDP']",
      "self.all(l, l.protocol in ['HTTP', 'TCP', 'UDP'] ? !has(l.tls) : true)",
    ],
    [
      'tls mode must be Terminate for protocol HTTPS',
      "self.all(l, (l.protocol == 'HTTPS' && has(l.tls)) ? (l.tls.mode == '' || l.tls.mode == 'Terminate') : true)",
    ],
    [
      'tls mode must be set for protocol TLS',
      "self.all(l, (l.protocol == 'TLS' ? has(l.tls) && has(l.tls.mode) && l.tls.mode != '' : true))",
    ],
    [
      "hostname must not be specified for protocols ['TCP', 'UDP']",
      "self.all(l, l.protocol in ['TCP', 'UDP']  ? (!has(l.hostname) || l.hostname == '') : true)",
    ],
    ['Listener name must be unique within the Gateway', 'self.all(l1, self.exists_one(l2, l1.name == l2.name))'],
    [
      'Combination of port, protocol and hostname must be unique for each listener',
      `self.all(l1, ${onePerPort} && l1.protocol == l2.protocol && ` +
        '(has(l1.hostname) && has(l2.hostname) ? l1.hostname == l2.hostname : !has(l1.hostname) && !has(l2.hostname))))',
    ],
  );

const addressType = text(1, 253, `^Hostname|IPAddress|NamedAddress|${subdomain}\\/[A-Za-z0-9\\/\\-._~%!$&'()*+,;=:]+$`);

function address(value: Schema, isRequired: boolean, rule: readonly [message: string, rule: string]): Schema {
  const type = withDefault('IPAddress', addressType);
  const isAddress = { type: { enum: ['IPAddress'] }, value: { anyOf: [{ format: 'ipv4' }, { format: 'ipv6' }] } };
  return {
    ...withRules(isRequired ? object({ value }, { type }) : object({}, { type, value }), rule),
    oneOf: [{ properties: isAddress }, { properties: { type: { not: { enum: ['IPAddress'] } } } }],
  };
}

function unique(type: 'IPAddress' | 'Hostname'): readonly [message: string, rule: string] {
  // The Hostname rule of upstream has a second space.
  const gap = type === 'Hostname' ? '  ' : ' ';
  return [
    `${type} values must be unique`,
    `self.all(a1, a1.type == '${type}'${gap}&& has(a1.value) ? ` +
      'self.exists_one(a2, a2.type == a1.type && has(a2.value) && a2.value == a1.value) : true )',
  ];
}

const requestedAddress = address(text(undefined, 253), false, [
  `Hostname value must be empty or contain only valid characters (matching ${wildcardHost})`,
  `self.type == 'Hostname' ? (!has(self.value) || self.value.matches(r"""${wildcardHost}""")): true`,
]);

const givenAddress = address(objectName, true, [
  `Hostname value must only contain valid characters (matching ${wildcardHost})`,
  `self.type == 'Hostname' ? self.value.matches(r"""${wildcardHost}"""): true`,
]);

const clientValidation = object(
  {},
  {
    validation: object(
      { caCertificateRefs: list(reference, 16, 1) },
      { mode: withDefault('AllowValidOnly', choice('AllowValidOnly', 'AllowInsecureFallback')) },
    ),
  },
);

const gatewayTls = object(
  {},
  {
    backend: object({}, { clientCertificateRef: secretReference }),
    frontend: object(
      { default: clientValidation },
      {
        perPort: withRules(listBy('port', object({ port, tls: clientValidation }), 64), [
          'Port for TLS configuration must be unique within the Gateway',
          'self.all(t1, self.exists_one(t2, t1.port == t2.port))',
        ]),
      },
    ),
  },
);

const pending: JsonValue = pendingConditions('Accepted', 'Programmed');

const listenerStatus = object(
  { name: sectionName, attachedRoutes: integer(), conditions: conditions() },
  { supportedKinds: list(routeKind, 8) },
);

export const gatewayDefinition = define({
  kind: 'Gateway',
  plural: 'gateways',
  shortNames: ['gtw'],
  description: 'Ports and host names at which traffic from outside enters the cluster.',
  versions: ['v1', 'v1beta1'],
  stored: 'v1',
  columns: [
    column('Class', '.spec.gatewayClassName'),
    column('Address', '.status.addresses[*].value'),
    column('Programmed', '.status.conditions[?(@.type=="Programmed")].status'),
  ],
  spec: object(
    { gatewayClassName: objectName, listeners: listenersWith('self.exists_one(l2, l1.port == l2.port') },
    {
      addresses: withRules(list(requestedAddress, 16), unique('IPAddress'), unique('Hostname')),
      infrastructure: object(
        {},
        {
          labels: metadataMap('Label', text(0, 63, '^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$'), 8),
          annotations: metadataMap('Annotation', annotationValue, 16),
          parametersRef: localReference,
        },
      ),
      allowedListeners: object({}, { namespaces: namespaces('None', 'All', 'Selector', 'Same', 'None') }),
      tls: gatewayTls,
    },
  ),
  status: withDefault(
    { conditions: pending },
    object(
      {},
      {
        addresses: list(givenAddress, 16),
        conditions: withDefault(pending, conditions()),
        listeners: listBy('name', listenerStatus, 64),
        attachedListenerSets: integer(),
      },
    ),
  ),
});

export const listenerSetDefinition = define({
  kind: 'ListenerSet',
  plural: 'listenersets',
  shortNames: ['lset'],
  description: 'Adds listeners to a Gateway that allows it.',
  versions: ['v1'],
  stored: 'v1',
  columns: ['Accepted', 'Programmed'].map((type) => column(type, `.status.conditions[?(@.type=="${type}")].status`)),
  spec: object({
    parentRef: object(
      { name: objectName },
      { group: withDefault(gatewayGroup, groupName), kind: withDefault('Gateway', kindName), namespace: namespaceName },
    ),
    listeners: listenersWith('!has(l1.port) || self.exists_one(l2, has(l2.port) && l1.port == l2.port'),
  }),
  status: withDefault(
    { conditions: pending },
    object({}, { conditions: withDefault(pending, conditions()), listeners: listBy('name', listenerStatus, 64) }),
  ),
});
