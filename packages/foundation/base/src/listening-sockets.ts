import { formatIp } from './ip-address.ts';

export interface ListeningSocket {
  readonly inode: string;
  readonly address: string;
  readonly port: number;
}

/** The kernel shows a UDP socket without a peer as closed. */
const listeningStates = { TCP: '0A', UDP: '07' } as const;

/** Parses /proc/net/tcp, tcp6, udp or udp6. Addresses are hexadecimal, in words of four bytes with the last byte first. */
export function parseListening(text: string, protocol: 'TCP' | 'UDP' = 'TCP'): readonly ListeningSocket[] {
  return socketsIn(text, listeningStates[protocol], 1);
}

/** The far ends of the TCP connections that wait for their first answer. */
export function parseConnecting(text: string): readonly ListeningSocket[] {
  return socketsIn(text, '02', 2);
}

function socketsIn(text: string, state: string, addressColumn: number): readonly ListeningSocket[] {
  return text
    .split('\n')
    .map((line) => line.trim().split(/\s+/))
    .filter((columns) => columns[3] === state)
    .map((columns) => {
      const [host = '', port = ''] = (columns[addressColumn] ?? '').split(':');
      return { inode: columns[9] ?? '', address: addressOf(host), port: Number.parseInt(port, 16) };
    });
}

/** An IPv4-mapped IPv6 address becomes its IPv4 address. */
function addressOf(hex: string): string {
  const digits = (hex.match(/.{8}/g) ?? []).flatMap((word) => (word.match(/../g) ?? []).reverse()).join('');
  const value = BigInt(`0x0${digits}`);
  const isIpv4 = digits.length === 8 || value >> 32n === 0xffffn;
  return formatIp(isIpv4 ? { value: value & 0xffff_ffffn, bits: 32 } : { value, bits: 128 });
}
