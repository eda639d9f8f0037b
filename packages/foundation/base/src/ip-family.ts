/** The IP versions, as the Kubernetes API names them. */
export type IpFamily = 'IPv4' | 'IPv6';

/** The family of an address or a range, whose text must be valid. */
export function ipFamilyOf(text: string): IpFamily {
  return text.includes(':') ? 'IPv6' : 'IPv4';
}

/** A name or an address as in URLs: an IPv6 address gets brackets, unless it has them. */
export function urlHost(host: string): string {
  return host.includes(':') && !host.startsWith('[') ? `[${host}]` : host;
}

/** The reverse of `urlHost`: '[fd00::1]' gives 'fd00::1'. */
export function bareHost(host: string): string {
  return host.replace(/^\[(.*)\]$/, '$1');
}

/** The reverse of `hostPort`, without the port: '[fd00::1]:443' gives 'fd00::1'. */
export function withoutPort(address: string): string {
  return bareHost(address.replace(/:\d+$/, ''));
}

/** '10.0.0.1:443', '[fd00::1]:443', as in URLs. */
export function hostPort(host: string, port: number): string {
  return `${urlHost(host)}:${port}`;
}

/**
 * Splits the ranges of a cluster: '10.244.0.0/16', or one of each family, '10.244.0.0/16,fd00:10:244::/56'. The first is of the
 * primary family.
 */
export function splitRanges(text: string): readonly string[] {
  return text.split(',').filter((range) => range !== '');
}

/** The range of this family among `splitRanges`, if there is one. */
export function rangeOfFamily(text: string, family: IpFamily): string | undefined {
  return splitRanges(text).find((range) => ipFamilyOf(range) === family);
}

/** As `rangeOfFamily`, for the pods of a cluster, which can have several ranges of a family. */
export function rangesOfFamily(text: string, family: IpFamily): readonly string[] {
  return splitRanges(text).filter((range) => ipFamilyOf(range) === family);
}

/** The families of `splitRanges`, each once, the primary first. */
export function familiesOf(text: string): readonly IpFamily[] {
  return [...new Set(splitRanges(text).map(ipFamilyOf))];
}
