import type { Headers } from '@trireme/ports';

/** All values of a cookie. A browser sends several if their paths or domains differ. */
export function cookieValues({ cookie = '' }: Headers, name: string): readonly string[] {
  const pairs = cookie.split(';').map((pair) => pair.trim());
  return pairs.filter((pair) => pair.startsWith(`${name}=`)).map((pair) => pair.slice(name.length + 1));
}

/** True if another page loads the address as an image, a script or a frame. Such requests have no Origin. Links are fine. */
export function isEmbeddedElsewhere(headers: Headers): boolean {
  return (headers['sec-fetch-site'] ?? '').endsWith('-site') && headers['sec-fetch-dest'] !== 'document';
}
