import { BlockList, isIP } from 'node:net';
import { splitRanges } from '@trireme/base';

/**
 * True if the address is in one of the ranges. IPv4 addresses also match in their IPv6-mapped form. Texts that are not ranges
 * match nothing.
 */
export function isInRanges(address: string, ranges: readonly string[]): boolean {
  const list = new BlockList();
  for (const range of ranges.flatMap(splitRanges)) {
    const [network = '', prefix = ''] = range.split('/');
    const family = isIP(network);
    if (family !== 0 && /^\d+$/.test(prefix) && Number(prefix) <= (family === 4 ? 32 : 128))
      list.addSubnet(network, Number(prefix), typeOf(network));
  }
  return isIP(address) !== 0 && list.check(address, typeOf(address));
}

function typeOf(address: string): 'ipv4' | 'ipv6' {
  return isIP(address) === 4 ? 'ipv4' : 'ipv6';
}
