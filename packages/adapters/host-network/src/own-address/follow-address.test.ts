import { silentLogger } from '@trireme/ports';
import { createVirtualTime } from '@trireme/testkit';
import { expect, it } from 'vitest';
import type { AddressRecord } from './address-record.ts';
import { awaitGivenAddress, findOwnAddress, followSecondAddress } from './follow-address.ts';
import type { MachineNetwork } from './machine-network.ts';

/** Cards have /24 or /64 networks. nat0 has the default route. */
function createMachine(cards: Record<string, string>) {
  const time = createVirtualTime();
  const warnings: string[] = [];
  const records: AddressRecord[] = [];
  const networkOf = (address: string): string => address.replace(/\d+$/, '');
  const network: MachineNetwork = {
    addresses: () =>
      Object.entries(cards).flatMap(([link, all]) =>
        all.split(' ').map((address) => ({ link, address, cidr: `${address}/${address.includes(':') ? 64 : 24}` })),
      ),
    defaultLinks: () => ['nat0'],
    resolve: async (host) => [host],
    sourceFor: async (to) => Object.values(cards).find((each) => networkOf(each) === networkOf(to)) ?? cards.nat0,
    has: async (address) => Object.values(cards).includes(address),
  };
  const log = (_: string, message: string, fields?: object) =>
    void warnings.push(`${message} ${JSON.stringify(fields)}`);
  const deps = { time, network, logger: { ...silentLogger, log } };
  const file = { read: () => records.at(-1), write: (next: AddressRecord) => void records.push(next) };
  /** Starts a part, and again each time that it ends. Returns the addresses that it has taken. */
  const run = (peers: readonly string[], stored = peers): readonly string[] => {
    const taken: string[] = [];
    const search = { file, flag: '--node-ip', certified: undefined, virtualAddress: undefined, peers };
    const start = async (): Promise<void> => {
      const own = await findOwnAddress(deps, { ...search, families: ['IPv4'] });
      taken.push(own.address);
      await own.untilChanged(async () => stored);
      return start();
    };
    void start();
    return taken;
  };
  return { time, deps, warnings, run };
}

it('waits for an address that reaches the cluster, and says so', async () => {
  const cards: Record<string, string> = {};
  const { time, run, warnings } = createMachine(cards);
  const taken = run(['10.0.0.1']);
  await time.advance(150_000);
  expect(warnings).toEqual(Array(3).fill(expect.stringContaining('waiting for an address')));
  cards.eth0 = '10.0.0.2';
  await time.advance(2000);
  expect(taken).toEqual(['10.0.0.2']);
});

it('leaves loopback when an address comes', async () => {
  const cards: Record<string, string> = {};
  const { time, run } = createMachine(cards);
  const taken = run([]);
  await time.advance(60_000);
  cards.eth0 = '10.0.0.2';
  await time.advance(5000);
  expect(taken).toEqual(['127.0.0.1', '10.0.0.2']);
});

it('stays through a short loss, leaves its card after a long one, and returns', async () => {
  const cards: Record<string, string> = { nat0: '10.0.2.15', eth0: '10.0.0.2' };
  const { time, run } = createMachine(cards);
  const taken = run(['10.0.0.1']);
  for (const [lostMs, address] of [
    [20_000, '10.0.0.2'],
    [20_000, '10.0.0.2'],
    [600_000, '10.0.0.22'],
  ] as const) {
    await time.advance(10_000);
    delete cards.eth0;
    await time.advance(lostMs);
    cards.eth0 = address;
  }
  await time.advance(5000);
  expect(taken).toEqual(['10.0.0.2', '10.0.2.15', '10.0.0.22']);
});

it('takes no loopback address as the first member, once others have joined', async () => {
  const cards: Record<string, string> = { eth0: '10.0.0.1' };
  const { time, run } = createMachine(cards);
  const taken = run([], ['10.0.0.2']);
  await time.advance(10_000);
  delete cards.eth0;
  await time.advance(600_000);
  expect(taken).toEqual(['10.0.0.1']);
});

it('waits for the address of a flag, and names those of the machine', async () => {
  const cards = { eth0: '10.0.0.2' };
  const { time, deps, warnings } = createMachine(cards);
  const found = awaitGivenAddress(deps, '10.0.0.3', '--node-ip');
  await time.advance(5000);
  expect(warnings.join()).toContain('does not have 10.0.0.3 (it has 10.0.0.2 on eth0)');
  cards.eth0 = '10.0.0.3';
  await Promise.all([found, time.advance(2000)]);
});

it('notices a late address of the second family', async () => {
  const cards = { eth0: '10.0.0.2' };
  const { time, deps } = createMachine(cards);
  const { address, changed } = followSecondAddress(deps, '10.0.0.2', 'IPv6');
  cards.eth0 = '10.0.0.2 fd00::2';
  await time.advance(5000);
  expect([address, (await changed).message]).toEqual([undefined, expect.stringContaining('to fd00::2')]);
});
