import { cidrContains, parseCidr, parseIp } from '@trireme/base';

/** Returns a test for addresses. Its result is undefined for a text that is no address. */
export function compileRanges(ranges: readonly string[]): (address: string) => boolean | undefined {
  const cidrs = ranges.map(parseCidr);
  return (address) => {
    const ip = parseIp(address);
    return ip && cidrs.some((cidr) => cidrContains(cidr, ip));
  };
}
