import type { Headers } from '@trireme/ports';

/** All values of a cookie. A browser sends several if their paths or domains differ. */
export function cookieValues({ cookie = '' }: Headers, name: string): readonly string[] {
  const pairs = cookie.split(';').map((pair) => pair.trim());
  return pairs.filter((pair) => pair.startsWith(`${name}=`)).map((pair) => pair.slice(name.length + 1));
}
