import { define } from './define.ts';
import { backendReference, hostname, sectionName, subdomain } from './references.ts';
import { parentRefs, routeStatus } from './route.ts';
import { integer, list, object, type Schema, withDefault, withRules } from './schema.ts';

const backendRefs = list(backendReference({ weight: withDefault(1, integer(0, 1_000_000)) }), 16, 1);
const rules = list(object({ backendRefs }, { name: sectionName }), 1, 1);

function defineStreamRoute(kind: string, description: string, required: Readonly<Record<string, Schema>> = {}) {
  const spec = object({ ...required, rules }, { parentRefs });
  const plural = `${kind.toLowerCase()}s`;
  return define({ kind, plural, description, versions: ['v1'], stored: 'v1', spec, status: routeStatus });
}

const isSubdomain = `matches('^(${subdomain.replaceAll('\\', '\\\\')})$')`;

const hostnames = withRules(
  list(hostname, 1024, 1),
  ['Hostnames cannot contain an IP', 'self.all(h, !isIP(h))'],
  ['Hostnames must be valid based on RFC-1123', `self.all(h, !h.contains('*') ? h.${isSubdomain} : true)`],
  [
    'Wildcards on hostnames must be the first label, and the rest of hostname must be valid based on RFC-1123',
    `self.all(h, h.contains('*') ? (h.startsWith('*.') && h.substring(2).${isSubdomain}) : true)`,
  ],
);

export const tlsRouteDefinition = defineStreamRoute(
  'TLSRoute',
  'Sends TLS connections to Services by their server name.',
  { hostnames },
);
export const tcpRouteDefinition = defineStreamRoute('TCPRoute', 'Sends the TCP connections of a listener to Services.');
export const udpRouteDefinition = defineStreamRoute('UDPRoute', 'Sends the UDP datagrams of a listener to Services.');
