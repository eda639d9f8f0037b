import { CodedError } from './coded-error.ts';
import { formatIp, type IpAddress, parseIp } from './ip-address.ts';

/** A range of addresses: those whose first `prefix` bits are the same as in `base`, its first address. */
export interface Cidr {
  readonly base: bigint;
  readonly prefix: number;
  readonly bits: IpAddress['bits'];
}

/** Reads '10.244.0.0/16' or 'fd00::/48'; bits behind the prefix are cleared. Throws 'invalid-cidr' for any other text. */
export function parseCidr(text: string): Cidr {
  const cidr = readCidr(text);
  if (cidr) return cidr;
  throw new CodedError('invalid-cidr', `"${text}" is no CIDR. Write one like 10.244.0.0/16 or fd00::/48.`);
}

export function isCidr(text: string): boolean {
  return readCidr(text) !== undefined;
}

function readCidr(text: string): Cidr | undefined {
  const slash = text.indexOf('/');
  const prefixText = text.slice(slash + 1);
  const address = slash < 0 ? undefined : parseIp(text.slice(0, slash));
  if (!address || !/^(?:0|[1-9]\d{0,2})$/.test(prefixText)) return undefined;
  const prefix = Number(prefixText);
  if (prefix > address.bits) return undefined;
  const hostBits = BigInt(address.bits - prefix);
  return { base: (address.value >> hostBits) << hostBits, prefix, bits: address.bits };
}

export function formatCidr({ base, prefix, bits }: Cidr): string {
  return `${formatIp({ value: base, bits })}/${prefix}`;
}

export function cidrContains(cidr: Cidr, address: IpAddress): boolean {
  const hostBits = BigInt(cidr.bits - cidr.prefix);
  return cidr.bits === address.bits && cidr.base >> hostBits === address.value >> hostBits;
}

/** False without an address. Throws for a range that is no CIDR. */
export function someCidrContains(ranges: readonly string[], address: IpAddress | undefined): boolean {
  return address !== undefined && ranges.some((range) => cidrContains(parseCidr(range), address));
}

export function cidrsOverlap(a: Cidr, b: Cidr): boolean {
  const [larger, smaller] = a.prefix < b.prefix ? [a, b] : [b, a];
  return cidrContains(larger, { value: smaller.base, bits: smaller.bits });
}

/** Address number `index` of a range, counted from its first address. Throws 'range-full' if the range has fewer. */
export function cidrAddressAt(cidr: Cidr, index: number): string {
  if (BigInt(index) >= 1n << BigInt(cidr.bits - cidr.prefix)) {
    throw new CodedError('range-full', `take address ${index} of ${formatCidr(cidr)}: the range is too small`);
  }
  return formatIp({ value: cidr.base + BigInt(index), bits: cidr.bits });
}

/** Part number `index` of a range that is divided into parts of this prefix. Throws 'range-full' if the range has fewer. */
export function cidrSubnetAt(cidr: Cidr, prefix: number, index: number): Cidr {
  if (prefix < cidr.prefix || BigInt(index) >= 1n << BigInt(prefix - cidr.prefix)) {
    throw new CodedError('range-full', `cut part ${index} of /${prefix} out of ${formatCidr(cidr)}: it is too small`);
  }
  return { ...cidr, base: cidr.base + (BigInt(index) << BigInt(cidr.bits - prefix)), prefix };
}
