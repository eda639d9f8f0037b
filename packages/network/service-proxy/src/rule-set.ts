import { type IpFamily, ipFamilyOf } from '@trireme/base';

/** nftables' name of the IP version. */
export type Family = 'ip' | 'ip6';

export function nftFamily(family: IpFamily): Family {
  return family === 'IPv4' ? 'ip' : 'ip6';
}

/** `text` is an address or a range. */
export function isOfFamily(text: string, family: Family): boolean {
  return nftFamily(ipFamilyOf(text)) === family;
}

/** The operand that matches ranges of one family, which have commas between them. */
export function anyOf(ranges: string): string {
  return ranges.includes(',') ? `{ ${ranges.replaceAll(',', ', ')} }` : ranges;
}

/** One nftables table as data. Names are unique within their list. Lists whose order has no meaning are sorted. */
export interface RuleSet {
  readonly family: Family;
  readonly table: string;
  readonly sets: readonly NftSet[];
  readonly chains: readonly NftChain[];
  /** The input of `staleConnections`. Not part of the table. */
  readonly udp: readonly UdpFrontend[];
}

/** A set, or a map if `type` includes the type of a value ('inet_proto . inet_service : verdict'). */
export interface NftSet {
  readonly name: string;
  readonly type: string;
  /** 'dynamic,timeout' for a set that packets fill. Its `elements` are empty here. */
  readonly flags?: string | undefined;
  /** The maximum number of elements in a dynamic set. */
  readonly size?: number | undefined;
  /** Keys with their values, which are '' in a set. */
  readonly elements: ReadonlyMap<string, string>;
}

export interface NftChain {
  readonly name: string;
  /** 'type nat hook prerouting priority dstnat'. Absent for a chain that only other chains jump to. */
  readonly hook?: string | undefined;
  readonly rules: readonly string[];
}

/** A UDP address of a Service, and its endpoints. */
export interface UdpFrontend {
  /** Absent for a node port, which exists on several addresses. */
  readonly address?: string | undefined;
  readonly port: number;
  /** '10.244.0.5:53', sorted. */
  readonly endpoints: readonly string[];
}

export function isMap(set: NftSet): boolean {
  return set.type.includes(':');
}
