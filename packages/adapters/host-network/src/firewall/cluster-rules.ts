import { shortTag } from '@trireme/adapter-containerd';
import { type IpFamily, ipFamilyOf } from '@trireme/base';

/** The traffic of a cluster's nodes and pods, which the firewalls of a machine must accept. */
export interface ClusterTraffic {
  /** Identifies the cluster's rules; unique on the machine. */
  readonly name: string;
  /** All of one IP family. */
  readonly ranges: readonly string[];
  /** A text that changes when the ranges of this name change, so that the rules in chains of nftables are replaced. */
  readonly revision?: string | undefined;
  /** The only link on which packets of these ranges reach the machine itself. Default: any. */
  readonly link?: string | undefined;
}

/** Packets through the machine, and packets for the machine itself, such as queries to the node's DNS. */
export const hooks = ['forward', 'input'] as const;
type Hook = (typeof hooks)[number];

/** The names of the IP families in nft. */
export const familyKeywords = { IPv4: 'ip', IPv6: 'ip6' } as const;

/** The programs for the rules of a family. */
export const iptablesPrograms = { IPv4: 'iptables', IPv6: 'ip6tables' } as const;

export function familyOf({ ranges: [range = ''] }: ClusterTraffic): IpFamily {
  return ipFamilyOf(range);
}

/** Service proxies set this bit in the mark of packets that must be masqueraded. */
const masqueradeMark = '0x4000';

/** Chains of iptables have at most 28 characters. */
export function iptablesChain({ name }: Pick<ClusterTraffic, 'name'>, hook: Hook): string {
  return `TRIREME-${hook === 'input' ? 'IN-' : ''}${shortTag(name)}`;
}

/**
 * Input of `iptables-restore --noflush` that creates the chain or replaces its rules, and leads packets to it; '' if the built-in chain
 * stops nothing. `listing` is the output of `iptables -S` for the built-in chain.
 */
export function iptablesScript(traffic: ClusterTraffic, hook: Hook, listing: string): string {
  const [builtIn, chain] = [hook.toUpperCase(), iptablesChain(traffic, hook)];
  if (listing.trim() === `-P ${builtIn} ACCEPT`) return '';
  const input = traffic.ranges.map((range) => `${traffic.link ? `-i ${traffic.link} ` : ''}-s ${range}`);
  const forward = [
    ...traffic.ranges.flatMap((range) => [`-s ${range}`, `-d ${range}`]),
    // The endpoint of a node port may be a pod on another node's host network.
    `-m mark --mark ${masqueradeMark}/${masqueradeMark}`,
    '-m conntrack --ctstate RELATED,ESTABLISHED',
  ];
  const rules = { input, forward }[hook].map((rule) => `-A ${chain} ${rule} -j ACCEPT`);
  return ['*filter', `:${chain} - [0:0]`, ...rules, ...placeJump(builtIn, chain, listing), 'COMMIT', ''].join('\n');
}

/** Rules by which other container networks enforce their isolation and their network policies. */
const isolatingRule = / -j (DOCKER|cali-|KUBE-ROUTER-|WEAVE-NPC|NETAVARK_)/;

/** Commands that put the jump to `chain` before the rules of a firewall, but after those that isolate: it would switch them off. */
function placeJump(builtIn: string, chain: string, listing: string): readonly string[] {
  const jump = `-A ${builtIn} -j ${chain}`;
  const rules = listing.split('\n').filter((line) => line.startsWith('-A '));
  const earlier = rules.filter((rule) => rule !== jump).findLastIndex((rule) => isolatingRule.test(rule)) + 1;
  if (rules.indexOf(jump) >= earlier) return [];
  const deletions = rules.filter((rule) => rule === jump).map(() => `-D ${builtIn} -j ${chain}`);
  return [...deletions, `-I ${builtIn} ${earlier + 1} -j ${chain}`];
}

/** The used part of the output of `nft --json list`. */
interface Listing {
  readonly nftables: readonly {
    readonly chain?: { family: string; table: string; name: string; hook?: string; policy?: string };
    readonly rule?: { family: string; table: string; chain: string; handle: number; comment?: string; expr?: unknown };
  }[];
}

/** These isolate containers, and a rule that accepts would switch that off. */
const isolatingTables = ['calico', 'docker-bridges', 'netavark'];

/**
 * The forward and input chains of the machine's firewalls, as arguments of nft: ['inet', 'filter', 'forward']. `listing` is the output of
 * `nft --json list chains`.
 */
export function foreignChains(listing: string, family: IpFamily): readonly (readonly string[])[] {
  return (JSON.parse(listing) as Listing).nftables.flatMap(({ chain }) => {
    if (!chain || !hooks.some((hook) => hook === chain.hook) || chain.table === 'firewalld') return [];
    if (![familyKeywords[family], 'inet'].includes(chain.family) || isOwnOrIptables(chain)) return [];
    return [[chain.family, chain.table, chain.name]];
  });
}

/** The names of firewalld's chains. Empty if it does not run in this network namespace. */
export function firewalldChains(listing: string): readonly string[] {
  return (JSON.parse(listing) as Listing).nftables.flatMap(({ chain }) =>
    chain?.table === 'firewalld' ? [chain.name] : [],
  );
}

/** iptables fails on its chains if they hold rules that nft added, so only iptables may change them. */
function isOwnOrIptables({ family, table, name }: { family: string; table: string; name: string }): boolean {
  return (
    /^trireme([-_]|$)/.test(table) ||
    (family !== 'inet' && /^(filter|mangle|nat|security) (FORWARD|INPUT)$/.test(`${table} ${name}`))
  );
}

/** Identifies this cluster's rules in the chains of other programs. */
function commentOf({ name }: Pick<ClusterTraffic, 'name'>, family: IpFamily): string {
  // A chain of the family inet can hold rules of IPv4 and of IPv6, so their comments differ.
  return family === 'IPv4' ? `trireme ${name}` : `trireme ${name} IPv6`;
}

/**
 * Commands that accept the traffic in a chain that drops or rejects packets; '' if no change is needed. Every chain of a hook
 * must accept a packet, so a rule in the cluster's own table is not enough. `listing` is the output of `nft --json list
 * chain`.
 */
export function nftInsertions(listing: string, traffic: ClusterTraffic): string {
  const { nftables } = JSON.parse(listing) as Listing;
  const comment = commentOf(traffic, familyOf(traffic)) + (traffic.revision ? ` #${shortTag(traffic.revision)}` : '');
  const ip = familyKeywords[familyOf(traffic)];
  const chain = nftables.find((each) => each.chain)?.chain;
  // Release 0.3 has added rules to them.
  if (chain && isolatingTables.includes(chain.table)) return nftDeletions(listing, traffic, familyOf(traffic));
  const rules = nftables.flatMap(({ rule }) => (rule ? [rule] : []));
  const refuses = chain?.policy === 'drop' || rules.some(({ expr }) => /"(drop|reject)":/.test(JSON.stringify(expr)));
  if (!chain || !refuses || rules.some((rule) => rule.comment === comment)) return '';
  const fromCluster = `${ip} saddr { ${traffic.ranges.join(', ')} }`;
  const input = [`${traffic.link ? `iifname "${traffic.link}" ` : ''}${fromCluster}`];
  const forward = [
    fromCluster,
    `${ip} daddr { ${traffic.ranges.join(', ')} }`,
    `meta mark and ${masqueradeMark} == ${masqueradeMark}`,
    'ct state established,related',
  ];
  const matches = chain.hook === 'input' ? input : forward;
  const at = `${chain.family} ${chain.table} ${chain.name}`;
  const insertions = matches.map((match) => `insert rule ${at} ${match} accept comment "${comment}"\n`);
  return nftDeletions(listing, traffic, familyOf(traffic)) + insertions.join('');
}

/** Commands that delete the cluster's rules from a chain. */
export function nftDeletions(listing: string, traffic: Pick<ClusterTraffic, 'name'>, family: IpFamily): string {
  const comment = commentOf(traffic, family);
  return (JSON.parse(listing) as Listing).nftables
    .flatMap(({ rule }) => (rule?.comment?.split(' #')[0] === comment ? [rule] : []))
    .map(({ family, table, chain, handle }) => `delete rule ${family} ${table} ${chain} handle ${handle}\n`)
    .join('');
}
