import { isIP } from 'node:net';
import { join } from 'node:path';
import type { ConfigEntry, ServicePart } from '@trireme/adapter-installation';
import { CodedError } from '@trireme/base';

export interface MachineState {
  /** The machine has a member's data or a server's unit. */
  readonly isServer: boolean;
  /** The machine has a node's data or an agent's unit. */
  readonly isNode: boolean;
  /** Flags or the file name a member to join. */
  readonly joins: boolean;
  readonly tokenRole: ServicePart | undefined;
}

/** Whether the machine runs a server beside its agent. A machine keeps the parts that it has, and a server token adds a server. */
export function runsServer({ isServer, isNode, joins, tokenRole }: MachineState): boolean {
  if (isServer) return true;
  if (tokenRole && !joins && !(isNode && tokenRole === 'agent'))
    throw new CodedError(
      'bad-flag',
      'set up this machine: it has a token but no --join. Add --join with the address of a server',
    );
  if (tokenRole) return tokenRole === 'server';
  if (joins && !isNode)
    throw new CodedError(
      'no-token',
      'set up this machine: --join needs --token-file. Print the whole line on a server with: ./trireme token',
    );
  return !isNode;
}

/** `--data-dir` names the parent of both parts' directories, or the directory of a part that has run before. */
export function placeDataDirectory(
  given: readonly ConfigEntry[],
  partIn: (directory: string) => ServicePart | undefined,
): readonly ConfigEntry[] {
  return given.flatMap((entry): readonly ConfigEntry[] => {
    const { section, key, value } = entry;
    if (section !== 'shared' || key !== 'data-dir' || typeof value !== 'string') return [entry];
    const part = partIn(value);
    if (part) return [{ ...entry, section: part }];
    return (['server', 'agent'] as const).map((each) => ({ section: each, key, value: join(value, each) }));
  });
}

/** Moves the flags that mean one thing for `server` and another for `agent` into the right section. */
export function placeByRole(given: readonly ConfigEntry[], withServer: boolean): readonly ConfigEntry[] {
  return given.map((entry) => {
    if (entry.section !== 'shared') return entry;
    if (entry.key === 'pod-cidr' && !withServer) return { ...entry, section: 'agent' };
    return entry.key === 'cloud-provider' && entry.value !== 'external' ? { ...entry, section: 'server' } : entry;
  });
}

/** On a machine with several addresses, the one that was given for a part is also the right one for the other. */
export function sharedAddress(entries: readonly ConfigEntry[]): readonly ConfigEntry[] {
  const addressIn = (name: string) =>
    entries
      .findLast(({ key }) => key === name)
      ?.value.toString()
      .split(',')[0];
  const [advertised, nodeIp] = [addressIn('advertise-address'), addressIn('node-ip')];
  if (advertised === undefined && nodeIp !== undefined && addressIn('listen') === undefined)
    return [{ section: 'shared', key: 'advertise-address', value: nodeIp }];
  if (nodeIp === undefined && advertised !== undefined && isIP(advertised) !== 0)
    return [{ section: 'shared', key: 'node-ip', value: advertised }];
  return [];
}
