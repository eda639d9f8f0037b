import { withCommandName } from '@trireme/adapter-terminal';
import { checkHost, formatFindings, portsOfRoles } from '@trireme/machine/host-check';
import type { CheckHostOptions } from './command-options.ts';

/** Prints the result of every check. Exits with 1 if there is an obstacle. */
export async function runCheckHost({ role, json, ...needs }: CheckHostOptions): Promise<void> {
  const roles = { server: role !== 'node', node: role !== 'server', wireguard: needs.wireguard };
  const checks = await checkHost({ ...needs, node: roles.node, ports: portsOfRoles(roles) });
  const [obstacles, warnings, unknown] = (['obstacle', 'warning', 'unknown'] as const).map(
    (status) => checks.filter((each) => each.status === status).length,
  );
  const text = json
    ? JSON.stringify({ totals: { obstacles, warnings, unknown }, checks }, null, 2)
    : `${formatFindings(checks)}\n\nObstacles: ${obstacles}. Warnings: ${warnings}. Not measured: ${unknown}.`;
  process.stdout.write(withCommandName(`${text}\n`));
  if (obstacles !== 0) process.exitCode = 1;
}
