import { type ResolvConf, readResolvConf } from '@trireme/adapter-node-os';
import { isInRanges } from '@trireme/adapter-system';

/** systemd-resolved lists the upstream servers here; /etc/resolv.conf has only its own address, 127.0.0.53. */
const systemdFile = '/run/systemd/resolve/resolv.conf';

/**
 * The machine's DNS settings for use in other network namespaces, such as pods: without servers on loopback addresses, which are
 * different there. If all servers are on loopback addresses, returns the settings unchanged.
 */
export async function readMachineResolvConf(
  files: readonly string[] = ['/etc/resolv.conf', systemdFile],
): Promise<ResolvConf> {
  const found = await Promise.all(files.map((file) => readResolvConf(file)));
  for (const each of found) {
    const servers = each.servers.filter((server) => !isInRanges(server, ['127.0.0.0/8', '::1/128']));
    if (servers.length > 0) return { ...each, servers };
  }
  return found[0] ?? { servers: [], searches: [], options: [] };
}
