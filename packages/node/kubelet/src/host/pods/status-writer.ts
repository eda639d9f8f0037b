import { isStatus, objectKey } from '@trireme/api-machinery';
import { backoffMs, equalJson, messageOf } from '@trireme/base';
import type { ApiClient, Lister } from '@trireme/client';
import { type Logger, sleep, type Time } from '@trireme/ports';
import { mirrorPodAnnotation } from '@trireme/rules/pods';
import { pods } from '@trireme/schema/resources';
import type { Pod, PodStatus } from '@trireme/schema/types/core/v1';
import { isOwnedCondition } from '../../status/pod-conditions.ts';
import { callApi, limitApiCalls } from '../call-api.ts';

/**
 * Writes the statuses of pods to the API. Only the newest status of a pod matters; an older status that is not written yet is
 * skipped. Failed writes are retried. A new pod with the same name never gets the status of the old one.
 */
export interface StatusWriter {
  set(pod: Pod, status: PodStatus): void;
  /** Resolves when the last status is written or the pod no longer exists. */
  flush(uid: string): Promise<void>;
  forget(uid: string): void;
}

interface Entry {
  readonly pod: Pod;
  desired: PodStatus;
  /** The answer to the last write. The lister can still have an older version. */
  written: Pod | undefined;
  writing: Promise<void> | undefined;
  dirty: boolean;
  forgotten: boolean;
}

const retry = { initialMs: 1000, maxMs: 10_000 };
/** Attempts after a conflict without a delay. */
const maxConflicts = 5;
/** A status that waits can still be replaced, so a busy API server gets fewer writes. */
const maxParallelWrites = 2;

export interface StatusWriterDeps {
  readonly client: ApiClient;
  readonly lister: Lister<Pod>;
  readonly time: Time;
  readonly logger: Logger;
}

export function createStatusWriter(deps: StatusWriterDeps): StatusWriter {
  const entries = new Map<string, Entry>();
  const semaphore = limitApiCalls(maxParallelWrites);

  // Another client can have changed the status, so an unchanged status may have to be written again.
  const isCurrent = (entry: Entry): boolean => {
    if (entry.writing) return true;
    const current = newest(deps.lister, entry);
    return current !== undefined && equalJson(current.status, mergedStatus(current.status ?? {}, entry.desired));
  };

  const write = async (entry: Entry): Promise<void> => {
    let stale = false;
    for (let attempt = 0; entry.dirty && !entry.forgotten; attempt++) {
      try {
        await semaphore.run(async () => {
          entry.dirty = false;
          if (!entry.forgotten) await writeOnce(deps, entry, stale);
        });
        stale = false;
        attempt = -1;
      } catch (error) {
        if (isStatus(error, 'NotFound') || isGone(deps.lister, entry, error)) return;
        entry.dirty = true;
        stale = true;
        if (isStatus(error, 'Conflict') && attempt < maxConflicts) continue;
        deps.logger.log('warn', 'writing the status of a pod failed and will be retried', {
          pod: objectKey(entry.pod),
          error: messageOf(error),
        });
        await sleep(deps.time, backoffMs(attempt + 1, retry));
      }
    }
  };

  const start = (entry: Entry): void => {
    entry.writing ??= write(entry).finally(() => {
      entry.writing = undefined;
      if (entry.dirty && !entry.forgotten) start(entry);
    });
  };

  return {
    set(pod, status) {
      const uid = pod.metadata.uid ?? '';
      const known = entries.get(uid);
      if (known && equalJson(known.desired, status) && isCurrent(known)) return;
      const entry: Entry = known ?? {
        pod,
        desired: status,
        written: undefined,
        writing: undefined,
        dirty: true,
        forgotten: false,
      };
      entry.desired = status;
      entry.dirty = true;
      entries.set(uid, entry);
      start(entry);
    },
    async flush(uid) {
      for (let entry = entries.get(uid); entry?.writing; entry = entries.get(uid)) await entry.writing;
    },
    forget(uid) {
      const entry = entries.get(uid);
      if (entry) entry.forgotten = true;
      entries.delete(uid);
    },
  };
}

function newest(lister: Lister<Pod>, entry: Entry): Pod | undefined {
  const { name, namespace } = entry.pod.metadata;
  const listed = lister.get(name, namespace);
  const own = entry.written;
  if (!listed || !own) return listed ?? own;
  return Number(listed.metadata.resourceVersion) >= Number(own.metadata.resourceVersion) ? listed : own;
}

/** `isStale`: the last write failed, so the pod is read from the API. */
async function writeOnce({ client, lister, time }: StatusWriterDeps, entry: Entry, isStale: boolean): Promise<void> {
  const { name, namespace } = entry.pod.metadata;
  const resource = client.resource(pods);
  const cached = isStale ? undefined : newest(lister, entry);
  const current =
    cached ?? (await callApi(time, 'read a pod', (signal) => resource.get({ name, namespace }, { signal })));
  if (!showsPod(current, entry.pod)) return;
  const status = mergedStatus(current.status ?? {}, entry.desired);
  if (equalJson(current.status, status)) return;
  entry.written = await callApi(time, 'write the status of a pod', (signal) =>
    resource.update({ ...current, status }, { subresource: 'status', signal }),
  );
}

// For a deleted pod the server answers Forbidden, because nodes may only read pods that are bound to them. But while the
// lister still has the pod, the server may not know its binding yet.
function isGone(lister: Lister<Pod>, { pod }: Entry, error: unknown): boolean {
  const listed = lister.get(pod.metadata.name, pod.metadata.namespace);
  return isStatus(error, 'Forbidden') && !(listed && showsPod(listed, pod));
}

/** Whether an object of the API is this pod, or the mirror of this static pod. */
function showsPod({ metadata }: Pod, { metadata: { uid } }: Pod): boolean {
  return metadata.uid === uid || (uid !== undefined && metadata.annotations?.[mirrorPodAnnotation] === uid);
}

const ownFields = [
  'reason',
  'message',
  'podIP',
  'podIPs',
  'hostIP',
  'hostIPs',
  'initContainerStatuses',
  'containerStatuses',
  'ephemeralContainerStatuses',
] as const;

/** Replaces the fields and conditions that the kubelet owns, and keeps those of other clients. */
function mergedStatus(current: PodStatus, desired: PodStatus): PodStatus {
  const others: Record<string, unknown> = { ...current };
  for (const field of ownFields) delete others[field];
  const own = (desired.conditions ?? []).filter(isOwnedCondition);
  const types = new Set(own.map(({ type }) => type));
  const foreign = (current.conditions ?? []).filter((each) => !isOwnedCondition(each) && !types.has(each.type));
  return { ...others, ...desired, conditions: [...own, ...foreign] };
}
