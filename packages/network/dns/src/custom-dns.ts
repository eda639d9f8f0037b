import { parseIp } from '@trireme/base';
import type { DnsServerAddress } from '@trireme/ports';
import { canonicalAddress } from './addresses.ts';

/** Users write `source`. A controller copies it to `applied` whenever it is valid, and nodes read only that. */
export const customDnsMaps = {
  namespace: 'kube-system',
  source: 'trireme-dns',
  applied: 'trireme-dns-applied',
} as const;

/** Additions to cluster DNS. Names are lower case, without the final dot. */
export interface CustomDns {
  /** Addresses by name. */
  readonly hosts: ReadonlyMap<string, readonly string[]>;
  /** The first name of each address. */
  readonly hostNames: ReadonlyMap<string, string>;
  /** Servers by zone. The root zone is ''. */
  readonly zones: ReadonlyMap<string, readonly DnsServerAddress[]>;
  /** Targets by name. Both may start with '*.'. */
  readonly rewrites: ReadonlyMap<string, string>;
}

interface Draft extends CustomDns {
  readonly hosts: Map<string, readonly string[]>;
  readonly hostNames: Map<string, string>;
  readonly zones: Map<string, readonly DnsServerAddress[]>;
  readonly rewrites: Map<string, string>;
}

/** A limit for chains of aliases, which may be loops. */
export const maxAliases = 8;

/** Each adds the words of a line to the draft, or returns the problem. */
const readers: ReadonlyMap<string, (words: readonly string[], draft: Draft) => string | undefined> = new Map([
  ['hosts', readHost],
  ['zones', readZone],
  ['rewrites', readRewrite],
]);

/** Reads the data of the ConfigMap. `custom` lacks the lines that have a problem. */
export function parseCustomDns(data: Readonly<Record<string, string>> = {}): {
  readonly custom: CustomDns;
  readonly problems: readonly string[];
} {
  const custom: Draft = { hosts: new Map(), hostNames: new Map(), zones: new Map(), rewrites: new Map() };
  const problems: string[] = [];
  for (const [key, text] of Object.entries(data)) {
    const read = readers.get(key);
    if (!read) problems.push(`unknown key "${key}": the keys are hosts, zones and rewrites`);
    for (const [at, line] of text.split('\n').entries()) {
      const words = line.split('#')[0]?.toLowerCase().match(/\S+/g);
      const problem = words && read?.(words, custom);
      if (problem) problems.push(`${key}, line ${at + 1}: ${problem}`);
    }
  }
  for (const name of custom.rewrites.keys()) {
    if (custom.hosts.has(name)) problems.push(`rewrites: "${name}" is also in hosts`);
    else if (isEndless(name.replace('*', 'any'), custom))
      problems.push(`rewrites: "${name}" leads into a loop, or through more than ${maxAliases} rewrites`);
  }
  return { custom, problems };
}

/** The target of the most specific rewrite. A name in `hosts` has none, and neither has the target of its own rule. */
export function rewriteOf(name: string, { hosts, rewrites }: CustomDns): string | undefined {
  if (rewrites.size === 0 || hosts.has(name)) return undefined;
  const suffix = zonesOf(name)
    .slice(1)
    .find((zone) => rewrites.has(`*.${zone}`));
  const prefix = name.slice(0, -`.${suffix}`.length);
  const target = rewrites.get(name) ?? (suffix && rewrites.get(`*.${suffix}`)?.replace('*', () => prefix));
  return target && target !== name && isName(target) ? target : undefined;
}

/** The longest configured zone that contains the name. */
export function zoneOf(name: string, { zones }: CustomDns): string | undefined {
  return zones.size === 0 ? undefined : zonesOf(name).find((zone) => zones.has(zone));
}

/** 'a.b' gives 'a.b', 'b' and ''. */
function zonesOf(name: string): readonly string[] {
  return [...name.split('.').map((_, at, labels) => labels.slice(at).join('.')), ''];
}

function isEndless(start: string, custom: CustomDns): boolean {
  let name: string | undefined = start;
  for (let count = 0; name !== undefined && count <= maxAliases; count++) name = rewriteOf(name, custom);
  return name !== undefined;
}

function readHost([text = '', ...words]: readonly string[], { hosts, hostNames }: Draft): string | undefined {
  const names = words.map(withoutFinalDot);
  if (!parseIp(text) || names.length === 0) return 'write an IP address and then its names';
  const invalid = names.find((name) => !isName(name));
  if (invalid !== undefined)
    return `"${invalid}" is not a DNS name${invalid.includes('*') ? ': put wildcards into rewrites' : ''}`;
  const address = canonicalAddress(text);
  for (const name of names) {
    hosts.set(name, [...(hosts.get(name) ?? []), address]);
    if (!hostNames.has(address)) hostNames.set(address, name);
  }
  return undefined;
}

function readZone([text = '', ...words]: readonly string[], { zones }: Draft): string | undefined {
  const zone = withoutFinalDot(text);
  if (words.length === 0) return 'write a zone and then the addresses of its servers';
  if (zone !== '' && !isName(zone)) return `"${text}" is not a DNS name`;
  if (zones.has(zone)) return `"${text}" is listed twice: put all its servers on one line`;
  const invalid = words.find((word) => !serverOf(word));
  if (invalid) return `"${invalid}" is not a server: write 10.0.0.1, 10.0.0.1:5353 or [fd00::1]:5353`;
  zones.set(
    zone,
    words.flatMap((word) => serverOf(word) ?? []),
  );
  return undefined;
}

function serverOf(text: string): DnsServerAddress | undefined {
  const [, bracketed, plain, digits = '53'] = /^(?:\[(.+)\]|([^:]+)):(\d+)$/.exec(text) ?? [];
  const [host, port] = [bracketed ?? plain ?? text, Number(digits)];
  return parseIp(host) && port > 0 && port < 65_536 ? { host, port } : undefined;
}

function readRewrite(words: readonly string[], { rewrites }: Draft): string | undefined {
  const [name, target, ...rest] = words.map(withoutFinalDot);
  if (name === undefined || target === undefined || rest.length > 0) return 'write a name and then its target';
  const invalid = [name, target].find((each) => !isName(each.replace(/^\*\./, '')));
  if (invalid !== undefined) return `"${invalid}" is not a DNS name`;
  if (target.startsWith('*') && !name.startsWith('*')) return 'a target can start with "*." only if the name does';
  if (name === target) return `"${name}" is its own target`;
  if (rewrites.has(name)) return `"${name}" is listed twice`;
  rewrites.set(name, target);
  return undefined;
}

function withoutFinalDot(name: string): string {
  return name.replace(/\.$/, '');
}

function isName(name: string): boolean {
  return name.length <= 253 && name.split('.').every((label) => /^[a-z0-9_-]{1,63}$/.test(label));
}
