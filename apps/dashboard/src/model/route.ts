/** Names an object. `kind` is the key of a kind, such as 'deployments.apps'. `namespace` is empty outside namespaces. */
export interface Target {
  readonly kind: string;
  readonly namespace: string;
  readonly name: string;
}

/** All that the address holds, so that a link shows the same to another person. */
export interface Route {
  /** A page ('home', 'timeline', 'compare', 'control-plane', 'kinds', 'releases'), or the key of a kind for its list. */
  readonly view: string;
  /** Empty for all namespaces. */
  readonly namespace: string;
  readonly filter: string;
  /** The moment shown. Undefined for the present. */
  readonly atMs: number | undefined;
  /** The earlier moment of a comparison. */
  readonly fromMs: number | undefined;
  readonly open: Target | undefined;
  readonly tab: string;
}

export function parseRoute(fragment: string): Route {
  const [path = '', query = ''] = fragment.replace(/^#?\/?/, '').split(/\?(.*)/s);
  const parameters = new URLSearchParams(query);
  const text = (name: string): string => parameters.get(name) ?? '';
  const time = (name: string): number | undefined => Date.parse(text(name)) || undefined;
  const [kind, namespace = '', name] = text('open').split('/');
  return {
    view: path || 'home',
    namespace: text('namespace'),
    filter: text('filter'),
    atMs: time('at'),
    fromMs: time('from'),
    open: kind && name ? { kind, namespace, name } : undefined,
    tab: text('tab') || 'overview',
  };
}

export function formatRoute({ view, namespace, filter, atMs, fromMs, open, tab }: Route): string {
  const query = Object.entries({
    namespace,
    filter,
    open: open && targetKey(open),
    tab: open && tab !== 'overview' && tab,
    from: isoTime(fromMs),
    at: isoTime(atMs),
  }).flatMap(([name, value]) =>
    value ? `${name}=${encodeURIComponent(value).replace(/%2F|%3A/g, decodeURIComponent)}` : [],
  );
  return `#/${view === 'home' ? '' : view}${query.length > 0 ? `?${query.join('&')}` : ''}`;
}

export const targetKey = ({ kind, namespace, name }: Target): string => `${kind}/${namespace}/${name}`;

export const isoTime = (ms: number | undefined): string | undefined =>
  ms === undefined ? undefined : new Date(ms).toISOString();
