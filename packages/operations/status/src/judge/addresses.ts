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
  return [...warn('member', members, '--advertise-address'), ...warn('node', realNodes, '--node-ip')];
};

/** Parts that share an address, and those on loopback beside others that are not. */
function unreachable(parts: readonly Part[]): readonly Part[] {
  const isLoopback = ({ address }: Part): boolean => /^(127\.|\[::1\]|::1$)/.test(address);
  const known = parts.filter(({ address }) => address !== '');
  const byAddress = Map.groupBy(known, ({ address }) => address);
  const isSpread = !known.every(isLoopback);
  return known.filter((part) => byAddress.get(part.address)?.length !== 1 || (isSpread && isLoopback(part)));
}
