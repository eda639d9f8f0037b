import { CodedError, type IpFamily, messageOf } from '@trireme/base';
import { type Logger, sleep, type Time } from '@trireme/ports';
import type { AddressFile, AddressRecord } from './address-record.ts';
import { type AddressChoice, chooseAddress, chooseSecondAddress, isLoopback } from './choose-address.ts';
import type { MachineNetwork } from './machine-network.ts';

export interface AddressDeps {
  readonly time: Time;
  readonly logger: Logger;
  readonly network: MachineNetwork;
}

export interface AddressSearch {
  readonly file: AddressFile;
  /** The flag that sets the address, for messages. */
  readonly flag: string;
  /** The address that the part's certificate names. It counts only without a record. */
  readonly certified: string | undefined;
  /** The hosts of servers, for a part whose record has none. */
  readonly peers: readonly string[];
  readonly virtualAddress: string | undefined;
  /** The families in which the part can listen, the preferred one first. */
  readonly families: readonly IpFamily[];
}

export interface OwnAddress {
  readonly address: string;
  /** The addresses that the part had before this start. */
  readonly former: readonly string[];
  /**
   * Keeps the record, and resolves when the part must start again with another address: certificates and sockets depend on it.
   * Call it once the part's directory exists. `peers` gives the hosts of the servers as the cluster knows them now.
   */
  untilChanged(peers: () => Promise<readonly string[]>): Promise<CodedError>;
}

const waitMs = 1000;
const checkMs = 3000;
const remindMs = 60_000;

/** Waits until the machine has an address for this part, and says why it waits. */
export async function findOwnAddress(deps: AddressDeps, search: AddressSearch): Promise<OwnAddress> {
  const { time, logger } = deps;
  const { certified, flag } = search;
  const home = certified && !isLoopback(certified) ? { address: certified } : undefined;
  const before: AddressRecord = search.file.read() ?? { home, current: certified };
  const record = { ...before, peers: before.peers ?? search.peers };
  const tell = createReminder(deps, `waiting for an address. Check the cable and DHCP, or give ${flag}`);
  const startMs = time.monotonic();
  for (;;) {
    const choice = await choose(deps, search, record, time.monotonic() - startMs);
    if (choice.type !== 'wait') {
      const { address, link, why } = choice;
      if (choice.type === 'home') logger.log('info', 'using an address of this machine', { address, link, why });
      else
        logger.log('warn', `using a substitute address until a better one comes. To choose, give ${flag}`, {
          address,
          why,
        });
      return {
        address,
        former: [before.current, before.former, before.home?.address].flatMap((each) =>
          each && each !== address ? [each] : [],
        ),
        untilChanged: (peers) => untilChanged(deps, search, withChoice(record, choice), peers),
      };
    }
    tell(choice.why);
    await sleep(time, waitMs);
  }
}

/** Waits until the machine has the address that a flag names. */
export async function awaitGivenAddress(deps: AddressDeps, address: string, flag: string): Promise<void> {
  const tell = createReminder(
    deps,
    `waiting for the address of ${flag}. Check the cable and DHCP, or correct the flag`,
  );
  while (!(await deps.network.has(address))) {
    tell(describeMissing(deps.network, address));
    await sleep(deps.time, waitMs);
  }
}

export function describeMissing(network: MachineNetwork, address: string): string {
  const own = network.addresses().filter((each) => !each.address.startsWith('fe80:'));
  const list = own.map((each) => `${each.address} on ${each.link}`).join(', ');
  return `this machine does not have ${address} (it has ${list || 'no address'})`;
}

/** The address of a node in its second IP family. `changed` resolves when that address comes late, or is replaced. */
export function followSecondAddress(
  { time, network }: AddressDeps,
  first: string,
  family: IpFamily,
): { readonly address: string | undefined; readonly changed: Promise<CodedError> } {
  const address = chooseSecondAddress(network.addresses(), { first, family });
  const follow = async (): Promise<CodedError> => {
    for (;;) {
      await sleep(time, checkMs);
      const own = network.addresses();
      // While the card is down, the addresses of other cards do not count.
      if (!own.some((each) => each.address === first)) continue;
      const next = chooseSecondAddress(own, { first, family, current: address });
      if (next && next !== address) return addressChanged(address ?? `no ${family} address`, next);
    }
  };
  return { address, changed: follow() };
}

async function untilChanged(
  deps: AddressDeps,
  search: AddressSearch,
  started: AddressRecord,
  readPeers: () => Promise<readonly string[]>,
): Promise<CodedError> {
  const { time, logger } = deps;
  const { current = '' } = started;
  const tell = createReminder(deps, 'this machine has lost its address, and waits for it');
  const save = createSaver(logger, search.file);
  let record = started;
  let foundMs = time.monotonic();
  for (;;) {
    save(record);
    await sleep(time, checkMs);
    const hosts = await readPeers().catch(() => record.peers ?? []);
    const peers = hosts.filter((host) => host !== current && !isLoopback(host));
    // Servers that have stored loopback addresses are still on other machines.
    if (peers.length > 0 || !hosts.some(isLoopback)) record = { ...record, peers: peers.toSorted() };
    const choice = await choose(deps, search, record, time.monotonic() - foundMs);
    if (choice.type === 'wait') {
      tell(choice.why);
      continue;
    }
    // The next start then takes this address without waiting again.
    record = withChoice(record, choice);
    if (choice.address !== current) {
      save({ ...record, former: current });
      return addressChanged(current, choice.address);
    }
    foundMs = time.monotonic();
  }
}

async function choose(
  { network }: AddressDeps,
  { virtualAddress, families }: AddressSearch,
  { home, current, former, peers = [] }: AddressRecord,
  waitedMs: number,
): Promise<AddressChoice> {
  const known = { own: network.addresses(), virtualAddress, families, home, current };
  // The usual case needs neither routes nor name servers.
  const quick = chooseAddress({ ...known, sources: [], defaultLinks: [], hasPeers: true, waitedMs: 0 });
  if (quick.type === 'home' && quick.address === home?.address) return quick;
  const resolved = await Promise.all(peers.map((host) => network.resolve(host)));
  const isOwn = (address: string): boolean => isLoopback(address) || [current, former, home?.address].includes(address);
  const sources = await Promise.all(resolved.flat().map((address) => network.sourceFor(address)));
  return chooseAddress({
    ...known,
    sources: sources.flatMap((source) => source ?? []),
    defaultLinks: network.defaultLinks(),
    hasHomeAddress: home !== undefined && (await network.has(home.address)),
    hasPeers: resolved.some((addresses) => addresses.length === 0 || !addresses.some(isOwn)),
    waitedMs,
  });
}

function withChoice(record: AddressRecord, choice: Exclude<AddressChoice, { type: 'wait' }>): AddressRecord {
  const { address, link } = choice;
  return { ...record, current: address, ...(choice.type === 'home' && { home: { address, link } }) };
}

/** Writes a record only if it has changed. After a failure, as on a full disk, the next call tries again. */
function createSaver(logger: Logger, file: AddressFile): (record: AddressRecord) => void {
  let saved = JSON.stringify(file.read());
  return (record) => {
    const text = JSON.stringify(record);
    try {
      if (text !== saved) file.write(record);
      saved = text;
    } catch (error) {
      logger.log('debug', 'cannot save the address of this machine yet', { error: messageOf(error) });
    }
  };
}

/** Logs each new reason at once, and the same reason once a minute. */
function createReminder({ time, logger }: AddressDeps, message: string): (why: string) => void {
  let told = { why: '', atMs: 0 };
  return (why) => {
    if (why === told.why && time.monotonic() - told.atMs < remindMs) return;
    told = { why, atMs: time.monotonic() };
    logger.log('warn', message, { why });
  };
}

function addressChanged(from: string, to: string): CodedError {
  return new CodedError(
    'address-changed',
    `this machine's address has changed from ${from} to ${to}. Start this command again, if it is not a service`,
  );
}
