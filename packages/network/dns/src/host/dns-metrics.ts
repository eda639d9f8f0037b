import { getOwn } from '@trireme/base';
import { createMetrics, exponentialBuckets, type Metrics } from '@trireme/base/metrics';
import type { DnsTransport, Time } from '@trireme/ports';
import type { Query } from '../codec.ts';

export interface AnsweredQuery {
  readonly query: Query;
  readonly transport: DnsTransport;
  /** The plugin with which CoreDNS would have answered. */
  readonly plugin: 'kubernetes' | 'forward';
  readonly answer: Uint8Array;
  readonly startedMs: number;
}

/** The DNS server's metrics, under CoreDNS' names. They lack the labels `view` and `family`. */
export interface DnsMetrics {
  answered(query: AnsweredQuery): void;
}

const server = 'dns://:53';
/** CoreDNS counts all other types as 'other'. */
const countedTypes = new Set(
  'A AAAA ANY AXFR CNAME DNSKEY DS IXFR MX NS NSEC NSEC3 PTR RRSIG SOA SRV TXT HTTPS SVCB'.split(' '),
);
/** Types that dns-packet has no name for. */
const namesByNumber: Readonly<Record<string, string>> = { UNKNOWN_64: 'SVCB', UNKNOWN_65: 'HTTPS' };
const codes = ['NOERROR', 'FORMERR', 'SERVFAIL', 'NXDOMAIN', 'NOTIMP', 'REFUSED'];
const sizeBuckets = [0, 100, 200, 300, 400, 511, 1023, 2047, 4095, 8291, 16_000, 32_000, 48_000, 64_000];

export function codeOf(answer: Uint8Array): string {
  const code = (answer[3] ?? 0) & 15;
  return codes[code] ?? String(code);
}

export function createDnsMetrics(
  { monotonic }: Pick<Time, 'monotonic'>,
  clusterDomain: string,
  all: Metrics = createMetrics(),
): DnsMetrics {
  const requests = all.counter('coredns_dns_requests_total', 'DNS queries.', ['server', 'zone', 'proto', 'type']);
  const responses = all.counter('coredns_dns_responses_total', 'DNS answers by their code.', [
    'server',
    'zone',
    'rcode',
    'plugin',
  ]);
  const duration = all.histogram('coredns_dns_request_duration_seconds', 'Time to answer a query.', {
    buckets: exponentialBuckets(0.00025, 2, 16),
    labels: ['server', 'zone'],
  });
  const size = all.histogram('coredns_dns_response_size_bytes', 'Size of the answers.', {
    buckets: sizeBuckets,
    labels: ['server', 'zone', 'proto'],
  });
  const zoneOf = (name: string): string =>
    name === clusterDomain || name.endsWith(`.${clusterDomain}`) ? `${clusterDomain}.` : '.';
  return {
    answered({ query, transport, plugin, answer, startedMs }) {
      const zone = zoneOf(query.name);
      const type = getOwn(namesByNumber, query.type) ?? query.type;
      requests.of(server, zone, transport, countedTypes.has(type) ? type : 'other').add(1);
      responses.of(server, zone, codeOf(answer), plugin).add(1);
      duration.of(server, zone).observe((monotonic() - startedMs) / 1000);
      size.of(server, zone, transport).observe(answer.length);
    },
  };
}
