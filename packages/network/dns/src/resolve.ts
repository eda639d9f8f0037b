import { addressOfLabel, parseReverseName, type ReverseName } from './addresses.ts';
import { maxAliases, rewriteOf, zoneOf } from './custom-dns.ts';
import { type Answer, type DnsRecord, fitsMessage, refusal } from './records.ts';
import type { DnsEndpoint, DnsService, DnsView } from './view.ts';
import { addressRecord, type Host, hostRecords, type ResolveOptions, soa } from './zone-records.ts';

export interface Question {
  /** Lower case, without the final dot. */
  readonly name: string;
  /** 'A' */
  readonly type: string;
}

export interface Resolution {
  readonly answer: Answer;
  /** The name outside the cluster to which the last CNAME of the answer points. */
  readonly leadsTo?: string | undefined;
  /** The cluster has no name for this address, but another server may have one. */
  readonly mayForward?: boolean | undefined;
}

/** The result of a lookup. */
type Finding =
  | { readonly found: 'nothing' }
  /** The name exists, but has no records of the requested type. */
  | { readonly found: 'empty' }
  | { readonly found: 'hosts'; readonly hosts: readonly Host[] }
  | { readonly found: 'alias'; readonly target: string }
  | { readonly found: 'records'; readonly records: readonly DnsRecord[]; readonly additionals?: readonly DnsRecord[] };

const schemaVersion = '1.1.0';

/** Resolves a name of the cluster (Kubernetes DNS-Based Service Discovery 1.1.0), a custom host or a rewrite. Undefined for other names. */
export function resolve(question: Question, view: DnsView, options: ResolveOptions): Resolution | undefined {
  const { ttlSeconds } = options;
  const reverse = parseReverseName(question.name);
  if (reverse) return resolveReverse(question, reverse, view, options);
  const records: DnsRecord[] = [];
  let { name } = question;
  for (let aliases = 0; aliases <= maxAliases; aliases++) {
    const finding = findCustom(name, options) ?? findInCluster({ ...question, name }, view, options);
    if (!finding) {
      // The question itself is outside the cluster, or an alias points there.
      return aliases === 0 ? undefined : { answer: positive(records), leadsTo: name };
    }
    if (finding.found !== 'alias') return { answer: conclude(finding, { ...question, name }, records, view, options) };
    // The API accepts labels of any length in an external name.
    if (!fitsMessage(finding.target)) break;
    records.push({ name, ttl: ttlSeconds, type: 'CNAME', data: finding.target });
    if (question.type === 'CNAME') return { answer: positive(records) };
    name = finding.target;
  }
  return { answer: refusal('SERVFAIL') };
}

function findCustom(name: string, { custom }: ResolveOptions): Finding | undefined {
  const addresses = custom?.hosts.get(name);
  if (addresses) return hostsOf(addresses.map((address) => ({ address, name: '', ports: [] })));
  const target = custom && rewriteOf(name, custom);
  return target === undefined ? undefined : { found: 'alias', target };
}

/** A custom zone takes names from the cluster only if it lies within the cluster's domain. */
function findInCluster({ name, type }: Question, view: DnsView, options: ResolveOptions): Finding | undefined {
  const { clusterDomain, custom } = options;
  const labels = labelsBelow(name, clusterDomain);
  if (!labels || (custom && labelsBelow(zoneOf(name, custom) ?? '', clusterDomain))) return undefined;
  return find(labels, view, options, type);
}

/** The labels of a name before those of the zone; undefined for a name outside the zone. */
function labelsBelow(name: string, zone: string): readonly string[] | undefined {
  if (name === zone) return [];
  return name.endsWith(`.${zone}`) ? name.slice(0, -zone.length - 1).split('.') : undefined;
}

function find(labels: readonly string[], view: DnsView, options: ResolveOptions, type: string): Finding {
  const kind = labels.at(-1);
  if (kind === undefined) return findApex(view, options, type);
  const rest = labels.slice(0, -1);
  if (kind === 'svc') return findService(rest, view, options);
  if (kind === 'pod') return findPod(rest, view);
  if (labels.length === 1 && kind === 'dns-version') return findVersion(options, type);
  if (labels.join('.') === 'ns.dns') return findNameServer(view);
  return kind === 'dns' && labels.length === 1 ? { found: 'empty' } : { found: 'nothing' };
}

/** Below `svc` the number of labels distinguishes namespaces, Services, hosts and ports. */
function findService(labels: readonly string[], view: DnsView, options: ResolveOptions): Finding {
  const [namespace, name, ...before] = labels.toReversed();
  if (namespace === undefined) return { found: 'empty' };
  if (name === undefined) return view.hasNamespace(namespace) ? { found: 'empty' } : { found: 'nothing' };
  const service = view.service(namespace, name);
  if (!service || before.length > 2) return { found: 'nothing' };
  const domain = `${name}.${namespace}.svc.${options.clusterDomain}`;
  const [first, second] = before;
  if (second !== undefined) return hostsOf(portHosts(service, view, domain, second, first ?? ''));
  if (first !== undefined) {
    const { externalName } = service;
    if (externalName !== undefined) return { found: 'nothing' };
    return hostsOf(endpointHosts(view, service, domain).filter((host) => host.name === `${first}.${domain}`));
  }
  if (service.externalName !== undefined) return { found: 'alias', target: service.externalName };
  return hostsOf(serviceHosts(service, view, domain));
}

/** The hosts that have the port '_http' with the protocol '_tcp', reduced to this port. */
function portHosts(service: DnsService, view: DnsView, domain: string, port: string, protocol: string): Host[] {
  if (!port.startsWith('_') || !protocol.startsWith('_')) return [];
  return serviceHosts(service, view, domain).flatMap((host) => {
    const ports = host.ports.filter((each) => `_${each.name}` === port && `_${each.protocol}` === protocol);
    return ports.length === 0 ? [] : [{ ...host, ports }];
  });
}

function serviceHosts(service: DnsService, view: DnsView, domain: string): readonly Host[] {
  if (service.clusterIps.length === 0) return endpointHosts(view, service, domain);
  return service.clusterIps.map((address) => ({ address, name: domain, ports: service.ports }));
}

function endpointHosts(view: DnsView, { namespace, name }: DnsService, domain: string): readonly Host[] {
  return view
    .endpoints(namespace, name)
    .map(({ address, label, ports }: DnsEndpoint) => ({ address, name: `${label}.${domain}`, ports }));
}

function hostsOf(hosts: readonly Host[]): Finding {
  return hosts.length === 0 ? { found: 'nothing' } : { found: 'hosts', hosts };
}

/** Answers for every address without a check that such a pod exists, since the name itself contains the address. */
function findPod(labels: readonly string[], view: DnsView): Finding {
  const [namespace, label, ...before] = labels.toReversed();
  if (namespace === undefined) return { found: 'empty' };
  if (label === undefined) return view.hasNamespace(namespace) ? { found: 'empty' } : { found: 'nothing' };
  const address = before.length === 0 ? addressOfLabel(label) : undefined;
  return address === undefined ? { found: 'nothing' } : hostsOf([{ address, name: '', ports: [] }]);
}

function findApex(view: DnsView, options: ResolveOptions, type: string): Finding {
  const { clusterDomain, ttlSeconds } = options;
  if (type === 'SOA') return { found: 'records', records: [soa(clusterDomain, view, options)] };
  if (type !== 'NS') return { found: 'empty' };
  const server = `ns.dns.${clusterDomain}`;
  return {
    found: 'records',
    records: [{ name: clusterDomain, ttl: ttlSeconds, type: 'NS', data: server }],
    additionals: nameServerAddresses(view).flatMap((address) => addressRecord(server, address, ttlSeconds)),
  };
}

function findNameServer(view: DnsView): Finding {
  const addresses = nameServerAddresses(view);
  return { found: 'hosts', hosts: addresses.map((address) => ({ address, name: '', ports: [] })) };
}

function nameServerAddresses(view: DnsView): readonly string[] {
  return view.service('kube-system', 'kube-dns')?.clusterIps ?? [];
}

function findVersion({ clusterDomain, ttlSeconds }: ResolveOptions, type: string): Finding {
  if (type !== 'TXT') return { found: 'empty' };
  const name = `dns-version.${clusterDomain}`;
  return { found: 'records', records: [{ name, ttl: ttlSeconds, type: 'TXT', data: schemaVersion }] };
}

function conclude(
  finding: Exclude<Finding, { found: 'alias' }>,
  { name, type }: Question,
  aliases: readonly DnsRecord[],
  view: DnsView,
  options: ResolveOptions,
): Answer {
  const { clusterDomain, ttlSeconds } = options;
  const negative = (code: 'NOERROR' | 'NXDOMAIN'): Answer => ({
    ...positive(aliases),
    code,
    // Resolvers reject the SOA record of a zone that does not contain the name, as that of a custom host.
    authorities: [soa(labelsBelow(name, clusterDomain) ? clusterDomain : name, view, options)],
  });
  if (finding.found === 'nothing') return negative('NXDOMAIN');
  if (finding.found === 'empty') return negative('NOERROR');
  const { records, additionals = [] } =
    finding.found === 'records' ? finding : hostRecords(finding.hosts, name, type, ttlSeconds);
  if (records.length === 0) return negative('NOERROR');
  return { ...positive([...aliases, ...records]), additionals };
}

function resolveReverse(
  { name, type }: Question,
  { zone, address }: ReverseName,
  view: DnsView,
  options: ResolveOptions,
): Resolution {
  const { clusterDomain, ttlSeconds: ttl } = options;
  const hostName = options.custom?.hostNames.get(address);
  const own = view.namesOf(address).map((labels) => `${labels.join('.')}.${clusterDomain}`);
  const names = own.length === 0 && hostName ? [hostName] : own;
  const negative = { ...positive([]), authorities: [soa(zone, view, options)] };
  if (names.length === 0) return { answer: { ...negative, code: 'NXDOMAIN' }, mayForward: true };
  if (type !== 'PTR') return { answer: negative };
  const records = names.map((data): DnsRecord => ({ name, ttl, type: 'PTR', data }));
  return { answer: positive(records) };
}

function positive(answers: readonly DnsRecord[]): Answer {
  return { code: 'NOERROR', authoritative: true, answers, authorities: [], additionals: [] };
}
