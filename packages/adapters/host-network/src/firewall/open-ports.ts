import { closedPorts, type Firewall, type FirewallPort } from './firewall.ts';
import { closeFirewalldPorts, openFirewalldPorts, readFirewalld } from './firewalld.ts';
import { closeUfwPorts, openUfwPorts, readUfw } from './ufw.ts';

/** Reads the rules of ufw or firewalld. Undefined if neither is active. Throws if it cannot read them, for example without root. */
export async function readFirewall(): Promise<Firewall | undefined> {
  return (await readUfw()) ?? (await readFirewalld());
}

/**
 * Adds permanent rules to ufw or firewalld that open the ports to all addresses. Skips ports that already have a rule.
 * Returns the opened ports, or undefined if there are none.
 */
export async function openPorts(
  ports: readonly FirewallPort[],
): Promise<{ readonly firewall: Firewall['name']; readonly ports: readonly FirewallPort[] } | undefined> {
  const firewall = await readFirewall();
  const closed = firewall ? closedPorts(firewall, ports) : [];
  if (!firewall || closed.length === 0) return undefined;
  await (firewall.name === 'ufw' ? openUfwPorts(closed) : openFirewalldPorts(firewall.zone, closed));
  return { firewall: firewall.name, ports: closed };
}

/** Removes the rules that `openPorts` added, and no others. */
export async function closePorts(): Promise<void> {
  await closeUfwPorts();
  await closeFirewalldPorts();
}
