import type { Bytes } from '@trireme/base';
import {
  type HttpHandler,
  type HttpRequest,
  type HttpResponse,
  type HttpTransport,
  type PeerAddress,
  type PeerTransport,
  sleep,
  type Time,
} from '@trireme/ports';
import type { SeededRandom } from '@trireme/testkit';
import type { Credentials, SimulatedPki } from './simulated-pki.ts';

/** A process on the network. */
export interface Host {
  readonly address: string;
  /** Its timers end with the process. */
  readonly time: Time;
  isAlive(): boolean;
}

type Trusting = Credentials & { readonly ca: string };

/** Carries messages between addresses. Unlike TLS, it verifies both ends for each message, so no old connection hides a refusal. */
export interface Network {
  /** Addresses that reach nothing but each other. */
  isolated: readonly string[];
  readonly messages: number;
  listenForPeers(host: Host, id: bigint, tls: () => Trusting): PeerTransport;
  reachesPeer(host: Host, id: bigint): boolean;
  listenForHttp(host: Host, tls: () => Credentials & { readonly clientCa: string }, handler: HttpHandler): void;
  /** Uses the first address that it can reach. Without `ca`, the server is not verified. */
  connect(host: Host, addresses: () => readonly string[], tls: () => Partial<Trusting>, token?: string): HttpTransport;
}

interface PeerEnd {
  readonly host: Host;
  readonly id: bigint;
  readonly tls: () => Trusting;
  receive(from: bigint, message: Bytes): void;
  connected(from: bigint, host: string): void;
}

export function hostOf(url: string): string {
  return /\d+\.\d+\.\d+\.\d+/.exec(url)?.[0] ?? '';
}

export function createNetwork(random: SeededRandom, pki: SimulatedPki): Network {
  const peerEnds = new Map<string, PeerEnd>();
  const servers = new Map<
    string,
    { host: Host; tls: () => Credentials & { readonly clientCa: string }; handler: HttpHandler }
  >();
  let messages = 0;
  const delayMs = (): number => (random.chance(0.02) ? 500 : 5) * random.float();
  const reaches = (from: Host, to: Host): boolean =>
    to.isAlive() && network.isolated.includes(from.address) === network.isolated.includes(to.address);
  const accepts = (end: PeerEnd, other: PeerEnd): boolean => {
    const owner = pki.verify(other.tls(), end.tls().ca, end.host.time.now());
    return typeof owner !== 'string' && owner.commonName === `member-${other.id}`;
  };

  const exchange = async (
    from: Host,
    addresses: readonly string[],
    own: Partial<Trusting>,
    request: HttpRequest,
  ): Promise<HttpResponse> => {
    await sleep(from.time, delayMs());
    const server = addresses
      .map((address) => servers.get(hostOf(address)))
      .find((each) => each && reaches(from, each.host));
    if (!server) throw new Error(`connect to ${addresses.join()}: no answer`);
    const refusal = own.ca === undefined ? undefined : pki.verify(server.tls(), own.ca, from.time.now());
    if (typeof refusal === 'string') throw new Error(`connect to ${server.host.address}: ${refusal}`);
    const { cert, key = '' } = own;
    const owner =
      cert === undefined ? undefined : pki.verify({ cert, key }, server.tls().clientCa, server.host.time.now());
    const peer = { address: `${from.address}:40000`, certificate: typeof owner === 'string' ? undefined : owner };
    const response = await Promise.race([server.handler(request, peer), sleep(from.time, 10_000)]);
    await sleep(from.time, delayMs());
    if (!response || !reaches(from, server.host)) throw new Error(`the connection to ${server.host.address} broke`);
    return response;
  };

  const network: Network = {
    isolated: [],
    get messages() {
      return messages;
    },
    listenForPeers(host, id, tls) {
      const own: PeerEnd = { host, id, tls, receive: () => undefined, connected: () => undefined };
      peerEnds.set(host.address, own);
      let peers = new Map<bigint, readonly string[]>();
      const hostsOf = ({ url, moreUrls = [] }: PeerAddress) => [url, ...moreUrls].map(hostOf);
      const endOf = (to: bigint): PeerEnd | undefined => {
        const end = peers
          .get(to)
          ?.map((address) => peerEnds.get(address))
          .find((each) => each?.id === to && reaches(host, each.host));
        return host.isAlive() && end && accepts(own, end) && accepts(end, own) ? end : undefined;
      };
      // Like the real transport, it also connects to peers for which it has no message.
      const connectToAll = (): void => {
        for (const to of peers.keys()) if (to !== id) endOf(to)?.connected(id, host.address);
        host.time.after(2000, connectToAll);
      };
      connectToAll();
      return {
        send(to, message) {
          const end = endOf(to);
          if (!end) return;
          const copy = message.slice();
          messages += 1;
          end.host.time.after(delayMs(), () => {
            end.connected(id, host.address);
            end.receive(id, copy);
          });
        },
        onMessage(handler) {
          own.receive = handler;
        },
        onConnect(handler) {
          own.connected = handler;
        },
        setPeers(next) {
          peers = new Map(next.map((peer) => [peer.id, hostsOf(peer)]));
        },
        close: async () => undefined,
      };
    },
    reachesPeer: (host, id) => [...peerEnds.values()].some((end) => end.id === id && reaches(host, end.host)),
    listenForHttp: (host, tls, handler) => void servers.set(host.address, { host, tls, handler }),
    connect: (host, addresses, tls, token) => ({
      request: (request) =>
        exchange(
          host,
          addresses(),
          tls(),
          token ? { ...request, headers: { ...request.headers, authorization: `Bearer ${token}` } } : request,
        ),
    }),
  };
  return network;
}
