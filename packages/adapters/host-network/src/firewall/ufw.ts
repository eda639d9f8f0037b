import { mustRun, runCommand } from '@trireme/adapter-system';
import { CodedError } from '@trireme/base';
import { allPorts, type Firewall, type FirewallPort, type PortRange, parsePorts, ufwPorts } from './firewall.ts';

/** Undefined if ufw is not installed or not active. */
export async function readUfw(): Promise<Firewall | undefined> {
  const { code, stdout, stderr } = await runCommand('ufw', ['status', 'verbose']);
  if (code === 127) return undefined;
  if (code !== 0) throw new CodedError('firewall-failed', `read the rules of ufw: ${stderr.split('\n').at(-1)}`);
  return /^Status: active$/m.test(stdout) ? { name: 'ufw', allowed: parseUfwStatus(stdout) } : undefined;
}

/** The ports that the output of `ufw status verbose` allows. */
function parseUfwStatus(status: string): readonly PortRange[] {
  if (/^Default: allow \(incoming\)/m.test(status)) return [allPorts];
  return [...status.matchAll(/^(\S.*?) +(?:ALLOW|LIMIT) IN /gm)].flatMap(([, target = '']) => {
    // A rule for all ports of one link is usually for a VPN or a bridge, which the other machines may not use.
    if (/^Anywhere( \(v6\))?$/.test(target)) return [allPorts];
    return target.split(' ').flatMap(parsePorts);
  });
}

export async function openUfwPorts(ports: readonly FirewallPort[]): Promise<void> {
  for (const port of ports) await mustRun('ufw', ['allow', `${ufwPorts(port)}/${port.protocol}`, 'comment', 'trireme']);
}

/** Also works while ufw is not active. */
export async function closeUfwPorts(): Promise<void> {
  const { stdout } = await runCommand('ufw', ['show', 'added']);
  for (const [, port = ''] of stdout.matchAll(/^ufw allow (\S+) comment 'trireme'$/gm))
    await mustRun('ufw', ['delete', 'allow', port]);
}
