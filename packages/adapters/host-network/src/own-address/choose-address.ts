import { isSingleAddress } from '@trireme/adapter-system';
import { cidrContains, type IpFamily, ipFamilyOf, parseCidr, parseIp } from '@trireme/base';
import { podBridge } from '@trireme/ports';

/** An address on a link that is up and has a carrier. */
export interface LinkAddress {
  readonly address: string;
  readonly link: string;
  /** '10.0.0.1/24' */
  readonly cidr: string;
  /** An IPv6 address for privacy, or a deprecated one. It disappears within days. */
  readonly isTemporary?: boolean;
}

/** Where a part has its place in the network. The link is unknown if only a certificate tells the address. */
export interface HomeAddress {
  readonly address: string;
  readonly link?: string | undefined;
}

export interface AddressFacts {
  readonly own: readonly LinkAddress[];
  /** The links of the default routes, the preferred one first. */
  readonly defaultLinks: readonly string[];
  /** The addresses from which the kernel would reach the cluster. */
  readonly sources: readonly string[];
  /** The cluster has other machines, or the part is about to join one. */
  readonly hasPeers: boolean;
  readonly virtualAddress?: string | undefined;
  /** The families in which the part can listen, the preferred one first. */
  readonly families: readonly IpFamily[];
  readonly home?: HomeAddress | undefined;
  /** A socket can listen on the address of `home`. A card without a carrier keeps a static address. */
  readonly hasHomeAddress?: boolean;
  /** The address that the part uses, or used last. It differs from that of `home` while that is away. */
  readonly current?: string | undefined;
  /** For how long the choice has been 'wait'. */
  readonly waitedMs: number;
}

export type AddressChoice =
  /** 'substitute' serves until a better address comes, and is never remembered as the part's home. */
  | { readonly type: 'home' | 'substitute'; readonly address: string; readonly link: string; readonly why: string }
  | { readonly type: 'wait'; readonly why: string };

/** How long a part waits for its own card before it takes another one. */
const homePatienceMs = 30_000;

/** The links of Trireme and of network plugins. Their addresses belong to pods. */
const clusterLink = new RegExp(
  `^(${podBridge}$|tr-|trireme-|flannel|cilium_|vxlan\\.calico|tunl0$|kube-|nodelocaldns$)`,
);
/** Bridges for the containers and guests of this machine. */
const guestBridge = /^(docker\d|br-[0-9a-f]{12}$|virbr\d|lx[cd]br\d|incusbr\d|podman\d)/;
const unreachable = ['127.0.0.0/8', '::1/128', '169.254.0.0/16', 'fe80::/10'];

/**
 * Chooses the address under which other machines reach a server or a node. A part stays on the card that it has used before, so
 * that the order in which cards get their addresses does not matter.
 */
export function chooseAddress(facts: AddressFacts): AddressChoice {
  const { home, current, hasPeers, waitedMs } = facts;
  const usable = usableAddresses(facts);
  const atHome = home && findHome(home, usable, facts.sources);
  if (atHome) return choice('home', atHome, 'this machine has used its card before');
  const away = current === home?.address ? undefined : current;
  // An earlier release may have taken the address of a bridge.
  const isAway = home && !facts.own.some(({ address }) => isSameAddress(address, home.address));
  if (isAway && facts.hasHomeAddress)
    return choice('substitute', { ...home, link: home.link ?? '' }, 'its card has no carrier');
  if (isAway && !away && waitedMs < homePatienceMs) return { type: 'wait', why: missing(home) };
  const found = findNew(facts, usable);
  if (found && home?.link !== undefined) {
    const kept = usable.find(({ address, link }) => address === away && !guestBridge.test(link));
    return choice('substitute', kept ?? found.at, missing(home));
  }
  if (found) return choice(found.isSure ? 'home' : 'substitute', found.at, found.why);
  const why = 'no network card has an address that other machines can reach';
  if (hasPeers) return { type: 'wait', why };
  const local = usable.find(({ address }) => ipFamilyOf(address) === 'IPv4');
  return choice('substitute', local ?? { address: '127.0.0.1', link: 'lo' }, why);
}

/** The address of a node in its second IP family: on the card of the first if possible. `current` stays while it is as good. */
export function chooseSecondAddress(
  own: readonly LinkAddress[],
  {
    first,
    family,
    current,
  }: { readonly first: string; readonly family: IpFamily; readonly current?: string | undefined },
): string | undefined {
  const link = own.find(({ address }) => address === first)?.link;
  const usable = usableAddresses({ own, families: [family] }).filter((each) => !guestBridge.test(each.link));
  const beside = usable.filter((each) => each.link === link);
  const best = beside.length > 0 ? beside : usable;
  return (best.find(({ address }) => address === current) ?? best[0])?.address;
}

export function isLoopback(host: string): boolean {
  return isIn('127.0.0.0/8', host) || isIn('::1/128', host);
}

function isSameAddress(one: string, other: string | undefined): boolean {
  return one.includes(':') ? isIn(`${one}/128`, other ?? '') : one === other;
}

/** The best first. */
function usableAddresses({
  own,
  families,
  virtualAddress,
}: Pick<AddressFacts, 'own' | 'families' | 'virtualAddress'>): readonly LinkAddress[] {
  // Virtual addresses of other programs move between machines. They are single addresses.
  const rank = ({ address, cidr, isTemporary }: LinkAddress): number =>
    4 * families.indexOf(ipFamilyOf(address)) + 2 * Number(isTemporary ?? false) + Number(isSingleAddress(cidr));
  return own
    .filter(({ address, link }) => families.includes(ipFamilyOf(address)) && !clusterLink.test(link))
    .filter(
      ({ address }) => !isSameAddress(address, virtualAddress) && !unreachable.some((each) => isIn(each, address)),
    )
    .toSorted((a, b) => rank(a) - rank(b));
}

/** The same address on any card, because the names of cards can change between boots. Otherwise a new address of the same card. */
function findHome(
  home: HomeAddress,
  usable: readonly LinkAddress[],
  sources: readonly string[],
): LinkAddress | undefined {
  const cards = usable.filter(({ link }) => link === home.link || !guestBridge.test(link));
  const onCard = cards.filter(
    ({ link, address }) => link === home.link && ipFamilyOf(address) === ipFamilyOf(home.address),
  );
  return (
    cards.find(({ address }) => isSameAddress(address, home.address)) ??
    onCard.find(({ cidr }) => isIn(cidr, home.address)) ??
    onCard.find(({ address, isTemporary }) => sources.includes(address) && !isTemporary) ??
    onCard[0] ??
    (home.link === undefined ? cards.find(({ cidr }) => isIn(cidr, home.address)) : undefined)
  );
}

/** Without a route to the cluster, a guess is not sure: the right card may still come. */
function findNew(
  { sources, virtualAddress = '', defaultLinks, hasPeers }: AddressFacts,
  usable: readonly LinkAddress[],
): { readonly at: LinkAddress; readonly why: string; readonly isSure: boolean } | undefined {
  const [routed] = sources.flatMap((source) => usable.find(({ address }) => address === source) ?? []);
  if (routed) {
    const isBeside = ({ link, address }: LinkAddress): boolean =>
      link === routed.link && ipFamilyOf(address) === ipFamilyOf(routed.address);
    const at = (routed.isTemporary && usable.find(isBeside)) || routed;
    return { at, why: 'it has the route to the cluster', isSure: true };
  }
  const cards = usable.filter(({ link }) => !guestBridge.test(link));
  const ofFamily = cards.filter(({ address }) => ipFamilyOf(address) === ipFamilyOf(cards[0]?.address ?? ''));
  const shared = ofFamily.find(({ cidr }) => isIn(cidr, virtualAddress));
  if (shared) return { at: shared, why: 'it is in the network of the virtual address', isSure: true };
  const [outward] = defaultLinks.flatMap((each) => ofFamily.find(({ link }) => link === each) ?? []);
  if (outward) return { at: outward, why: 'its card has the default route', isSure: !hasPeers };
  return cards[0] && { at: cards[0], why: 'it is the first of this machine', isSure: !hasPeers };
}

function choice(type: 'home' | 'substitute', at: Pick<LinkAddress, 'address' | 'link'>, why: string): AddressChoice {
  return { type, address: at.address, link: at.link, why };
}

function missing({ address, link }: HomeAddress): string {
  return link ? `${link}, which had ${address}, has no address` : `no network card has ${address}`;
}

function isIn(cidr: string, host: string): boolean {
  const address = parseIp(host);
  return address !== undefined && cidrContains(parseCidr(cidr), address);
}
