import { join } from 'node:path';
import {
  addressFile,
  certifiedAddresses,
  describeMissing,
  findOwnAddress,
  isLoopback,
  machineNetwork as network,
  type OwnAddress,
} from '@trireme/adapter-host-network';
import { firstAddress, memberUrl } from '@trireme/adapter-system';
import { parseIp } from '@trireme/base';
import { hostOf } from '@trireme/membership/host';
import { certificateFiles, readMemberRecord } from '@trireme/membership/node';
import type { StoreMember, World } from '@trireme/ports';
import { type Address, memberAddresses } from './member-addresses.ts';
import { hasRelayedNodes } from './relayed-nodes.ts';
import type { ServerOptions } from './server-options.ts';

/** Waits for the address of a member. Undefined if its flags name the address. */
export async function findMemberAddress(world: World, flags: ServerOptions): Promise<OwnAddress | undefined> {
  const { advertise, listen } = memberAddresses(flags, () => '');
  if (advertise.host !== '') {
    // A router may translate this address, so the member starts without it.
    if (parseIp(advertise.host) && !hasRelayedNodes() && !(await network.has(advertise.host)))
      world.logger.log('warn', 'other machines may not reach this member. Check --advertise-address and --listen', {
        why: describeMissing(network, advertise.host),
      });
    return undefined;
  }
  const record = readMemberRecord(flags.dataDir);
  const virtualAddress = flags.virtualAddress ?? record?.network.virtualAddress;
  const hosts = (isOwn: boolean) =>
    (record?.peers ?? []).filter(({ id }) => (id === record?.id) === isOwn).map(({ url }) => hostOf(url));
  // The first address of the certificate is that of the Service kubernetes.
  const certified = certifiedAddresses(certificateFiles(join(flags.dataDir, 'pki')).read('apiserver.crt')).slice(1);
  const others = [virtualAddress, record?.network.virtualAddress, ...flags.tlsSan];
  const isOfMachine = (host: string): boolean => !!parseIp(host) && !isLoopback(host) && !others.includes(host);
  const canUseIpv6 = flags.listen.length === 0 || listen.some(({ host }) => host === '::');
  return findOwnAddress(
    { ...world, network },
    {
      file: addressFile(flags.dataDir),
      flag: '--advertise-address',
      certified: record && [...certified, ...hosts(true)].find(isOfMachine),
      peers: record ? hosts(false) : flags.join.map((each) => hostOf(memberUrl(each))),
      virtualAddress,
      families: canUseIpv6 ? ['IPv4', 'IPv6'] : ['IPv4'],
    },
  );
}

/** The hosts of the other members, as this member has stored them. */
export async function peerHosts(store: Pick<StoreMember, 'id' | 'members'>): Promise<readonly string[]> {
  const members = await store.members({ serializable: true });
  return members.flatMap(({ id, peerUrls }) => (id === store.id ? [] : peerUrls.map(hostOf)));
}

/** The address that the running member of this machine advertises. Members of 0.3 keep no record, and take the first address. */
export function advertisedAddress(options: ServerOptions): Address {
  return memberAddresses(options, () => addressFile(options.dataDir).read()?.current ?? firstAddress()).advertise;
}
