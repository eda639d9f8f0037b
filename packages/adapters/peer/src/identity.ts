import { isIP, connect as plainConnect, type Socket } from 'node:net';
import { type PeerCertificate, connect as tlsConnect } from 'node:tls';
import { type CurrentTls, currentTls, trustAnchors } from '@trireme/adapter-system';
import { bareHost } from '@trireme/base';

/**
 * Certificate and key as PEM. Without greetings the certificate's common name must be `member-<id>`, and `ca` is required. With
 * greetings, `ca` is optional: if it is given, it must have signed the peers' certificates; else clients need none.
 */
export interface PeerTls {
  readonly ca?: string | undefined;
  readonly cert: string;
  readonly key: string;
  /** Accepts any server certificate, such as self-signed ones. This protects against passive listeners only. */
  readonly trustAnyServer?: boolean | undefined;
}

/** The member that a verified certificate names; undefined if it names none. */
export function memberOf(certificate: Pick<PeerCertificate, 'subject'> | undefined): bigint | undefined {
  const name: unknown = certificate?.subject?.CN;
  const match = typeof name === 'string' ? /^member-([1-9][0-9]{0,18})$/.exec(name) : null;
  return match?.[1] === undefined ? undefined : BigInt(match[1]);
}

/** Starts to connect. Calls `onReady` when the peer is authenticated. */
export function connectToPeer(
  url: string,
  shown: CurrentTls<PeerTls> | undefined,
  /** The member that the peer's certificate must name; undefined if certificates name hosts. */
  id: bigint | undefined,
  onReady: () => void,
): Socket {
  const tls = shown && currentTls(shown);
  const { hostname, port, protocol } = new URL(url);
  const host = bareHost(hostname);
  if (protocol !== 'https:') return plainConnect({ host, port: Number(port) }, onReady);
  const byName = isIP(host) === 0 ? { servername: host } : {};
  const common = {
    host,
    port: Number(port),
    ...trustAnchors(tls?.ca),
    cert: tls?.cert,
    key: tls?.key,
    minVersion: 'TLSv1.3',
  } as const;
  if (id === undefined) return tlsConnect({ ...common, ...byName, rejectUnauthorized: !tls?.trustAnyServer }, onReady);
  return tlsConnect(
    {
      ...common,
      servername: `member-${id}`,
      // The certificate names the member, not the host, so a member may listen anywhere.
      checkServerIdentity: (_, certificate) =>
        memberOf(certificate) === id
          ? undefined
          : new Error(`the certificate is not that of member ${id}; check the addresses of the members`),
    },
    onReady,
  );
}

/** Whether the member `id` of the cluster with the CAs `ca` runs at `url`. Another program at that address does not count. */
export function isPeerListening(ca: string, id: bigint, url: string, timeoutMs: number): Promise<boolean> {
  return new Promise((resolve) => {
    const end = (isListening: boolean): void => {
      resolve(isListening);
      socket.destroy();
    };
    // The peer shows its certificate before it asks for ours.
    const socket = connectToPeer(url, { ca, cert: '', key: '' }, id, () => end(true));
    socket.setTimeout(timeoutMs, () => end(false));
    socket.on('error', () => end(false));
    socket.on('close', () => end(false));
  });
}
