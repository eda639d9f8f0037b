import { getOwn } from '@trireme/base';
import { configmaps, networkpolicies } from '@trireme/schema/resources';
import type { Container, Pod } from '@trireme/schema/types/core/v1';
import { isolationOf } from '@trireme/service-proxy';
import { distinct, type Finding } from '../finding.ts';
import type { Inquiry } from '../inquiry.ts';
import { isErrorLine } from '../pod/log-lines.ts';
import { collect, get, list, type Reading } from '../reads.ts';
import {
  type Address,
  addressesIn,
  distinctAddresses,
  isLookupError,
  isLoopback,
  isNetworkError,
} from './addresses-in.ts';
import { deniedBy } from './policies.ts';
import { reach } from './reach.ts';
import { dnsObstacles } from './resolve-name.ts';

const maxAddresses = 5;

/**
 * Finds the reasons why a container cannot reach its dependencies. The function checks the addresses in the network errors of the
 * log. If these errors name no address, or if the log has no error, it checks the addresses in the command and the variables.
 */
export function* unreachableDependencies(
  pod: Pod,
  container: Container,
  log: readonly string[],
  inquiry: Inquiry,
): Reading<readonly Finding[]> {
  const errors = log.filter(isNetworkError);
  if (errors.length === 0 && log.some(isErrorLine)) return [];
  const logged = distinctAddresses(withoutSearchPath(errors.toReversed().flatMap(addressesIn), pod));
  const check = (addresses: readonly Address[]) =>
    collect(addresses.slice(0, maxAddresses), function* (address) {
      return (yield* reach(pod, address, inquiry)).causes;
    });
  const causes = yield* check(logged.length > 0 ? logged : yield* configuredAddresses(pod, container));
  if (causes.length > 0 || errors.length === 0) return distinct(causes);
  const dns = errors.some(isLookupError) ? yield* dnsObstacles(pod, inquiry) : [];
  if (dns.length > 0 || logged.length > 0) return dns;
  const egress = isolationOf(
    pod,
    'egress',
    (yield* list(networkpolicies, { namespace: pod.metadata.namespace })) ?? [],
  );
  const isClosed = egress.policies.length > 0 && egress.rules.length === 0;
  return isClosed ? [deniedBy({ ...egress, direction: 'egress', isByPort: false }, pod, 'anything')] : [];
}

/** A resolver can log one name for each search domain. This function replaces these names with the name that the program requested. */
function withoutSearchPath(addresses: readonly Address[], { metadata }: Pod): readonly Address[] {
  const hosts = addresses.map(({ host }) => host);
  const asked = hosts
    .filter((host) => host.endsWith('.cluster.local'))
    .map((host) => host.slice(0, -'.cluster.local'.length))
    .filter((name) =>
      [`${name}.svc`, `${name}.${metadata.namespace}.svc`].some((tried) => hosts.includes(`${tried}.cluster.local`)),
    )
    .toSorted((a, b) => a.length - b.length);
  return addresses.map((each) => ({
    ...each,
    host: asked.find((name) => each.host.startsWith(`${name}.`)) ?? each.host,
  }));
}

function* configuredAddresses(pod: Pod, container: Container): Reading<readonly Address[]> {
  const variables = yield* variablesOf(pod, container);
  const known = new Map([
    ['KUBERNETES_SERVICE_HOST', 'kubernetes.default.svc'],
    ['KUBERNETES_SERVICE_PORT', '443'],
    ...variables,
  ]);
  const expanded = (text: string): string =>
    text.slice(0, 4000).replace(/\$[({]?(\w+)[)}]?/g, (whole, name: string) => known.get(name)?.slice(0, 300) ?? whole);
  const fromVariables = [...variables].flatMap(([name, value]): readonly Address[] => {
    if (/LISTEN|BIND|ADVERTISE|PUBLIC|EXTERNAL|PROXY|ALLOWED/.test(name)) return [];
    const [, prefix] = /^(.*)HOST(?:NAME)?$/.exec(name) ?? [];
    if (prefix && /^[a-z][a-z0-9.-]*$/.test(value))
      return [{ host: value, port: Number(variables.get(`${prefix}PORT`)) || undefined }];
    return /HOST|ADDR|SERVER|ENDPOINT|URL|URI|DSN|BROKER/.test(name) ? addressesIn(expanded(value)) : [];
  });
  const command = expanded([...(container.command ?? []), ...(container.args ?? [])].join(' '));
  // A loopback or wildcard address in a setting is usually the program's own listen address.
  return distinctAddresses([...addressesIn(command), ...fromVariables]).filter(
    ({ host }) => !isLoopback(host) && host !== '0.0.0.0',
  );
}

/** The variables whose values are in the pod or in ConfigMaps. */
function* variablesOf({ metadata }: Pod, { env = [], envFrom = [] }: Container): Reading<ReadonlyMap<string, string>> {
  function* dataOf(name: string | undefined): Reading<Readonly<Record<string, string>>> {
    const map = name ? yield* get(configmaps, name, metadata.namespace) : undefined;
    return (typeof map === 'object' && map.data) || {};
  }
  const variables = new Map<string, string>();
  for (const { configMapRef, prefix = '' } of envFrom)
    for (const [key, value] of Object.entries(yield* dataOf(configMapRef?.name))) variables.set(prefix + key, value);
  for (const { name, value, valueFrom: { configMapKeyRef: from } = {} } of env) {
    const text = value ?? (from && getOwn(yield* dataOf(from.name), from.key));
    if (typeof text === 'string') variables.set(name, text);
  }
  return variables;
}
