import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { linkTarget, namesIfReadable } from '@trireme/adapter-system';

/**
 * Removes the logs of a node's pods, and the links to them for log collectors. Other clusters can use the same directory.
 * `nodeDirectory`: the node's data, which names its pods.
 */
export function removePodLogs(nodeDirectory: string, logDirectory = '/var/log'): void {
  const uids = namesIfReadable(join(nodeDirectory, 'kubelet/pods'));
  const logs = join(logDirectory, 'pods');
  const links = join(logDirectory, 'containers');
  const own = namesIfReadable(logs).filter((name) => uids.includes(name.slice(name.lastIndexOf('_') + 1)));
  for (const link of namesIfReadable(links)) {
    if (own.some((name) => linkTarget(join(links, link)).startsWith(`${join(logs, name)}/`))) rmSync(join(links, link));
  }
  for (const name of own) rmSync(join(logs, name), { recursive: true, force: true });
}
