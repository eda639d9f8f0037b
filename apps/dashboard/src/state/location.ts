import { computed, signal } from '@preact/signals';
import { formatRoute, parseRoute, type Route, type Target, targetKey } from '../model/route.ts';
import { mayDropEdit } from './edits.ts';

export const route = signal(parseRoute(location.hash));

const drawerOf = ({ open, tab, atMs }: Route): string => `${open && targetKey(open)} ${tab} ${atMs}`;
const mayGo = (next: Route): boolean => drawerOf(next) === drawerOf(route.peek()) || mayDropEdit('drawer');

addEventListener('hashchange', () => {
  const next = parseRoute(location.hash);
  if (mayGo(next)) route.value = next;
  else go({});
});

/** The moment that all views show. Undefined for the present. */
export const atMs = computed(() => route.value.atMs);
export const namespace = computed(() => route.value.namespace);

export const href = (change: Partial<Route>): string => formatRoute({ ...route.value, ...change });

/** The change of route that opens a page or a list. */
export const toView = (view: string): Partial<Route> => ({ view, filter: '', open: undefined, fromMs: undefined });
export const toObject = (open: Target, tab = 'overview'): Partial<Route> => ({ open, tab });
export const toRelease = (release: Omit<Target, 'kind'>): Partial<Route> => ({
  ...toView('releases'),
  filter: `${release.namespace}/${release.name}`,
});

/** With 'replace', the browser's Back button skips the present route. */
export function go(change: Partial<Route>, mode: 'push' | 'replace' = 'push'): void {
  const next = { ...route.peek(), ...change };
  if (!mayGo(next)) return;
  route.value = next;
  try {
    history[`${mode}State`](null, '', formatRoute(next));
  } catch {
    // Safari refuses more than 100 changes in ten seconds, which a drag of the time bar can reach.
  }
}
