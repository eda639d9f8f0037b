import { createSocket } from 'node:dgram';
import { lookup } from 'node:dns/promises';
import { existsSync, readFileSync } from 'node:fs';
import { networkInterfaces } from 'node:os';
import { isIpv6, parseIp } from '@trireme/base';
import type { LinkAddress } from './choose-address.ts';

/** What the kernel knows of this machine's network. No call sends a packet, except to resolve a name. */
export interface MachineNetwork {
  addresses(): readonly LinkAddress[];
  /** The links of the default routes, the preferred one first. */
  defaultLinks(): readonly string[];
  /** The IP addresses of a host. Empty if its name cannot be resolved now. */
  resolve(host: string): Promise<readonly string[]>;
  /** The address from which a packet to this IP address would leave. Undefined without a route. */
  sourceFor(address: string): Promise<string | undefined>;
  /** Whether a socket can listen on this IP address. */
  has(address: string): Promise<boolean>;
}

/** IFA_F_TEMPORARY and IFA_F_DEPRECATED; IFA_F_DADFAILED and IFA_F_TENTATIVE. */
const ipv6Flags = { temporary: 0x01 | 0x20, unusable: 0x08 | 0x40 } as const;

/** Needs no program, so it also works in a container that has only Node.js. */
export const machineNetwork: MachineNetwork = {
  addresses() {
    const flags = new Map(rowsOf('if_inet6').map((row) => [BigInt(`0x${row[0]}`), Number(`0x${row[4]}`)]));
    return Object.entries(networkInterfaces()).flatMap(([label, all = []]) =>
      all.flatMap(({ address, cidr, internal }) => {
        const own = (isIpv6(address) && flags.get(parseIp(address)?.value ?? 0n)) || 0;
        if (!cidr || internal || own & ipv6Flags.unusable) return [];
        // An address with the label eth0:1 is on eth0.
        return [{ address, cidr, link: label.replace(/:.*/, ''), isTemporary: (own & ipv6Flags.temporary) !== 0 }];
      }),
    );
  },
  defaultLinks() {
    const ipv4 = rowsOf('route').filter((row) => row[1] === '00000000' && row[7] === '00000000');
    const ipv6 = rowsOf('ipv6_route').filter((row) => row[1] === '00');
    return [
      ...ipv4.toSorted((a, b) => Number(a[6]) - Number(b[6])).map((row) => row[0] ?? ''),
      ...ipv6.toSorted((a, b) => Number(`0x${a[5]}`) - Number(`0x${b[5]}`)).map((row) => row[9] ?? ''),
    ];
  },
  async resolve(host) {
    const found = await lookup(host, { all: true, order: 'ipv4first' }).catch(() => []);
    return found.map(({ address }) => address);
  },
  // Connecting a UDP socket only selects the route, with all rules of policy routing.
  sourceFor: (address) => localAddressAfter(address, 'connect'),
  has: async (address) => (await localAddressAfter(address, 'bind')) !== undefined,
};

function localAddressAfter(address: string, step: 'connect' | 'bind'): Promise<string | undefined> {
  const socket = createSocket(isIpv6(address) ? 'udp6' : 'udp4');
  return new Promise((resolve) => {
    const done = (error?: unknown): void => {
      resolve(error ? undefined : socket.address().address);
      socket.close();
    };
    socket.once('error', done);
    if (step === 'connect') socket.connect(6443, address, done);
    else socket.bind(0, address, done);
  });
}

function rowsOf(table: string): readonly (readonly string[])[] {
  const file = `/proc/net/${table}`;
  const lines = existsSync(file) ? readFileSync(file, 'utf8').split('\n') : [];
  return lines.filter((line) => line !== '').map((line) => line.trim().split(/\s+/));
}
