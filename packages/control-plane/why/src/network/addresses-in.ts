import { getOwn, isIpv4 } from '@trireme/base';

export interface Address {
  /** A DNS name or an IP address. */
  readonly host: string;
  readonly port?: number | undefined;
}

const lookupError =
  /no such host|bad address|ENOTFOUND|EAI_AGAIN|NXDOMAIN|(could not|couldn't|can't|cannot|unable to|failed to) (resolve|translate host)|can't find \S+: |UnknownHost|name or service not known|name resolution|name does not resolve|host not found|could not be resolved|getaddrinfo|unknown (\w+ ){0,5}host|no servers could be reached|\blookup \S+ on /i;
const connectError =
  /connection (refused|reset)|ECONNREFUSED|ETIMEDOUT|E(HOST|NET)UNREACH|timed? ?out|deadline exceeded|no route to host|network is unreachable|(could not|couldn't|can't|cannot|unable to|failed to) (connect|reach)|dial tcp| - no response/i;

export const isLookupError = (line: string): boolean => lookupError.test(line);
export const isNetworkError = (line: string): boolean => isLookupError(line) || connectError.test(line);

const host = '[a-z0-9](?:[a-z0-9.-]{0,251}[a-z0-9])?';
const url = new RegExp(String.raw`\b([a-z][a-z0-9+]{1,20})://(?:[^\s/@]{1,200}@)?(${host})(?::(\d+))?`, 'g');
const hostAndPort = new RegExp(
  String.raw`(?<![\w.:@-]|\bon )(${host})(?::|"?\)?,? port[ =]|', port=)(\d{2,5})(?![\w:]*->)\b`,
  'g',
);
const lookedUp = new RegExp(
  `(?:lookup(?= [^ ]+(?: on |: ))|bad address|ENOTFOUND|EAI_AGAIN|resolve(?= ['"])|resolve host(?: address)?:?|UnknownHostException:|host name|server can't find|in upstream|server host(?= ')|server at(?= ")|remote host(?= [(])) [("'‘]?(${host})(?![\\w.-]*[@$]|[\\w-]|:/)`,
  'g',
);
/** Each word may fit only one form of an option. Otherwise the time doubles with each option. */
const client = new RegExp(
  String.raw`\b(?:nc|ncat|telnet|nslookup|dig|ping|wget|curl|getent hosts)(?: -[wTcmOot] (?:-|[^\s-]\S*)| -\S+){0,30} (${host})(?![\w.-]*:/)(?:[ :](\d+))?|(?:\b(?:pg_isready|psql|mysql\w*|redis-cli)(?: \S+){0,6}? -h|--host)[ =](${host})(?: (?:-p|-P|--port)[ =](\d+))?`,
  'g',
);
const defaultPorts: Readonly<Record<string, number>> = {
  http: 80,
  https: 443,
  postgres: 5432,
  postgresql: 5432,
  mysql: 3306,
  redis: 6379,
  mongodb: 27017,
  amqp: 5672,
};

const portOf = (text: string | undefined): number | undefined =>
  Number(text) > 0 && Number(text) < 65_536 ? Number(text) : undefined;

/** The addresses in a message of an error, a command line or a setting. */
export function addressesIn(text: string): readonly Address[] {
  const found: readonly Address[] = [
    ...[...text.matchAll(url)].map(([, scheme = '', name = '', port]) => ({
      host: name,
      port: portOf(port) ?? getOwn(defaultPorts, scheme),
    })),
    ...[...text.replace(url, ' ').matchAll(hostAndPort)].map(([, name = '', port]) => ({
      host: name,
      port: portOf(port),
    })),
    ...[...text.matchAll(lookedUp)].map(([, name = '']) => ({ host: name })),
    ...[...text.slice(0, 8000).matchAll(client)].map(([, name, port, flagged, flaggedPort]) => ({
      host: name ?? flagged ?? '',
      port: portOf(port ?? flaggedPort),
    })),
  ];
  // Times and places in source files look like addresses too.
  return distinctAddresses(
    found.filter(
      (each) =>
        isIpv4(each.host) || (/^[a-z]/.test(each.host) && !/\.(go|js|ts|py|rb|rs|c|cc|java|conf)$/.test(each.host)),
    ),
  );
}

/** An address without a port says nothing beyond the same host with a port. */
export function distinctAddresses(addresses: readonly Address[]): readonly Address[] {
  const hasPort = new Set(addresses.filter(({ port }) => port !== undefined).map((each) => each.host));
  const kept = addresses.filter((each) => each.port !== undefined || !hasPort.has(each.host));
  return [...new Map(kept.map((each) => [`${each.host} ${each.port}`, each])).values()];
}

export const isLoopback = (name: string): boolean =>
  name === 'localhost' || name === '::1' || /^127\.[\d.]+$/.test(name);
