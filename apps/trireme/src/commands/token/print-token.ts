import { lookup } from 'node:dns/promises';
import { currentRelease, joinFlags, setupLine } from '@trireme/adapter-installation';
import { memberUrl } from '@trireme/adapter-system';
import { withCommandName } from '@trireme/adapter-terminal';
import { bareHost, CodedError } from '@trireme/base';
import { requireSpec } from '@trireme/dev-cluster';
import type { JoinRole } from '@trireme/membership';
import { serverOf, type Target } from '@trireme/target';
import type { TokenOptions } from './token-client.ts';
import { createToken, listTokens } from './token-client.ts';

/** Creates a token for each role, and prints a command line with it that keeps it out of the arguments of processes. */
export async function printToken(options: TokenOptions): Promise<void> {
  if (options.address !== undefined) await requireKnownHost(options.address, lookup);
  const cluster = options.target();
  const address = options.address ?? addressOf(cluster);
  // The role is in the token, so `setup` needs no other word for it.
  const usesSetup = !cluster.keeper && cluster.members.length > 0 && currentRelease() !== undefined;
  const line = async (role: JoinRole): Promise<string> => {
    const token = await createToken(cluster, { role, ttlMs: options.ttl });
    if (usesSetup) return `${setupLine(token, address)}\n`;
    return withCommandName(`echo ${token} | ./trireme ${role} ${joinFlags(address)}\n`);
  };
  process.stdout.write((await line('server')) + (await line('agent')));
  const notes = [
    options.address === undefined && (cluster.keeper || address.startsWith('127.'))
      ? `Only this machine can reach ${address}. For a cluster of several machines, start ./trireme server on one of them\nand print the commands there: docs/guides/three-machines.md`
      : '',
    (await listTokens(cluster)).some(({ expiresMs }) => expiresMs === undefined)
      ? 'This cluster also has tokens of an older version, which never end. Revoke them: ./trireme token list'
      : '',
  ];
  for (const note of notes) if (note) process.stderr.write(withCommandName(`\n${note}\n`));
}

/** Checks the host name here, because the joining machine would wait for a mistyped one until its timeout. */
export async function requireKnownHost(address: string, find: (host: string) => Promise<unknown>): Promise<void> {
  const host = bareHost(new URL(memberUrl(address)).hostname);
  try {
    await find(host);
  } catch (error) {
    // If the name service does not answer, the joining machine may still know the name.
    if ((error as { readonly code?: unknown }).code !== 'ENOTFOUND') return;
    throw new CodedError(
      'unknown-host',
      `token: --address ${address}: the host "${host}" does not exist. Give the address of a member, like 10.0.0.1:6443`,
    );
  }
}

function addressOf(cluster: Target): string {
  if (!cluster.keeper || cluster.keeper.driver) return serverOf(cluster).replace('https://', '');
  const { controlPlaneHost, port } = requireSpec(cluster.name);
  return `${controlPlaneHost}:${port}`;
}
