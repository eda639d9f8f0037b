import {
  type AddressDeps,
  addressFile,
  awaitGivenAddress,
  certifiedAddresses,
  findOwnAddress,
  followSecondAddress,
  type OwnAddress,
} from '@trireme/adapter-host-network';
import { memberUrl } from '@trireme/adapter-system';
import { type CodedError, ipFamilyOf, splitRanges } from '@trireme/base';
import { hostOf, urlAt } from '@trireme/membership/host';
import type { AgentOptions } from './agent-options.ts';
import { readNodeIdentity, writeNodeIdentity } from './identity/node-identity.ts';

type AddressOptions = Pick<AgentOptions, 'nodeIp' | 'join'>;

/** Waits for the address of the node in this directory: --node-ip, or else the address that reaches the cluster. */
export async function findNodeAddress(
  deps: AddressDeps,
  options: AddressOptions,
  directory: string,
): Promise<OwnAddress> {
  const known = readNodeIdentity(directory);
  const [certified] = certifiedAddresses(known?.kubeletServing);
  const [given] = options.nodeIp?.split(',') ?? [];
  if (given) await awaitGivenAddress(deps, given, '--node-ip');
  const own: OwnAddress = given
    ? { address: given, former: [], untilChanged: () => new Promise(() => undefined) }
    : await findOwnAddress(deps, {
        file: addressFile(directory),
        flag: '--node-ip',
        certified,
        peers: (known?.endpoints ?? options.join.map(memberUrl)).map(hostOf),
        virtualAddress: known?.network.virtualAddress,
        families: ['IPv4', 'IPv6'],
      });
  if (!known) return own;
  const endpoints = withMovedServer(known.endpoints, [...own.former, certified], own.address);
  if (endpoints.length > known.endpoints.length) writeNodeIdentity(directory, { ...known, endpoints });
  return own;
}

/** A server at a former address of the node runs on the same machine, and has moved with it. It may be the only server. */
function withMovedServer(
  endpoints: readonly string[],
  former: readonly (string | undefined)[],
  address: string,
): readonly string[] {
  const moved = endpoints.filter((url) => hostOf(url) !== address && former.includes(hostOf(url)));
  return [...new Set([...moved.map((url) => urlAt(url, address)), ...endpoints])];
}

/** The node's addresses in the families of its pods. `changed` resolves when the agent must start again with others. */
export function nodeAddresses(
  deps: AddressDeps,
  { nodeIp }: AddressOptions,
  first: string,
  podCidr: string,
): { readonly addresses: readonly string[]; readonly changed: Promise<CodedError> } {
  const others = splitRanges(podCidr)
    .map(ipFamilyOf)
    .filter((family) => !nodeIp && family !== ipFamilyOf(first))
    .map((family) => followSecondAddress(deps, first, family));
  return {
    addresses: nodeIp?.split(',') ?? [first, ...others.flatMap(({ address }) => address ?? [])],
    changed: Promise.race(others.map(({ changed }) => changed)),
  };
}
