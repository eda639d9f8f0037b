import { fitsInHeader, toHeaderValue } from '@trireme/base';
import type { Headers } from '@trireme/ports';
import type { UserInfo } from '../auth/user-info.ts';

/** The names of the headers that tell an aggregated server who the user is. It trusts them because of our certificate. */
export const userHeaderNames = {
  user: 'X-Remote-User',
  uid: 'X-Remote-Uid',
  group: 'X-Remote-Group',
  extraPrefix: 'X-Remote-Extra-',
} as const;

/** The user of our own requests. A member of system:masters may read discovery and OpenAPI documents on every server. */
export const aggregatorUser: UserInfo = { name: 'system:kube-aggregator', groups: ['system:masters'] };

/** Several values are joined by newlines, so each becomes a header of its own. */
export function userHeaders({ name, uid, groups, extra = {} }: UserInfo): Headers {
  const all: readonly (readonly [string, readonly string[]])[] = [
    [userHeaderNames.user, [name]],
    [userHeaderNames.uid, uid ? [uid] : []],
    [userHeaderNames.group, groups],
    ...Object.entries(extra).map(([key, values]) => [userHeaderNames.extraPrefix + escaped(key), values] as const),
  ];
  const given = all.filter(([, values]) => values.length > 0);
  return Object.fromEntries(
    given.map(([header, values]) => [header.toLowerCase(), values.map(headerValue).join('\n')]),
  );
}

/** Encodes the characters that a header name cannot have, and '%' itself. */
function escaped(key: string): string {
  return encodeURIComponent(key).replace(/[()]/g, (char) => `%${char.charCodeAt(0).toString(16)}`);
}

/** Throws as Go's client does. Without its control characters, a name could be that of another user. */
function headerValue(text: string): string {
  if (!fitsInHeader(text)) throw new Error('net/http: invalid header field value: the user has a control character');
  return toHeaderValue(text);
}
