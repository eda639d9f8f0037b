import { readFileSync } from 'node:fs';
import { isRunning, readProcessTable } from '@trireme/adapter-supervisor';
import { parseAddress } from '@trireme/adapter-system';
import { memberProcessTable } from '@trireme/membership/node';
import type { HttpTransport } from '@trireme/ports';
import { findMembers } from '@trireme/status';
import { connect, type Target } from '@trireme/target';
import { timeoutMs } from './observe.ts';
import type { Address } from './port-facts.ts';

/** Where a member keeps its data and listens. */
export interface MemberPlace {
  readonly name: string;
  /** Absent for a member on another machine. */
  readonly directory?: string;
  /** An administrator's connection to this very member. */
  readonly api: HttpTransport;
  readonly apiAddress: Address;
  readonly peerAddress?: Address | undefined;
  readonly etcdAddress: Address | 'not served' | 'unknown';
}

export interface ClusterPlaces {
  readonly members: readonly MemberPlace[];
  readonly nodeDirectories: readonly string[];
}

export async function placesOf(target: Target): Promise<ClusterPlaces> {
  const placeAt = (name: string, url: string) => ({
    name,
    api: connect(target, [url], target.members.length > 0 ? timeoutMs : undefined),
    apiAddress: addressOf(url),
  });
  if (target.members.length === 0) {
    const { members } = await findMembers(target);
    const answering = members.toSorted((a, b) => Number(a.state !== 'ready') - Number(b.state !== 'ready'));
    return {
      members: answering.map(({ name, address }) => ({
        ...placeAt(name, `https://${address}`),
        etcdAddress: 'unknown',
      })),
      nodeDirectories: [],
    };
  }
  return {
    members: target.members.map(({ name, directory, url, peerUrl, etcdUrl }) => ({
      ...placeAt(name, url),
      directory,
      peerAddress: peerUrl === undefined ? undefined : addressOf(peerUrl),
      etcdAddress: etcdUrl ? addressOf(etcdUrl) : peerUrl ? etcdAddressOf(directory) : 'unknown',
    })),
    nodeDirectories: target.keeper?.driver ? [] : target.nodes.map(({ directory }) => directory),
  };
}

function addressOf(url: string): Address {
  const { hostname, port } = new URL(url);
  return parseAddress(`${hostname}:${port || 443}`);
}

/** Only the arguments of a member that was started by hand tell whether it serves etcd's API. */
function etcdAddressOf(dataDir: string): MemberPlace['etcdAddress'] {
  const server = readProcessTable(memberProcessTable(dataDir))?.supervisor;
  if (!server || !isRunning(server)) return 'unknown';
  try {
    const [, address] = /--etcd-listen[=\0 ]([^\0 ]+)/.exec(readFileSync(`/proc/${server.pid}/cmdline`, 'utf8')) ?? [];
    return address === undefined ? 'not served' : parseAddress(address);
  } catch {
    return 'unknown';
  }
}
