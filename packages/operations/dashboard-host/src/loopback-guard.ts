import { createHash, randomBytes, timingSafeEqual } from 'node:crypto';
import type { Headers, HttpHandler } from '@trireme/ports';
import { failure, redirect, text } from './answers.ts';
import { cookieValues, isEmbeddedElsewhere } from './browser-headers.ts';

export interface LoopbackGuard {
  readonly handler: HttpHandler;
  /** The path that admits a browser. */
  readonly entrance: string;
  /** A path that admits one browser, for arguments of a process, which other users of the machine can read. */
  singleEntrance(): string;
}

const cookieName = 'trireme-dashboard';
/** Any port, because a tunnel of SSH can change it. */
const loopbackHost = /^(127\.0\.0\.1|localhost|\[::1\])(:\d+)?$/i;

/**
 * Admits only browsers that have shown a secret, and only requests of the dashboard's own pages.
 *
 * Browsers send a cookie to all ports of its host. So the dashboard lives below a random path, and the cookie is limited to that
 * path: other servers on this machine do not receive it. The address in the browser's bar admits nobody.
 */
export function guardLoopback(inner: HttpHandler): LoopbackGuard {
  const [secret, cookie] = [randomText(24), randomText(24)];
  const root = `/${randomText(12)}/`;
  const singleSecrets = new Set<string>();
  const admits = (given: string): boolean => isSame(secret, given) || singleSecrets.delete(given);
  const handler: HttpHandler = async (request, peer) => {
    const { headers, path } = request;
    if (!loopbackHost.test(headers.host ?? ''))
      return text(403, 'The dashboard answers only at 127.0.0.1 and localhost.');
    if (isForeign(headers)) return failure(403, 'the dashboard accepts no requests from other pages');
    if (path.startsWith('/?') && admits(new URLSearchParams(path.slice(2)).get('secret') ?? ''))
      return redirect(root, { 'set-cookie': `${cookieName}=${cookie}; Path=${root}; HttpOnly; SameSite=Lax` });
    if (!path.startsWith(root) || !cookieValues(headers, cookieName).some((given) => isSame(cookie, given)))
      return text(401, 'Open the whole address that "trireme dashboard" printed. It changes with each start.');
    return await inner({ ...request, path: path.slice(root.length - 1) }, peer);
  };
  return {
    handler,
    entrance: `/?secret=${secret}`,
    singleEntrance() {
      const single = randomText(24);
      singleSecrets.add(single);
      return `/?secret=${single}`;
    },
  };
}

function isForeign(headers: Headers): boolean {
  return headers.origin === undefined ? isEmbeddedElsewhere(headers) : headers.origin !== `http://${headers.host}`;
}

function randomText(sizeBytes: number): string {
  return randomBytes(sizeBytes).toString('base64url');
}

function isSame(known: string, given: string): boolean {
  const digest = (value: string) => createHash('sha256').update(value).digest();
  return timingSafeEqual(digest(known), digest(given));
}
