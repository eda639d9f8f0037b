import { type Labels, parseTime } from '@trireme/api-machinery';
import type { Pod } from '@trireme/schema/types/core/v1';
import { podUid } from '../identity.ts';
import { isStaticPod } from '../static-pods/read-static-pod.ts';
import type { ObservedPod } from '../sync/observed.ts';

/** Labels have no limit in the API, and one pod must not fill the records of its node. */
const maxLabelsLength = 4096;

/** `observed` has the age of a pod whose API object is lost. A static pod belongs to any namespace that has its name now. */
export function descriptionOf(pod: Pod, observed: ObservedPod | undefined, nowMs: number) {
  const { namespace = '', name, labels = {}, creationTimestamp, resourceVersion } = pod.metadata;
  const startedAtMs = isStaticPod(pod) ? nowMs : observed?.sandboxes.at(-1)?.createdAtMs;
  return {
    namespace,
    name,
    uid: podUid(pod),
    labels: firstLabels(labels),
    createdAtMs: parseTime(creationTimestamp) ?? startedAtMs ?? 0,
    revision: isStaticPod(pod) ? undefined : Number(resourceVersion) || undefined,
  };
}

function firstLabels(labels: Labels): Labels {
  const entries = Object.entries(labels);
  let length = 0;
  const fitting = entries.filter(([key, value]) => {
    length += key.length + value.length;
    return length <= maxLabelsLength;
  });
  return fitting.length === entries.length ? labels : Object.fromEntries(fitting);
}
