import {
  type CompiledRule,
  compileCanary,
  compileRanges,
  compileRule,
  createHostTable,
  findRule,
  type HostTable,
  type HttpListener,
  hostText,
  type RequestFacts,
  type ServerCertificate,
  type TlsStream,
  type Trust,
  type VirtualHost,
} from '@trireme/http-routing';
import { type CompiledAccess, compileAccess } from './access/compile-access.ts';

export interface HostRule extends CompiledRule {
  /** The pattern of the rule's host, as `hostText` gives it. */
  readonly host: string;
  readonly access: CompiledAccess | undefined;
  readonly wantsCanary: ReturnType<typeof compileCanary> | undefined;
  /** Tests whether an address is exempt from the rate limits. */
  readonly isUnlimited: ReturnType<typeof compileRanges> | undefined;
}

/** The rules of a public port, ready for requests. */
export interface PortRouting {
  readonly certificates: HostTable<ServerCertificate> | undefined;
  /** The CAs for the client certificates of a host. Undefined if no host of the port checks certificates. */
  readonly trustOf: ((host: string) => Trust | undefined) | undefined;
  readonly challenges: HttpListener['challenges'];
  readonly stream: HttpListener['stream'];
  /** The stream for the server name of a handshake, or undefined for HTTP. Absent if the port has no such streams. */
  readonly tlsStreamOf: ((serverName: string) => TlsStream | undefined) | undefined;
  /** True if the server name and the host belong to two listeners of Gateways. */
  isMisdirected(serverName: string, host: string): boolean;
  /** Undefined: no rule matches. */
  findRule(host: string, request: RequestFacts): HostRule | undefined;
}

export function compileListener({ hosts, certificates, stream, tlsStreams, challenges }: HttpListener): PortRouting {
  const rules = createHostTable(hosts.map((each) => [each.host, compileHost(each)] as const));
  const trusts = hosts.map(
    ({ host, rules }) => [host, rules.find(({ access }) => access?.clientCertificate)?.access ?? {}] as const,
  );
  const byHost = trusts.some(([, access]) => access.clientCertificate) ? createHostTable(trusts) : undefined;
  const sections = createHostTable(hosts.map(({ host, section = '' }) => [host, section] as const));
  return {
    challenges,
    stream,
    tlsStreamOf: tlsStreams && compileStreams(hosts, tlsStreams),
    isMisdirected(serverName, host) {
      const [named, asked] = [sections.find(serverName), sections.find(host)];
      return Boolean(named && asked) && named !== asked;
    },
    trustOf: byHost && ((host) => byHost.find(host)?.clientCertificate?.trust),
    certificates: certificates && createHostTable(certificates.map((each) => [each.host, each] as const)),
    findRule: (host, request) => findRule(rules.find(host) ?? [], request),
  };
}

const closed: TlsStream = { host: { type: 'any' }, endsTls: false, destinations: [] };

function compileStreams(hosts: readonly VirtualHost[], streams: readonly TlsStream[]): PortRouting['tlsStreamOf'] {
  const table = createHostTable<TlsStream | 'http'>([
    ...hosts.map(({ host }) => [host, 'http'] as const),
    ...streams.map((each) => [each.host, each] as const),
  ]);
  return (serverName) => {
    const found = table.find(serverName) ?? (hosts.length > 0 ? 'http' : closed);
    return found === 'http' ? undefined : found;
  };
}

function compileHost({ host, rules }: VirtualHost): readonly HostRule[] {
  const text = hostText(host);
  return rules.map((rule) => ({
    ...compileRule(rule),
    host: text,
    access: rule.access && compileAccess(rule.access),
    wantsCanary: rule.canary && compileCanary(rule.canary),
    isUnlimited: rule.rateLimits && compileRanges(rule.rateLimits.exemptRanges),
  }));
}

export const noRules = compileListener({ port: 0, hosts: [] });
