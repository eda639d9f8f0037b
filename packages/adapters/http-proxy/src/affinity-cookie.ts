import { hash } from 'node:crypto';
import { type CookieAffinity, type Destination, type HeaderChanges, servicePortKey } from '@trireme/http-routing';

/** The value of the cookie is the mark of a backend and the mark of an endpoint. So it is valid at each node. */
export const markOf = (name: string): string => hash('sha256', name).slice(0, 16);

/** The destination that a cookie names, unless that gets no requests by weight. */
export function markedDestination(destinations: readonly Destination[], cookie: string): Destination | undefined {
  return destinations.find(
    (each) => 'backend' in each && each.weight > 0 && cookie.startsWith(markOf(servicePortKey(each.backend))),
  );
}

export function setAffinityCookie(affinity: CookieAffinity, value: string, usesTls: boolean): HeaderChanges {
  const { name, path, attributes, isAlwaysSecure } = affinity;
  const secure = usesTls || isAlwaysSecure ? ['Secure'] : [];
  const parts = [`${name}=${value}`, `Path=${path}`, ...attributes, ...secure, 'HttpOnly'];
  return { add: [{ name: 'set-cookie', value: parts.join('; ') }] };
}
