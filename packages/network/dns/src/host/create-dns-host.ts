import { messageOf } from '@trireme/base';
import type { Metrics } from '@trireme/base/metrics';
import type { Informer, InformerFactory } from '@trireme/client';
import type { DnsAnswer, DnsForwarder, DnsTransport, Logger, Time } from '@trireme/ports';
import type { ApiObject } from '@trireme/schema';
import { configmaps, endpointslices, services } from '@trireme/schema/resources';
import type { ConfigMap } from '@trireme/schema/types/core/v1';
import type { Lookup } from '@trireme/telemetry';
import { answer, type Reaction } from '../answer.ts';
import { decodeAnswers, encodeAnswer, encodeQuestion } from '../codec.ts';
import { createDnsIndex } from '../create-dns-index.ts';
import { createForwardCache } from '../create-forward-cache.ts';
import { customDnsMaps, parseCustomDns, zoneOf } from '../custom-dns.ts';
import { createRecentLookups } from '../recent-lookups.ts';
import { refusal } from '../records.ts';
import { codeOf, createDnsMetrics } from './dns-metrics.ts';

export interface DnsHostDeps {
  readonly informers: InformerFactory;
  readonly time: Pick<Time, 'monotonic' | 'now'>;
  readonly logger: Logger;
  /** Asks other servers for names outside the cluster. Without it, such queries are refused. */
  readonly forwarder?: DnsForwarder | undefined;
  /** Receives the metrics of CoreDNS (`coredns_dns_...`). */
  readonly metrics?: Metrics | undefined;
}

export interface DnsHostOptions {
  /** Default cluster.local. */
  readonly clusterDomain?: string | undefined;
  /** Default 5, at most 30. */
  readonly ttlSeconds?: number | undefined;
}

export interface DnsHost {
  /** Resolves when all names are known. Until then the answer to every query is SERVFAIL, so that clients retry. */
  start(): Promise<void>;
  stop(): Promise<void>;
  readonly answer: DnsAnswer;
  /** The latest queries from this address, with those that succeeded. */
  lookupsOf(clientAddress: string): readonly Lookup[];
}

const nothing: Uint8Array = new Uint8Array(0);

export function createDnsHost(deps: DnsHostDeps, options: DnsHostOptions = {}): DnsHost {
  const { forwarder, logger, time } = deps;
  const metrics = createDnsMetrics(time, options.clusterDomain ?? 'cluster.local', deps.metrics);
  const index = createDnsIndex();
  const lookups = createRecentLookups();
  let cache = createForwardCache();
  let { custom } = parseCustomDns();
  const unsubscribers: (() => void)[] = [];
  let ready = false;

  const configure = (applied?: ConfigMap): void => {
    const parsed = parseCustomDns(applied?.data);
    if (parsed.problems.length > 0)
      logger.log('warn', 'DNS ignores parts of its configuration', { problems: parsed.problems });
    if (!forwarder && parsed.custom.zones.size > 0)
      logger.log('warn', 'DNS refuses the names of custom zones, because egress is off');
    custom = parsed.custom;
    cache = createForwardCache();
  };
  const forward = async (
    name: string,
    message: Uint8Array,
    transport: DnsTransport,
    limitBytes: number,
  ): Promise<Uint8Array | undefined> => {
    // A late answer of a former server must not enter the cache of a new configuration.
    const answers = cache;
    const zone = zoneOf(name, custom);
    const known = answers.get(message, limitBytes, time.monotonic());
    if (known) return known;
    try {
      const reply = await forwarder?.forward(
        message,
        transport,
        zone === undefined ? undefined : custom.zones.get(zone),
      );
      if (reply) answers.set(message, reply, time.monotonic());
      return reply;
    } catch (error) {
      logger.log('debug', 'a DNS query could not be forwarded', { error: messageOf(error) });
      return undefined;
    }
  };
  const react = async (
    reaction: Exclude<Reaction, { do: 'ignore' }>,
    message: Uint8Array,
    transport: DnsTransport,
  ): Promise<Uint8Array> => {
    if (reaction.do === 'reply') return reaction.message;
    const { query, limitBytes } = reaction;
    if (reaction.do === 'forward') {
      return (
        (await forward(query.name, message, transport, limitBytes)) ??
        encodeAnswer(query, refusal('SERVFAIL'), limitBytes)
      );
    }
    const asked = encodeQuestion(query.id, reaction.name, query.type);
    const more = decodeAnswers((await forward(reaction.name, asked, transport, limitBytes)) ?? nothing);
    return encodeAnswer(query, { ...reaction.answer, answers: [...reaction.answer.answers, ...more] }, limitBytes);
  };

  return {
    async start() {
      const [serviceInformer, sliceInformer] = [
        deps.informers.informer(services),
        deps.informers.informer(endpointslices),
      ];
      unsubscribers.push(follow(serviceInformer, index.setService, index.removeService));
      unsubscribers.push(follow(sliceInformer, index.setSlice, index.removeSlice));
      const { namespace, applied } = customDnsMaps;
      // Not awaited: servers of an older release do not let nodes read it.
      const customInformer = deps.informers.informer(configmaps, {
        namespace,
        fieldSelector: `metadata.name=${applied}`,
      });
      unsubscribers.push(follow(customInformer, configure, () => configure()));
      await Promise.all([serviceInformer.whenSynced(), sliceInformer.whenSynced()]);
      ready = true;
    },
    async stop() {
      ready = false;
      for (const unsubscribe of unsubscribers.splice(0)) unsubscribe();
    },
    lookupsOf: lookups.of,
    async answer(message, transport, clientAddress) {
      const startedMs = time.monotonic();
      const reaction = answer(message, transport, index.view, {
        ...options,
        forwards: forwarder !== undefined,
        ready,
        custom,
      });
      if (reaction.do === 'ignore') return nothing;
      const reply = await react(reaction, message, transport);
      const plugin = reaction.do === 'forward' ? 'forward' : 'kubernetes';
      metrics.answered({ query: reaction.query, transport, plugin, answer: reply, startedMs });
      const { name, type } = reaction.query;
      // Programs ask for other types on the chance that they exist.
      if (clientAddress && (type === 'A' || type === 'AAAA'))
        lookups.add(clientAddress, name, codeOf(reply), time.now());
      return reply;
    },
  };
}

function follow<T extends ApiObject>(
  informer: Informer<T>,
  set: (object: T) => void,
  remove: (object: T) => void,
): () => void {
  return informer.subscribe({ added: set, updated: (object) => set(object), deleted: remove });
}
