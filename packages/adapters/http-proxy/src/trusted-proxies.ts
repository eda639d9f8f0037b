import { parseIp, withoutPort } from '@trireme/base';
import { compileRanges } from '@trireme/http-routing';
import { fieldOf } from '@trireme/http1';
import type { ClientPlace, ClientStream } from './client/client-stream.ts';

export type PlaceOf = (client: Pick<ClientStream, 'request' | 'place'>) => ClientPlace;

/** For a connection from one of these CIDRs, X-Forwarded-For and X-Forwarded-Proto tell the place of the client. */
export function behindProxies(ranges: readonly string[]): PlaceOf {
  if (ranges.length === 0) return ({ place }) => place;
  const isTrusted = compileRanges(ranges);
  return ({ request: { fields }, place }) => {
    if (!isTrusted(place.address)) return place;
    // Each proxy appends its peer. The client can forge all entries before its own.
    const hops = fieldOf(fields, 'x-forwarded-for')?.split(',') ?? [];
    const client = hops.findLast((each) => !isTrusted(addressOf(each))) ?? hops[0];
    const address = client === undefined ? place.address : addressOf(client);
    const scheme = fieldOf(fields, 'x-forwarded-proto')?.split(',').at(-1)?.trim().toLowerCase().replace('ws', 'http');
    if (scheme === place.scheme || (scheme !== 'http' && scheme !== 'https')) return { ...place, address };
    return { ...place, address, scheme, port: scheme === 'https' ? 443 : 80 };
  };
}

/** No address filter admits 'unknown'. */
function addressOf(hop: string): string {
  const address = [hop.trim(), withoutPort(hop.trim())].find((each) => parseIp(each));
  return address?.replace(/^::ffff:(?=\d+\.)/i, '') ?? 'unknown';
}
