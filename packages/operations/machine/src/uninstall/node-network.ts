import { createNftables, createRoutes, forgetTraffic } from '@trireme/adapter-host-network';
import { mustRun, runCommand } from '@trireme/adapter-system';
import { cidrsOverlap, familiesOf, parseCidr, splitRanges } from '@trireme/base';
import { podBridge, silentLogger } from '@trireme/ports';
import { replicationTable } from '@trireme/replication/linux';
import { networkPolicyTable, nftFamily, tunnelDevices, tunnelTable, wireGuard } from '@trireme/service-proxy';
import type { InstalledNode } from './find-installation.ts';

const deps = { logger: silentLogger };
const ownTables = ['trireme', networkPolicyTable, tunnelTable, wireGuard.table, replicationTable];

/** Something that a node has added to the machine's network. */
export interface NetworkItem {
  readonly name: string;
  remove(): Promise<unknown>;
}

/** The tables, routes and links of the node that exist now. */
export async function networkItems({ podCidr }: InstalledNode): Promise<readonly NetworkItem[]> {
  const ranges = splitRanges(podCidr);
  const isOfPods = (cidr: string): boolean => ranges.some((range) => cidrsOverlap(parseCidr(range), parseCidr(cidr)));
  const tables = (await runCommand('nft', ['list', 'tables'])).stdout
    .split('\n')
    .filter((line) => ownTables.includes(line.split(' ')[2] ?? ''));
  const routes = createRoutes(deps, { families: familiesOf(podCidr).map(nftFamily) });
  const links = (await mustRun('ip', ['-brief', 'address'])).split('\n').map((line) => line.split(/\s+/));
  // Other container networks also call their bridge cni0, so it must have an address of this cluster.
  const isOwn = ([name = '', ...rest]: readonly string[]): boolean =>
    [...Object.values(tunnelDevices), wireGuard.device].includes(name) ||
    (name === podBridge && rest.filter((word) => word.includes('/')).some(isOfPods));
  return [
    ...tables.map((table) => ({
      name: `the nftables ${table}`,
      remove: () => createNftables(deps).apply(`delete ${table}\n`),
    })),
    ...(await routes.list())
      .filter(({ cidr }) => isOfPods(cidr))
      .map((route) => ({ name: `the route to ${route.cidr}`, remove: () => routes.remove(route) })),
    ...links
      .filter(isOwn)
      .map(([name = '']) => ({ name: `the link ${name}`, remove: () => mustRun('ip', ['link', 'delete', name]) })),
  ];
}

/** Also removes the node's rules from the machine's firewalls. */
export async function removeNodeNetwork(node: InstalledNode): Promise<void> {
  for (const item of await networkItems(node)) await item.remove();
  for (const family of familiesOf(node.podCidr))
    await forgetTraffic({ name: `${node.paths.cluster}/${node.paths.node}` }, family);
}
