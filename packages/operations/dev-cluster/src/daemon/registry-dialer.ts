import type { LookupAddress } from 'node:dns';
import { lookup } from 'node:dns/promises';
import { once } from 'node:events';
import { connect, isIP, type LookupFunction } from 'node:net';
import type { Duplex } from 'node:stream';
import { connectThrough, proxyFor } from '@trireme/adapter-http';
import { isInRanges } from '@trireme/adapter-system';
import { CodedError } from '@trireme/base';

const connectTimeoutMs = 10_000;

/**
 * Addresses that only this machine can reach: loopback and link-local ranges, which include the metadata services of clouds.
 * Nodes must not reach them through the proxy.
 */
export const reservedRanges = ['0.0.0.0/8', '127.0.0.0/8', '169.254.0.0/16', '::/127', 'fe80::/10'];

/**
 * Connects to an image registry, through the machine's own proxy if it has one. Throws 'refused-target' for reserved addresses.
 */
export type RegistryDialer = (host: string, port: number) => Promise<Duplex>;

export interface RegistryDialerOptions {
  /** The environment variables HTTPS_PROXY and NO_PROXY are read from here. */
  readonly environment: NodeJS.ProcessEnv;
  /** Address ranges that contain no registry. */
  readonly refused: readonly string[];
  readonly resolve?: (host: string) => Promise<readonly LookupAddress[]>;
}

export function createRegistryDialer(options: RegistryDialerOptions): RegistryDialer {
  const { environment, refused, resolve = (host) => lookup(host, { all: true }) } = options;
  return async (host, port) => {
    const proxy = proxyFor(environment, host, port);
    const family = isIP(host);
    // The proxy resolves names itself. This machine may not know them.
    if (proxy && family === 0) return connectThrough(proxy, host, port);
    const found = family === 0 ? await resolve(host) : [{ address: host, family }];
    const allowed = found.filter(({ address }) => !isInRanges(address, refused));
    if (allowed.length === 0)
      throw new CodedError(
        'refused-target',
        `connect to ${host}: its address is reserved for this machine or the cluster, so it cannot be a registry`,
      );
    return proxy ? connectThrough(proxy, host, port) : connectTo(host, port, allowed);
  };
}

/** Connects to the addresses that were checked. Resolving the name again could give other addresses. */
async function connectTo(host: string, port: number, addresses: readonly LookupAddress[]): Promise<Duplex> {
  const known: LookupFunction = (_host, { all }, callback) =>
    all ? callback(null, [...addresses]) : callback(null, addresses[0]?.address ?? '', addresses[0]?.family);
  const socket = connect({ host, port, lookup: known });
  const timer = setTimeout(
    () => socket.destroy(new Error(`no connection within ${connectTimeoutMs} ms`)),
    connectTimeoutMs,
  );
  await once(socket, 'connect').finally(() => clearTimeout(timer));
  return socket;
}
