import { semanticEqual } from '@trireme/api-machinery';
import { backoffMs, createHeap, type Heap } from '@trireme/base';
import type { Pod } from '@trireme/schema/types/core/v1';
import { type ClusterChange, mayHelp } from './framework/cluster-change.ts';
import type { QueuedPod } from './framework/plugin.ts';
import { podKey } from './framework/pod-index.ts';
import { type Profile, profileOf } from './framework/profile.ts';
import { createSnapshot, type Snapshot } from './framework/snapshot.ts';
import { createHints, noPlugin } from './retry-hints.ts';

/** The keys of refused pods, by the plugins that refused them, so that a change is compared with few pods. */
interface WaitingPods {
  /** The pod waits for changes that help with one of the plugins. */
  set(key: string, plugins: Iterable<string>): void;
  get(key: string): ReadonlySet<string>;
  delete(key: string): void;
  plugins(): readonly string[];
  /** A copy, so that pods may start and stop waiting meanwhile. */
  refusedBy(plugin: string): readonly string[];
}

const none: ReadonlySet<string> = new Set();

/**
 * The pods that wait for a node. A refused pod waits until a change may help it, by the hints of the plugins that refused it, or
 * until five minutes have passed. It is then tried once its backoff since the last try has ended. Time is an argument.
 */
export interface SchedulingQueue {
  /** Adds a new pod. It is tried at once, or kept back by a PreEnqueue plugin. */
  add(pod: Pod, nowMs: number): void;
  /** Replaces a pod that is in the queue. A waiting pod is retried if a plugin's hint says that the change may help. */
  update(pod: Pod, old: Pod, nowMs: number): void;
  /** Takes the next pod. `refused`, `failed` or `remove` must follow. */
  pop(nowMs: number): TakenPod | undefined;
  /** Takes the other pods of a taken pod's gang, also those that wait. Returns them with that pod, in the order of the queue. */
  takeGang(taken: Pod, includes: (pod: Pod) => boolean): readonly TakenPod[];
  /** No node suits the taken pod, according to these plugins; none of them if there is no node. */
  refused(pod: Pod, plugins: Iterable<string>, nowMs: number): void;
  /** Scheduling the taken pod met an error: it is tried again after its backoff, even if the cluster does not change. */
  failed(pod: Pod, nowMs: number): void;
  /** The pod is bound or gone. */
  remove(pod: Pod): void;
  /** The cluster changed. Retries the pods that the change may help. */
  changed(change: ClusterChange, nowMs: number): void;
  /** When `pop` has a pod again; undefined if no pod waits for time to pass. */
  nextAtMs(): number | undefined;
  pending(): PendingPods;
}

export interface TakenPod {
  readonly pod: Pod;
  /** Tries so far, this one included. */
  readonly attempts: number;
  /** When the pod entered the queue. */
  readonly addedMs: number;
}

/** Pods by state, under the names of the metric scheduler_pending_pods. */
export interface PendingPods {
  readonly active: number;
  readonly backoff: number;
  readonly unschedulable: number;
  readonly gated: number;
}

export interface SchedulingQueueOptions {
  /** The present state of the cluster, for PreEnqueue plugins. */
  readonly snapshot?: () => Snapshot;
  /** The wait after the first failed try, which doubles with each further one. Default: 1 s, and at most 10 s. */
  readonly backoff?: { readonly initialMs: number; readonly maxMs: number };
}

interface Entry extends QueuedPod, TakenPod {
  readonly state: keyof PendingPods | 'taken';
  /** When a delayed pod becomes active. */
  readonly dueMs: number;
  /** When the last try ended. */
  readonly triedMs: number;
  /** The last change before the pod was taken. Only a taken pod has it, since it keeps all later changes in memory. */
  readonly seen?: Change | undefined;
}

/** The changes since a pod was taken are a list, which is freed from memory with the last pod that refers to it. */
interface Change {
  readonly change?: ClusterChange;
  next?: Change;
}

const factsOf = ({ metadata, spec, status }: Pod) => [
  metadata.labels,
  metadata.annotations,
  spec,
  status?.resourceClaimStatuses,
];
const maxUnschedulableMs = 300_000;
const byDefault = { initialMs: 1000, maxMs: 10_000 };

export function createSchedulingQueue(
  profiles: readonly Profile[],
  options: SchedulingQueueOptions = {},
): SchedulingQueue {
  const { entries, waiting, put, enqueue, pop, takeGang, nextAtMs, pending } = createEntries(profiles, options);
  const hints = createHints(profiles);
  let latest: Change = {};
  let added = 0;

  const isHelped = (pod: Pod, plugin: string, change: ClusterChange): boolean => {
    const isOwn = 'pod' in change && podKey(change.pod) === podKey(pod);
    return !isOwn && mayHelp(hints.of(pod, plugin), pod, change);
  };
  /** The scheduler itself writes the status: a retry after each such change would never end. */
  const isHelpedByItself = (pod: Pod, old: Pod, plugins: Iterable<string>): boolean =>
    !semanticEqual(factsOf(pod), factsOf(old)) &&
    [...plugins].some((plugin) => isHelped(pod, plugin, { type: 'itself', old }));
  const add = (pod: Pod, nowMs: number): void => {
    const times = { addedMs: nowMs, triedMs: nowMs, dueMs: nowMs };
    enqueue({ pod, order: added++, attempts: 0, ...times, state: 'active' }, nowMs);
  };

  return {
    add,
    update(pod, old, nowMs) {
      const key = podKey(pod);
      const entry = entries.get(key);
      if (!entry) return add(pod, nowMs);
      const changed = { ...entry, pod };
      if (isHelpedByItself(pod, old, waiting.get(key))) enqueue(changed, nowMs);
      else put(changed);
    },
    pop: (nowMs) => pop(nowMs, latest),
    takeGang: (taken, includes) => takeGang(taken, includes, latest),
    refused(pod, plugins, nowMs) {
      const key = podKey(pod);
      const entry = entries.get(key);
      if (!entry) return;
      const names = [...new Set(plugins)];
      if (names.length === 0) names.push(noPlugin);
      const tried = { ...entry, triedMs: nowMs, seen: undefined };
      const helps = (change: ClusterChange): boolean => names.some((plugin) => isHelped(entry.pod, plugin, change));
      if (isHelpedByItself(entry.pod, pod, names)) return enqueue(tried, nowMs);
      for (let at = entry.seen?.next; at; at = at.next) {
        if (at.change && helps(at.change)) return enqueue(tried, nowMs);
      }
      waiting.set(key, names);
      put({ ...tried, state: 'unschedulable', dueMs: nowMs + maxUnschedulableMs });
    },
    failed(pod, nowMs) {
      const entry = entries.get(podKey(pod));
      if (entry) enqueue({ ...entry, triedMs: nowMs, seen: undefined }, nowMs);
    },
    remove(pod) {
      entries.delete(podKey(pod));
      waiting.delete(podKey(pod));
    },
    changed(change, nowMs) {
      latest.next = { change };
      latest = latest.next;
      const plugins = waiting.plugins().filter((plugin) => hints.hasAny(plugin, change));
      for (const key of plugins.flatMap((plugin) => waiting.refusedBy(plugin))) {
        const entry = entries.get(key);
        const isNowHelped = plugins.some(
          (plugin) => waiting.get(key).has(plugin) && entry && isHelped(entry.pod, plugin, change),
        );
        if (entry && isNowHelped) enqueue(entry, nowMs);
      }
    },
    nextAtMs,
    pending,
  };
}

/** Holds the entries by state, and in the order in which they are taken. */
function createEntries(
  profiles: readonly Profile[],
  { snapshot = createSnapshot, backoff = byDefault }: SchedulingQueueOptions,
) {
  const [first] = profiles;
  const compare = first?.plugins.find(({ queueSort }) => queueSort)?.queueSort ?? ((a, b) => a.order - b.order);
  const entries = new Map<string, Entry>();
  // Entries are replaced, never changed. A heap may still hold replaced ones, which are dropped when they come to the top.
  const active = createHeap<Entry>((a, b) => compare(a, b) < 0);
  const delayed = createHeap<Entry>((a, b) => a.dueMs < b.dueMs);
  const waiting = createWaitingPods();

  const top = (heap: Heap<Entry>): Entry | undefined => {
    for (let entry = heap.peek(); entry && entries.get(podKey(entry.pod)) !== entry; entry = heap.peek()) heap.pop();
    return heap.peek();
  };
  const put = (entry: Entry): void => {
    entries.set(podKey(entry.pod), entry);
    if (entry.state === 'active') active.push(entry);
    else if (entry.state === 'backoff' || entry.state === 'unschedulable') delayed.push(entry);
  };
  const take = (entry: Entry, seen: Change): Entry => {
    const taken: Entry = { ...entry, state: 'taken', attempts: entry.attempts + 1, seen };
    waiting.delete(podKey(entry.pod));
    put(taken);
    return taken;
  };
  /** The pod is tried once its backoff has ended, unless a PreEnqueue plugin keeps it back. */
  const enqueue = (entry: Entry, nowMs: number): void => {
    const key = podKey(entry.pod);
    waiting.delete(key);
    const gate = profileOf(entry.pod, profiles)?.plugins.find(
      (plugin) => plugin.preEnqueue?.(entry.pod, snapshot()) !== undefined,
    );
    if (gate) {
      waiting.set(key, [gate.name]);
      put({ ...entry, state: 'gated' });
      return;
    }
    const dueMs = entry.attempts === 0 ? nowMs : entry.triedMs + backoffMs(entry.attempts, backoff);
    put({ ...entry, state: dueMs > nowMs ? 'backoff' : 'active', dueMs });
  };

  return {
    entries,
    waiting,
    put,
    enqueue,
    pop(nowMs: number, seen: Change) {
      for (let entry = top(delayed); entry && entry.dueMs <= nowMs; entry = top(delayed)) {
        waiting.delete(podKey(entry.pod));
        put({ ...entry, state: 'active' });
      }
      const next = top(active);
      return next && take(next, seen);
    },
    takeGang(taken: Pod, includes: (pod: Pod) => boolean, seen: Change) {
      const own = entries.get(podKey(taken));
      const others = [...entries.values()].filter(
        ({ pod, state }) => state !== 'taken' && state !== 'gated' && includes(pod),
      );
      return [...(own ? [own] : []), ...others.map((entry) => take(entry, seen))].sort(compare);
    },
    nextAtMs: () => (top(active) ? 0 : top(delayed)?.dueMs),
    pending() {
      const counts = { active: 0, backoff: 0, unschedulable: 0, gated: 0 };
      for (const { state } of entries.values()) if (state !== 'taken') counts[state]++;
      return counts;
    },
  };
}

function createWaitingPods(): WaitingPods {
  const plugins = new Map<string, ReadonlySet<string>>();
  const keys = new Map<string, Set<string>>();
  const remove = (key: string): void => {
    for (const plugin of plugins.get(key) ?? none) keys.get(plugin)?.delete(key);
    plugins.delete(key);
  };
  return {
    set(key, names) {
      remove(key);
      const set = new Set(names);
      plugins.set(key, set);
      for (const name of set) keys.set(name, (keys.get(name) ?? new Set()).add(key));
    },
    get: (key) => plugins.get(key) ?? none,
    delete: remove,
    plugins: () => [...keys.keys()],
    refusedBy: (plugin) => [...(keys.get(plugin) ?? none)],
  };
}
