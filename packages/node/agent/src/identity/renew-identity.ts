import { X509Certificate } from 'node:crypto';
import { certificateServes } from '@trireme/adapter-credentials';
import { createHttpsTransport } from '@trireme/adapter-http';
import { backoffMs, messageOf } from '@trireme/base';
import { requestJson } from '@trireme/client';
import { type AgentJoinAnswer, renewPath } from '@trireme/membership';
import { type CancelSignal, type HttpTransport, type Logger, sleep, type Time } from '@trireme/ports';
import type { HeldIdentity } from './held-identity.ts';
import { hasExpired, type NodeIdentity } from './node-identity.ts';
import { createNodeKeys, joinRequest } from './node-keys.ts';

const everyMs = 5000;
const retryMs = 60_000;
/** After renewals whose certificates are not valid yet. If the wrong clock is a server's, it may be right at the next one. */
const wrongClock = { initialMs: everyMs, maxMs: 120_000 };

/** Gets new certificates for a node with its present certificate. It needs no token. */
export async function renewIdentity(
  transport: HttpTransport,
  known: NodeIdentity,
  address: string,
): Promise<NodeIdentity> {
  const { nodeName } = known;
  const keys = await createNodeKeys(known.keys.kubeletClient);
  const body = await joinRequest(keys, { nodeName, address });
  const request = { what: 'renew the certificates', method: 'POST', path: renewPath, body } as const;
  const answer = await requestJson<AgentJoinAnswer>(transport, request);
  return { extraPodCidr: known.extraPodCidr, ...answer, nodeName, keys };
}

export interface Renewal {
  readonly address: string;
  /** Names the CAs of the cluster. Undefined if they are unknown. */
  trustId(): string | undefined;
  /** Called after each attempt that failed. */
  failed(): void;
}

/**
 * Renews the certificates of a running node before they expire, and when the cluster has other CAs. Runs until the
 * signal aborts.
 */
export async function keepRenewed(
  { transport, time, logger }: { readonly transport: HttpTransport; readonly time: Time; readonly logger: Logger },
  held: HeldIdentity,
  { address, trustId, failed }: Renewal,
  signal: CancelSignal,
): Promise<void> {
  const { nodeName: node } = held.current();
  const isDue = (): boolean => {
    const { kubeletServing, trustId: own } = held.current();
    return (trustId() ?? own) !== own || !certificateServes(kubeletServing, { ips: [address] }, time.now());
  };
  let earlyRenewals = 0;
  while (!signal.aborted) {
    let pauseMs = everyMs;
    try {
      if (isDue()) {
        warnOfClock({ time, logger }, held.current());
        // The list of members may have changed during the request.
        const { endpoints: _, ...renewed } = await renewIdentity(transport, held.current(), address);
        held.change(renewed);
        logger.log('info', 'renewed the certificates of this node', { node });
        earlyRenewals = warnOfClock({ time, logger }, held.current()) ? earlyRenewals + 1 : 0;
        pauseMs = backoffMs(earlyRenewals, wrongClock);
      }
    } catch (error) {
      logger.log('warn', 'cannot renew the certificates of this node, retrying', { node, error: messageOf(error) });
      failed();
      // A node with expired certificates can do nothing else, and its servers may only be starting.
      pauseMs = hasExpired(held.current(), time.now()) ? everyMs : retryMs;
    }
    await sleep(time, pauseMs, signal);
  }
}

/** Returns true, and says so, if the node's certificates are not valid yet by its clock. */
export function warnOfClock(
  { time, logger }: { readonly time: Time; readonly logger: Logger },
  { kubeletClient }: NodeIdentity,
): boolean {
  const { validFromDate } = new X509Certificate(kubeletClient);
  if (time.now() >= validFromDate.getTime()) return false;
  logger.log(
    'warn',
    "the certificates of this node are not valid yet: its clock is behind, or a server's clock was ahead",
    {
      now: new Date(time.now()).toISOString(),
      validFrom: validFromDate.toISOString(),
    },
  );
  return true;
}

/** A connection to the members that the node knows, with the node's own certificate. */
export function nodeTransport(identity: () => NodeIdentity, more: readonly string[] = []): HttpTransport {
  return createHttpsTransport({
    endpoints: () => [...new Set([...identity().endpoints, ...more])],
    http2: true,
    tls: () => {
      const { caPem, kubeletClient, keys } = identity();
      return { ca: caPem, cert: kubeletClient, key: keys.kubeletClient };
    },
  });
}
