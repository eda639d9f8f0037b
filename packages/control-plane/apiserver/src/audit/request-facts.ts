import { isIpv4, parseIp, withoutPort } from '@trireme/base';
import type { Headers, Peer } from '@trireme/ports';
import type { ObjectMeta } from '@trireme/schema/types/meta/v1';
import type { UserInfo } from '../auth/user-info.ts';
import type { RequestInfo } from '../request/request-info.ts';
import type { AuditObjectRef, AuditUser } from './audit-event.ts';

export function userOf(user: UserInfo | undefined): AuditUser {
  if (!user) return {};
  const { name, uid, groups, extra } = user;
  return { username: name, uid: uid || undefined, groups, extra: extra && hasKeys(extra) ? extra : undefined };
}

function hasKeys(object: object): boolean {
  for (const _key in object) return true;
  return false;
}

/** `concerned` is the metadata of the object in the body. Name and namespace in the path take precedence. */
export function objectRefOf(info: RequestInfo, concerned: ObjectMeta | undefined): AuditObjectRef | undefined {
  if (!info.isResource) return undefined;
  return {
    resource: info.resource || undefined,
    namespace: info.namespace || concerned?.namespace || undefined,
    name: info.name || concerned?.name || undefined,
    uid: concerned?.uid || undefined,
    apiGroup: info.group || undefined,
    apiVersion: info.version || undefined,
    resourceVersion: concerned?.resourceVersion || undefined,
    subresource: info.subresource || undefined,
  };
}

/** The addresses that proxies report, then that of the connection. */
export function sourceAddresses(headers: Headers, peer: Peer): readonly string[] | undefined {
  const own = withoutPort(peer.address);
  const forwarded = headers['x-forwarded-for'];
  const real = headers['x-real-ip'];
  if (forwarded === undefined && real === undefined) return isAddress(own) ? [own] : undefined;
  const reported = (forwarded ?? '').split(',').map((text) => text.trim());
  const all = [...reported, ...(real && !reported.includes(real) ? [real] : [])].filter(isAddress);
  if (isAddress(own) && all.at(-1) !== own) all.push(own);
  return all.length > 0 ? all : undefined;
}

function isAddress(text: string): boolean {
  return isIpv4(text) || parseIp(text) !== undefined;
}

const mostUserAgentLength = 1024;

/** As upstream, a long one is cut. */
export function userAgentOf({ 'user-agent': text }: Headers): string | undefined {
  if (!text || text.length <= mostUserAgentLength) return text || undefined;
  return `${text.slice(0, mostUserAgentLength)}...TRUNCATED`;
}

const secretName = /token|password|secret|api[-_]?key/i;

/** Hides the values of query parameters whose names say that they are secret. Requests through a proxy may have them. */
export function uriWithoutSecrets(uri: string): string {
  const at = uri.indexOf('?');
  if (at < 0) return uri;
  // Each parameter is read once, because a client without credentials can send a long query. A value can be a URL with a query.
  const parameters = uri
    .slice(at)
    .split('&')
    .map((text) => {
      const names = [...text.matchAll(/(?:^|\?)[^=?]*=/g)];
      const secret = names.find(([name]) => secretName.test(name));
      return secret ? `${text.slice(0, secret.index)}${secret[0]}REDACTED` : text;
    });
  return uri.slice(0, at) + parameters.join('&');
}
