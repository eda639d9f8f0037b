import { bareHost, CodedError, parseIp } from '@trireme/base';
import { type DiscoveredResource, findResource } from '@trireme/client';
import { addressesIn } from '../network/addresses-in.ts';
import type { Destination } from '../network/connection.ts';

/** Splits 'KIND/NAME'. */
export function parseSubject(text: string): { readonly kind: string; readonly name: string } {
  const [kind, name, ...rest] = text.split('/');
  if (kind && name && rest.length === 0) return { kind, name };
  throw new CodedError('bad-subject', `explain "${text}": name one object as KIND/NAME, like pod/web`);
}

/** Parses '[NAMESPACE/]KIND/NAME[:PORT]', 'svc/NAME.NAMESPACE[:PORT]', 'HOST[:PORT]' or a URL. */
export function parseDestination(served: readonly DiscoveredResource[], text: string, namespace: string): Destination {
  const [url] = text.includes('://') ? addressesIn(text.toLowerCase()) : [];
  if (url) return url;
  if (parseIp(text)) return { host: text };
  const [, place, kind, name, digits] =
    /^(?:(?:([\w-]+)\/)?([\w.]+)\/)?([\w.-]+|\[[\da-f:]+\])(?::(\d{1,5}))?$/i.exec(text) ?? [];
  const port = digits === undefined ? undefined : Number(digits);
  if (!name || port === 0 || (port ?? 0) > 65_535) {
    throw new CodedError(
      'bad-subject',
      `explain the connection to "${text}": write KIND/NAME or a host, with the number of a port if needed, like svc/db:5432`,
    );
  }
  if (!kind) return { host: bareHost(name).toLowerCase().replace(/\.$/, ''), port };
  const ref = findResource(served, kind);
  const [first = name, own] = ref.kind === 'Service' ? name.split('.') : [];
  return { ref, name: first, namespace: place ?? own ?? namespace, port };
}
