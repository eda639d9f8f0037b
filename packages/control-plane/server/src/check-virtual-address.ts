import { networkInterfaces } from 'node:os';
import { isSingleAddress } from '@trireme/adapter-system';
import { CodedError, cidrContains, parseCidr, parseIp } from '@trireme/base';

/**
 * Refuses a `--virtual-address` that cannot work, before kubeconfigs and other servers depend on it. `own`: the addresses of this
 * machine with their prefix, '10.0.0.1/24'.
 */
export function checkVirtualAddress(text: string | undefined, own: readonly string[] = ownAddresses()): void {
  const address = parseIp(text ?? '');
  if (!address) return;
  // The virtual address itself may be left from the last run.
  const networks = own.filter((cidr) => !isSingleAddress(cidr) && parseCidr(cidr).bits === address.bits);
  const refuse = (why: string): Error =>
    new CodedError(
      'bad-address',
      `use the virtual address ${text}: ${why}. Give an unused address in the network of the servers`,
    );
  if (networks.some((cidr) => parseIp(cidr.split('/')[0] ?? '')?.value === address.value))
    throw refuse('it belongs to this machine');
  if (networks.length > 0 && !networks.some((cidr) => cidrContains(parseCidr(cidr), address)))
    throw refuse(`it is in no network of this machine (${networks.join(', ')})`);
}

function ownAddresses(): readonly string[] {
  const all = Object.values(networkInterfaces()).flatMap((addresses) => addresses ?? []);
  return all.flatMap(({ cidr, internal, scopeid }) => (cidr && !internal && !scopeid ? [cidr] : []));
}
