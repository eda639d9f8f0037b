import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { outputOf } from '@trireme/ecosystem';
import { type Running, start } from '@trireme/programs';
import { routerAddress } from './system-disk.ts';

export interface Card {
  readonly tap: string;
  readonly mac: string;
  readonly address: string;
}

/** Gives the guests their addresses by DHCP. It forwards nothing, because its namespace has no other link. */
export interface Router {
  switchOn(): void;
  switchOff(): Promise<void>;
}

export const cardOf = (ordinal: number): Card => ({
  tap: `tap${ordinal}`,
  mac: `02:00:00:00:00:0${ordinal}`,
  address: `10.0.0.${ordinal}`,
});

/** Makes 10.0.0.0/24 in the network namespace of this process, which must be a new one. The router is off. */
export async function createNetwork(cards: readonly Card[], directory: string): Promise<Router> {
  if ((await outputOf('ip', ['-oneline', 'link', 'show', 'up'])) !== '')
    throw new Error('make the network of the guests: this network namespace is in use. Run npm run machines');
  const lines = [
    'link set lo up',
    'link add hub address 02:00:00:00:00:fe up type bridge',
    `address add ${routerAddress}/24 dev hub`,
    ...cards.flatMap(({ tap }) => [`tuntap add ${tap} mode tap`, `link set ${tap} master hub up`]),
  ];
  await outputOf('ip', ['-batch', '-'], { input: `${lines.join('\n')}\n` });
  const config = join(directory, 'udhcpd.conf');
  const leases = join(directory, 'udhcpd.leases');
  writeFileSync(leases, '');
  writeFileSync(
    config,
    `interface hub
start 10.0.0.100
end 10.0.0.110
max_leases 11
lease_file ${leases}
pidfile ${join(directory, 'udhcpd.pid')}
option subnet 255.255.255.0
option router ${routerAddress}
${cards.map(({ mac, address }) => `static_lease ${mac} ${address}\n`).join('')}`,
  );
  let server: Running | undefined;
  return {
    switchOn() {
      server ??= start('busybox', ['udhcpd', '-f', config]);
    },
    async switchOff() {
      await server?.stop();
      server = undefined;
    },
  };
}
