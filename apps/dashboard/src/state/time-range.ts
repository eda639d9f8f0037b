import { computed, signal } from '@preact/signals';
import { type ChangeList, type ChangeQuery, changesPath } from '@trireme/history-client/wire';
import { asRequestError, read } from '../api/request.ts';
import { isoTime } from '../model/route.ts';
import { defaultSpan, rangeOf } from '../model/time-scale.ts';
import { historyStatus, kinds, nowMs } from './cluster.ts';
import { atMs, go, route } from './location.ts';
import { showToast } from './overlays.ts';

export const chosenSpanMs = signal<number | undefined>(undefined);
export const oldestMs = computed(() => Date.parse(historyStatus.value?.oldest ?? '') || nowMs.value);
export const spanMs = computed(() => chosenSpanMs.value ?? defaultSpan(nowMs.value - oldestMs.value));
const untilMs = computed(() => rangeOf(spanMs.value, nowMs.value, atMs.value).untilMs);

/** The range of the time bar, which the timeline shares. */
export const timeRange = computed(() => ({ sinceMs: untilMs.value - spanMs.value, untilMs: untilMs.value }));

/** Selects the changes of the open list, or of all kinds on other pages. */
export function viewQuery(): Pick<ChangeQuery, 'namespace' | 'group' | 'resource'> {
  const kind = kinds.value.get(route.value.view);
  const namespace = (kind?.namespaced !== false && route.value.namespace) || undefined;
  return kind ? { namespace, group: kind.group, resource: kind.resource } : { namespace };
}

let stepping = Promise.resolve();

/** Goes to just before the last change, or to the next change, of the open object or view. Steps wait for each other. */
export function stepInTime(direction: 'back' | 'forward'): void {
  const step = async (): Promise<void> => {
    const { open, atMs: from, view } = route.value;
    if (direction === 'forward' && from === undefined) return;
    const kind = kinds.value.get(open?.kind ?? '');
    const scope =
      open && kind
        ? { group: kind.group, resource: kind.resource, namespace: open.namespace || undefined, name: open.name }
        : { ...viewQuery(), hideStatus: !kinds.value.has(view) };
    const side = direction === 'back' ? { until: isoTime(from) } : { since: isoTime(from), order: 'oldest' as const };
    const [change] = (await read<ChangeList>(changesPath({ ...scope, ...side, limit: 1 }))).items;
    if (direction === 'forward') go({ atMs: change && Date.parse(change.time) }, 'replace');
    else if (!change || Date.parse(change.time) <= oldestMs.value)
      showToast({ text: 'This view has no earlier change.' });
    else go({ atMs: Date.parse(change.time) - 1 }, from === undefined ? 'push' : 'replace');
  };
  stepping = stepping.then(step).catch((error) => showToast({ text: asRequestError(error).message, isFailure: true }));
}
