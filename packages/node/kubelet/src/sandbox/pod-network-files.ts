import { parseIp, someCidrContains } from '@trireme/base';
import type { Pod } from '@trireme/schema/types/core/v1';

export interface DnsSettings {
  readonly servers: readonly string[];
  readonly searches: readonly string[];
  readonly options: readonly string[];
}

export interface ClusterDns {
  readonly servers: readonly string[];
  /** 'cluster.local' */
  readonly domain: string;
  /** The resolv.conf of the node. */
  readonly node: DnsSettings;
}

/** The limits of resolv.conf in the C library, which ignores further servers, and aborts at a longer domain. */
const maxServers = 3;
const maxSearches = 32;
const maxDomainLength = 253;
const maxSearchLineLength = 2048;

/** The resolv.conf of a pod: its dnsPolicy, changed by its dnsConfig, and cut to the limits of that file. */
export function podDns(pod: Pod, cluster: ClusterDns): DnsSettings {
  const { servers, searches, options } = wantedDns(pod, cluster);
  const kept = searches.slice(0, maxSearches).filter((domain) => domain.length <= maxDomainLength);
  while (kept.join(' ').length > maxSearchLineLength) kept.pop();
  return { servers: servers.slice(0, maxServers), searches: kept, options };
}

/** Upstream's messages about the parts that `podDns` leaves out. */
export function dnsWarnings(pod: Pod, cluster: ClusterDns): readonly string[] {
  const [wanted, applied] = [wantedDns(pod, cluster), podDns(pod, cluster)];
  const texts = {
    servers: 'Nameserver limits were exceeded, some nameservers have been omitted, the applied nameserver line is',
    searches: 'Search Line limits were exceeded, some search paths have been omitted, the applied search line is',
  };
  return (['servers', 'searches'] as const)
    .filter((part) => applied[part].length < wanted[part].length)
    .map((part) => `${texts[part]}: ${applied[part].join(' ')}`);
}

function wantedDns(pod: Pod, cluster: ClusterDns): DnsSettings {
  const base = policySettings(pod, cluster);
  const config = pod.spec.dnsConfig;
  if (!config) return base;
  const asked = new Map((config.options ?? []).map((option) => [option.name ?? '', option.value]));
  const kept = base.options.filter((option) => !asked.has(option.split(':')[0] as string));
  const added = [...asked].map(([name, value]) => (value ? `${name}:${value}` : name));
  return {
    servers: unique([...base.servers, ...(config.nameservers ?? [])]),
    searches: unique([...base.searches, ...(config.searches ?? [])]),
    options: [...kept, ...added],
  };
}

function policySettings(pod: Pod, { servers, domain, node }: ClusterDns): DnsSettings {
  const { dnsPolicy = 'ClusterFirst', hostNetwork } = pod.spec;
  if (dnsPolicy === 'None') return { servers: [], searches: [], options: [] };
  const clusterFirst = dnsPolicy === 'ClusterFirstWithHostNet' || (dnsPolicy === 'ClusterFirst' && !hostNetwork);
  // Without a cluster DNS, pods use the DNS of the node.
  if (!clusterFirst || servers.length === 0) return node;
  const inCluster = [`${pod.metadata.namespace}.svc.${domain}`, `svc.${domain}`, domain];
  return { servers, searches: unique([...inCluster, ...node.searches]), options: ['ndots:5'] };
}

function unique(items: readonly string[]): readonly string[] {
  return [...new Set(items)];
}

/** The hostname of a pod, cut to the 63 characters of a Linux hostname, and its domain if the pod has a subdomain. */
function podHostname(pod: Pod, clusterDomain: string): { readonly hostname: string; readonly domain: string } {
  const { hostnameOverride, subdomain } = pod.spec;
  const hostname = (hostnameOverride || pod.spec.hostname || pod.metadata.name).slice(0, 63).replace(/[-.]+$/, '');
  if (hostnameOverride || !subdomain) return { hostname, domain: '' };
  return { hostname, domain: `${subdomain}.${pod.metadata.namespace}.svc.${clusterDomain}` };
}

const maxFqdnLength = 64;

/**
 * The hostname for the sandbox. Empty on the host network, where the pod has the hostname of the node. Throws if the kernel
 * would refuse the name.
 */
export function sandboxHostname(pod: Pod, clusterDomain: string): string {
  if (pod.spec.hostNetwork) return '';
  const { hostname, domain } = podHostname(pod, clusterDomain);
  const name = pod.spec.setHostnameAsFQDN && domain ? `${hostname}.${domain}` : hostname;
  if (name.length <= maxFqdnLength) return name;
  throw new Error(
    `failed to construct FQDN from pod hostname and cluster domain, FQDN ${name} is too long (${maxFqdnLength} characters is the max, ${name.length} characters requested)`,
  );
}

/** The /etc/hosts of a pod. On the host network it begins with the node's file. */
export function hostsFile(pod: Pod, podIps: readonly string[], clusterDomain: string, nodeHosts: string): string {
  const lines: string[] = [];
  if (pod.spec.hostNetwork) {
    lines.push('# Kubernetes-managed hosts file (host network).', nodeHosts.trimEnd());
    // Programs resolve their own host name. Nodes that share a machine are not in its file.
    const { nodeName } = pod.spec;
    const isListed = nodeHosts
      .replace(/#.*/g, '')
      .toLowerCase()
      .split(/\s+/)
      .some((word) => word === nodeName);
    if (nodeName && !isListed) for (const ip of podIps) lines.push(`${ip}\t${nodeName}`);
  } else {
    lines.push(
      '# Kubernetes-managed hosts file.',
      '127.0.0.1\tlocalhost',
      '::1\tlocalhost ip6-localhost ip6-loopback',
      'fe00::0\tip6-localnet',
      'fe00::0\tip6-mcastprefix',
      'fe00::1\tip6-allnodes',
      'fe00::2\tip6-allrouters',
    );
    const { hostname, domain } = podHostname(pod, clusterDomain);
    for (const ip of podIps) lines.push(domain ? `${ip}\t${hostname}.${domain}\t${hostname}` : `${ip}\t${hostname}`);
  }
  const aliases = pod.spec.hostAliases ?? [];
  if (aliases.length > 0) lines.push('', '# Entries added by HostAliases.');
  for (const { ip, hostnames = [] } of aliases) lines.push([ip, ...hostnames].join('\t'));
  return `${lines.join('\n')}\n`;
}

/** A warning for each address of a pod outside the cluster's ranges. */
export function rangeWarnings(podIps: readonly string[], ranges: readonly string[]): readonly string[] {
  return podIps.flatMap((text) => {
    const address = parseIp(text);
    if (!address || someCidrContains(ranges, address)) return [];
    return `The network plugin chose the address ${text}. Cluster DNS refuses it, and --egress off does not restrict it. Give the plugin the cluster's range, ${ranges.join()}`;
  });
}
