import { readdirSync, readFileSync } from 'node:fs';
import { formatIp } from '@trireme/base';
import { linkTarget } from '../../../../file-system.ts';
import type { ProcessTable } from '../../../../supervise/process-table.ts';
import type { Listener } from './security-facts.ts';

/** The addresses on which the processes of a supervisor listen. Only Linux shows them. */
export function listenersOf(table: ProcessTable | undefined): readonly Listener[] {
  return (table?.processes ?? []).flatMap(({ name, pid }) =>
    pid === undefined ? [] : socketsOf(pid).map((socket) => ({ process: name, ...socket })),
  );
}

function socketsOf(pid: number): readonly Omit<Listener, 'process'>[] {
  try {
    const descriptors = `/proc/${pid}/fd`;
    const open = new Set(readdirSync(descriptors).map((name) => linkTarget(`${descriptors}/${name}`)));
    return ['tcp', 'tcp6']
      .flatMap((file) => parseListening(readFileSync(`/proc/${pid}/net/${file}`, 'utf8')))
      .filter(({ inode }) => open.has(`socket:[${inode}]`))
      .map(({ address, port }) => ({ address, port }));
  } catch {
    return [];
  }
}

/** Parses /proc/net/tcp or tcp6. Addresses are hexadecimal, in words of four bytes with the last byte first. */
export function parseListening(
  text: string,
): readonly { readonly inode: string; readonly address: string; readonly port: number }[] {
  const listening = '0A';
  return text
    .split('\n')
    .map((line) => line.trim().split(/\s+/))
    .filter((columns) => columns[3] === listening)
    .map((columns) => {
      const [host = '', port = ''] = (columns[1] ?? '').split(':');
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
