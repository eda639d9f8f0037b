import { randomBytes } from 'node:crypto';
import { type Logger, silentLogger, type VirtualAddresses } from '@trireme/ports';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { createVirtualAddresses } from '../src/index.ts';
import { runTool } from '../src/run-tool.ts';
import { inside, missingForWorld, run } from './world.ts';

const missing = await missingForWorld();
if (missing) console.warn(`SKIPPED: no addresses moved between machines, because: ${missing}.`);
const real = test.runIf(missing === undefined);

// Two machines and a client, each a network namespace. The client's has the bridge that connects them.
const tag = `tvip-${randomBytes(3).toString('hex')}`;
const [client, ...machines] = ['client', 'one', 'two'].map((name) => `${tag}-${name}`) as [string, string, string];
const [one, two] = machines as [string, string];
const warnings: string[] = [];
const logger: Logger = { ...silentLogger, log: (_, message) => void warnings.push(message) };
const addressesOn = (netns: string): VirtualAddresses => createVirtualAddresses({ logger, prefix: inside(netns) });

beforeAll(async () => {
  if (missing) return;
  const ip = (netns: string, text: string): Promise<string> => run('ip', '-n', netns, ...text.split(' '));
  for (const netns of [client, ...machines]) await run('ip', 'netns', 'add', netns);
  await ip(client, 'link add br0 type bridge');
  await ip(client, 'address add 10.111.0.1/24 dev br0');
  await ip(client, 'address add fd11::1/64 dev br0 nodad');
  await ip(client, 'link set br0 up');
  for (const [index, machine] of machines.entries()) {
    await ip(machine, `link add eth0 type veth peer name m${index} netns ${client}`);
    await ip(machine, `address add 10.111.0.${index + 2}/24 dev eth0`);
    await ip(machine, `address add fd11::${index + 2}/64 dev eth0 nodad`);
    await ip(machine, 'link set eth0 up');
    await ip(client, `link set m${index} master br0 up`);
  }
});
afterAll(async () => {
  for (const netns of [client, ...machines]) await runTool({ logger: silentLogger }, ['ip', 'netns', 'delete', netns]);
});

const hardwareOf = async (machine: string): Promise<string> =>
  JSON.parse(await run('ip', '-n', machine, '-j', 'link', 'show', 'eth0'))[0].address;
/** Where the client sends packets for the address. */
const placeOf = async (address: string): Promise<string> =>
  JSON.parse(await run('ip', '-n', client, '-j', 'neighbour', 'show', address))[0]?.lladdr;
interface Held {
  readonly local: string;
  readonly prefixlen: number;
  readonly valid_life_time: number;
}
const heldBy = async (machine: string, address: string): Promise<readonly Held[]> => {
  const links = JSON.parse(await run('ip', '-n', machine, '-j', 'address', 'show', 'dev', 'eth0', 'to', address));
  const all: readonly Held[] = links.flatMap(
    ({ addr_info = [] }: { readonly addr_info?: readonly Held[] }) => addr_info,
  );
  // ip lists other addresses of the link as {}.
  return all.filter(({ local }) => local === address);
};

real.each(['10.111.0.50', 'fd11::50'])('the neighbours of %s learn its new place at once', async (address) => {
  const [first, second] = [addressesOn(one), addressesOn(two)];
  await first.hold(address, 30);
  const known = ['lladdr', await hardwareOf(one), 'dev', 'br0', 'nud', 'reachable'];
  await run('ip', '-n', client, 'neighbour', 'replace', address, ...known);
  await first.release(address);
  await second.hold(address, 30);
  await expect.poll(() => placeOf(address)).toBe(await hardwareOf(two));
  expect(warnings).toEqual([]);
});

real('the kernel removes an address that is not extended', async () => {
  const addresses = addressesOn(one);
  await addresses.hold('10.111.0.51', 100);
  await addresses.hold('10.111.0.51', 1000);
  const [held] = await heldBy(one, '10.111.0.51');
  expect(held).toMatchObject({ local: '10.111.0.51', prefixlen: 32 });
  expect(held?.valid_life_time).toBeGreaterThan(900);
  await addresses.hold('10.111.0.51', 1);
  await expect.poll(() => heldBy(one, '10.111.0.51')).toEqual([]);
  await addresses.release('10.111.0.51');
});

real('a machine outside the network of an address does not take it', async () => {
  await addressesOn(one).hold('10.222.0.1', 30);
  expect(await run('ip', '-n', one, 'address', 'show', 'to', '10.222.0.1')).toBe('');
  expect(warnings).toEqual([]);
});
