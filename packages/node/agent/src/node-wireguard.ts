import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import {
  createNftables,
  ensureWireGuardDevice,
  newWireGuardKey,
  wireGuardPublicKey,
} from '@trireme/adapter-host-network';
import { runCommand, writeFileDurably } from '@trireme/adapter-system';
import { CodedError } from '@trireme/base';
import type { Logger } from '@trireme/ports';
import { renderNft, wireGuard, wireGuardRules } from '@trireme/service-proxy';
import type { AgentOptions } from './agent-options.ts';

const fileIn = (nodeDirectory: string): string => join(nodeDirectory, 'wireguard.key');

export function checkWireGuardOptions({ nodeRoutes, podNetwork }: AgentOptions): void {
  if (nodeRoutes !== 'wireguard' || podNetwork !== 'off') return;
  const next = 'Leave out one of them; your network plugin may have its own encryption';
  throw new CodedError('bad-option', `--node-routes wireguard cannot encrypt with --pod-network off. ${next}`);
}

/** The private key of the node. It never leaves the machine. */
export async function readWireGuardKey(nodeDirectory: string): Promise<string> {
  const file = fileIn(nodeDirectory);
  const key = (await readFile(file, 'utf8')).trim();
  if (/^[A-Za-z0-9+/]{43}=$/.test(key)) return key;
  throw new CodedError(
    'bad-key',
    `read ${file}: it holds no WireGuard key. Delete it, and the agent creates a new one at its start`,
  );
}

/**
 * Closes all other links to the packets of pods, and creates the node's key and device. Returns the public key. Call it before any
 * pod starts: until the proxy has added its routes, their packets would follow the default route in plain text.
 */
export async function prepareWireGuard(
  logger: Logger,
  nodeDirectory: string,
  clusterCidr: string,
  podCidr: string,
): Promise<string> {
  if ((await runCommand('wg', ['--version'])).code !== 0) {
    throw new CodedError(
      'no-wireguard',
      '--node-routes wireguard needs the program wg. Install the package wireguard-tools',
    );
  }
  await ensureWireGuardDevice({ logger }, wireGuard.device);
  await createNftables({ logger }).apply(wireGuardRules(clusterCidr, podCidr).map(renderNft).join(''));
  if (!existsSync(fileIn(nodeDirectory))) writeFileDurably(fileIn(nodeDirectory), `${newWireGuardKey()}\n`, 0o600);
  return wireGuardPublicKey(await readWireGuardKey(nodeDirectory));
}
