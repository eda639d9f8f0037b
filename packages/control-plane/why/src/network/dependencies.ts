import { parseIp } from '@trireme/base';
import { networkpolicies, services } from '@trireme/schema/resources';
import type { Container, Pod } from '@trireme/schema/types/core/v1';
import { isolationOf } from '@trireme/service-proxy';
import type { Lookup } from '@trireme/telemetry';
import { isCurrent } from '../evidence/pod-limits.ts';
import { asGuess, distinct, type Finding, failing, withDetails } from '../finding.ts';
import type { Inquiry } from '../inquiry.ts';
import { isErrorLine, isMildLine } from '../pod/log-lines.ts';
import { mountedFiles, variablesOf } from '../pod/settings.ts';
import { collect, hintedNames, list, podEvidence, type Reading } from '../reads.ts';
import { listed, present } from '../wording.ts';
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
import { dnsObstacles, resolveName } from './resolve-name.ts';

const maxAddresses = 5;

/**
 * Finds the reasons why a container cannot reach its dependencies. The function checks the addresses in the network errors of the
 * log. If these errors name no address, or if the log has no error, it checks the names that the node's DNS could not
 * answer, then the addresses in the command and the variables, and then its other peers.
 */
export function* unreachableDependencies(
  pod: Pod,
  container: Container,
  log: readonly string[],
  inquiry: Inquiry,
): Reading<readonly Finding[]> {
  const proxied = yield* proxiedRequests(pod, container, log);
  const causes = proxied.length > 0 ? proxied : yield* ofNamedAddresses(pod, container, log, inquiry);
  return causes.length > 0 || (log.some((line) => isErrorLine(line) && !isMildLine(line)) && !log.some(isNetworkError))
    ? causes
    : yield* blockedPeers(pod, container, log, inquiry);
}

function* ofNamedAddresses(
  pod: Pod,
  container: Container,
  log: readonly string[],
  inquiry: Inquiry,
): Reading<readonly Finding[]> {
  const errors = log.filter(isNetworkError);
  const logged = distinctAddresses(withoutSearchPath(errors.toReversed().flatMap(addressesIn), pod));
  const check = (addresses: readonly Address[]) =>
    collect(addresses.slice(0, maxAddresses), function* (address) {
      return (yield* reach(pod, address, inquiry)).causes;
    });
  const ofLog = yield* check(logged);
  if (ofLog.length > 0) return distinct(ofLog);
  const lookups = yield* failingLookups(
    pod,
    log,
    inquiry,
    logged.length > 0 || (errors.length === 0 && log.some(isErrorLine)),
  );
  if (lookups.length > 0 || (errors.length === 0 && log.some(isErrorLine))) return lookups;
  const configured = logged.length > 0 ? [] : yield* check(yield* configuredAddresses(pod, container));
  // Nothing shows that the program has tried these addresses.
  const causes =
    errors.length > 0 ? configured : configured.filter(({ reason }) => reason !== 'WaitsForItself').map(asGuess);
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

/**
 * The causes of the lookups that the node has seen fail. Many programs try names that they do not need, so a name that the log
 * does not have is only a guess, and is left out with `onlyLogged`.
 */
export function* failingLookups(
  pod: Pod,
  log: readonly string[],
  inquiry: Inquiry,
  onlyLogged: boolean,
): Reading<readonly Finding[]> {
  const failed = ((yield* podEvidence(pod))?.failedLookups ?? []).filter((each) => isCurrent(each, inquiry));
  const words = new Set(log.flatMap((line) => line.toLowerCase().split(/[^\w.-]+|\.+(?!\w)/)));
  const logged = failed.filter(({ name }) => words.has(name));
  const chosen = logged.length > 0 || onlyLogged ? logged : failed;
  const causes = yield* collect(chosen.slice(0, 2), (lookup) => explainLookup(pod, lookup, inquiry));
  return distinct(logged.length > 0 ? causes : causes.map(asGuess));
}

function* explainLookup(pod: Pod, { name, code, isBare }: Lookup, inquiry: Inquiry): Reading<readonly Finding[]> {
  const seen = `the DNS of ${pod.spec.nodeName} answers ${code} for ${name}`;
  const resolved = yield* resolveName(pod, name);
  if (resolved.type === 'failure') return resolved.causes.map((cause) => withDetails(cause, [seen]));
  if (resolved.type === 'service' && isBare && !name.includes('.svc.')) {
    return [
      failing(pod, 'NoSearchDomain', `looks up ${name} without the search domains, so the short name gets no address`, {
        details: [seen],
        next: `Write the full name: ${resolved.service.metadata.name}.${resolved.service.metadata.namespace}.svc.cluster.local. Some resolvers, such as that of nginx, ignore search domains, and dnsConfig can change them.`,
      }),
    ];
  }
  // The name exists by now, unless its Service is headless and has no ready pod.
  if (resolved.type === 'service' && !/\.svc\.(?!cluster\.local$)/.test(name))
    return (yield* reach(pod, { host: name }, inquiry)).causes;
  const [first] = name.split('.');
  const meant = (yield* hintedNames(services, {})).filter(({ metadata }) => metadata.name === first);
  const names = meant.map(({ metadata }) => `${first}.${metadata.namespace}.svc`);
  return [
    failing(pod, 'NameNotResolved', `looks up ${name}, and gets no address`, {
      details: present(
        seen,
        /\.svc\.(?!cluster\.local$)/.test(name) && 'it does not end in the default domain of a cluster, cluster.local',
        names.length > 0 && `similar names of Services: ${listed(names)}`,
      ),
      next:
        code === 'NXDOMAIN' || names.length > 0
          ? 'Correct the name, with its namespace and its domain.'
          : 'Correct the name. If it is one outside the cluster, check the DNS servers of the node, and that egress is on.',
    }),
  ];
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
  const variables = new Map((yield* variablesOf(pod, container)).map(({ name, value }) => [name, value]));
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

/** The addresses of existing Services that the container seems to use: by its node's evidence, its log, its probes or its settings. */
export function* servicesInUse(pod: Pod, container: Container, log: readonly string[]) {
  const commands = [container.startupProbe, container.livenessProbe, container.readinessProbe].flatMap(
    (probe) => probe?.exec?.command?.join(' ') ?? [],
  );
  const files = (yield* mountedFiles(pod, container)).slice(0, 5).map(({ value }) => value.slice(0, 4000));
  const all = distinctAddresses([
    ...[...log.toReversed(), ...commands].flatMap(addressesIn),
    ...(yield* configuredAddresses(pod, container)),
    ...((yield* podEvidence(pod))?.peers ?? []),
    ...files.flatMap(addressesIn),
  ]).filter(({ host }) => !parseIp(host) && !isLoopback(host));
  const found = yield* collect(all.slice(0, 2 * maxAddresses), function* (address) {
    const resolved = yield* resolveName(pod, address.host);
    return resolved.type === 'service' ? [{ address, service: resolved.service }] : [];
  });
  return found.filter(
    ({ service }, at) => found.findIndex((each) => each.service.metadata.uid === service.metadata.uid) === at,
  );
}

/** The obstacles of the connections that hang right now. Without such a connection, guesses about the Services in use and the API. */
export function* blockedPeers(
  pod: Pod,
  container: Container,
  log: readonly string[],
  inquiry: Inquiry,
): Reading<readonly Finding[]> {
  const hanging = distinctAddresses((yield* podEvidence(pod))?.peers?.filter(({ port }) => port) ?? []);
  const seen = yield* collect(hanging.slice(0, maxAddresses), function* (address) {
    const { causes } = yield* reach(pod, address, inquiry);
    return causes.map((cause) =>
      withDetails(cause, [`its connection to ${address.host}:${address.port} gets no answer`]),
    );
  });
  if (seen.length > 0) return distinct(seen);
  const used = (yield* servicesInUse(pod, container, log)).map(({ address }) => address);
  const usesApi = log.some(isNetworkError) && log.some((line) => /kubernetes|k8s\.io|leader ?election/i.test(line));
  const guessed = yield* collect(
    [...used, ...(usesApi ? [{ host: 'kubernetes.default.svc', port: 443 }] : [])],
    function* (address) {
      return (yield* reach(pod, address, inquiry)).causes.filter(({ reason }) => reason !== 'WaitsForItself');
    },
  );
  return distinct(guessed).map(asGuess);
}

/** A guess, if an error names the container's HTTP proxy. */
function* proxiedRequests(pod: Pod, container: Container, log: readonly string[]): Reading<readonly Finding[]> {
  const errors = log.filter((line) => isErrorLine(line) || isNetworkError(line));
  const variables = errors.length > 0 ? yield* variablesOf(pod, container) : [];
  const proxy = variables.find(({ name, value }) => /^(https?|all)_proxy$/i.test(name) && value);
  const [address] = addressesIn(proxy?.value ?? '');
  if (!proxy || !errors.some((line) => /proxy|tunnel/i.test(line) || (address && line.includes(address.host))))
    return [];
  const exempt = variables.find(({ name }) => /^no_proxy$/i.test(name))?.value;
  return [
    failing(
      pod,
      'ProxyInTheWay',
      `sets ${proxy.name}, so requests within the cluster also go to that proxy unless NO_PROXY has their host`,
      {
        isGuess: true,
        details: [`NO_PROXY is ${exempt || 'not set'}`],
        next: 'Add the host as the program writes it to NO_PROXY, with .svc, .cluster.local and the addresses of Services. Check also that the proxy works.',
      },
    ),
  ];
}
