import { type Check, findingsOf, namesOf } from './finding.ts';

interface Part {
  readonly name: string;
  readonly address: string;
}

/** Addresses that other machines cannot use. The parts of `up`, and simulated nodes, may share one machine. */
export const checkAddresses: Check = ({ runtime, members, nodes }) => {
  if (runtime) return [];
  const warn = (topic: 'member' | 'node', parts: readonly Part[], flag: string) =>
    [...Map.groupBy(unreachable(parts), ({ address }) => address)].flatMap(([address, named]) =>
      findingsOf(topic).warning(
        `Other machines cannot reach the ${topic} of ${namesOf(named)} at ${address}. On each, name the address that reaches the cluster: ./trireme setup ${flag} ADDRESS`,
      ),
    );
  const realNodes = nodes.filter(({ ready, routes }) => ready && routes);
  // The addresses at which this command reaches the members may be those of a tunnel.
  const stored = (members.find(({ health }) => health)?.health?.members ?? []).map(({ name, peerUrl }) => ({
    name,
    address: URL.canParse(peerUrl) ? new URL(peerUrl).host : '',
  }));
  return [...warn('member', stored, '--advertise-address'), ...warn('node', realNodes, '--node-ip')];
};

/** The remedies for new addresses that the parts cannot find by themselves. A move looks like an outage, so these are notes. */
export const checkMoves: Check = ({ runtime, members, nodes }) => {
  const { note } = findingsOf('member');
  const [first, ...others] = members;
  const answering = members.filter(({ state }) => state !== 'silent');
  if (runtime || !first) return [];
  if (answering.length === 0)
    return note('A server waits while its machine has no address. Its log says so: journalctl -u trireme-server');
  if (answering.length < members.length && !answering.some(({ hasMajority }) => hasMajority))
    return note('If all servers have new addresses, name those of the others: ./trireme member find ADDRESS...');
  const lost = nodes.filter(({ name, ready }) => !ready && name !== first.name);
  return others.length === 0 && lost.length > 0
    ? note(`If the server has a new address, run on ${namesOf(lost)}: ./trireme setup --join ${first.address}`)
    : [];
};

/** Parts that share an address, and those on loopback beside others that are not. */
function unreachable(parts: readonly Part[]): readonly Part[] {
  const isLoopback = ({ address }: Part): boolean => /^(127\.|\[::1\]|::1$)/.test(address);
  const known = parts.filter(({ address }) => address !== '');
  const byAddress = Map.groupBy(known, ({ address }) => address);
  const isSpread = !known.every(isLoopback);
  return known.filter((part) => byAddress.get(part.address)?.length !== 1 || (isSpread && isLoopback(part)));
}
