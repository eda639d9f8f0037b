import { getOwn } from '@trireme/base';
import { parseRecordName } from '@trireme/helm-releases';
import { changedFields } from '@trireme/history-client';
import type { Change } from '@trireme/history-client/wire';
import type { Explanation } from '@trireme/why';
import { mainCause } from '@trireme/why/problems';
import { chainOf } from './complaint.ts';

/** 0: an object that the explanation names or has read by name. 1: a kind that can matter. 2: a neighbour. */
export type Distance = 0 | 1 | 2;

/** Without a trial, an older write is not taken for the cause. */
export const nearMs = 600_000;

const workloads = ['deployments', 'statefulsets', 'daemonsets', 'replicasets', 'jobs', 'cronjobs'];

/** The kinds that cause a complaint from any namespace, without being read for it. */
const atADistance: Readonly<Record<string, readonly string[]>> = {
  Unschedulable: ['nodes', 'pods', ...workloads],
  CreationRefused: [
    'validatingwebhookconfigurations',
    'mutatingwebhookconfigurations',
    'validatingadmissionpolicies',
    'validatingadmissionpolicybindings',
  ],
};

/** How near a write is to the trouble. Undefined if it cannot matter. `wasRead`: the explanation has read its object by name. */
export function distanceOf(write: Change, explanation: Explanation, wasRead: boolean): Distance | undefined {
  // A revert of Helm's record would change no object, and leave Helm with a wrong one.
  if (parseRecordName(write)) return undefined;
  const chain = chainOf(explanation);
  const isNamed = chain.some(
    ({ object }) =>
      object.kind === write.kind && object.name === write.name && (object.namespace ?? '') === write.namespace,
  );
  if (isNamed || isWorkloadOf(write, explanation) || (wasRead && write.namespace !== '')) return 0;
  if (chain.some(({ reason }) => getOwn(atADistance, reason)?.includes(write.resource))) return 1;
  if (write.namespace !== '' && !chain.some(({ object }) => object.namespace === write.namespace)) return undefined;
  return explanation.checked?.includes(write.resource) ? 1 : 2;
}

/** True if the write is to a workload that has a pod of the explanation. Pods have the name of their workload as a prefix. */
export function isWorkloadOf({ resource, namespace, name }: Change, explanation: Explanation): boolean {
  return (
    workloads.includes(resource) &&
    chainOf(explanation).some(({ object }) => {
      const rest = object.name.startsWith(`${name}-`) ? object.name.slice(name.length + 1) : undefined;
      const isOwn =
        object.kind === 'Pod'
          ? /^(\d+|([b-df-hj-np-tv-z\d]{5,10}-)?[b-df-hj-np-tv-z\d]{5})$/.test(rest ?? '')
          : object.name === name;
      return isOwn && object.namespace === namespace;
    })
  );
}

/**
 * True if the first cause names the object of the write, or traces a value to it: 'the key "password" of secret/db'. Its other details
 * also name objects that merely were written at the time.
 */
export function isAccused({ kind, name }: Change, explanation: Explanation): boolean {
  const { message, details = [] } = mainCause(explanation);
  const sources = details.flatMap((line) => line.match(/ of \S+/g) ?? []);
  return [message, ...sources].some((line) => line.split(/[^\w./-]+/).includes(`${kind.toLowerCase()}/${name}`));
}

/** True if the write can change what the program of a pod does. A restart or a new number of replicas only shows an earlier change. */
export function changesProgram({ type, resource, before, after }: Change): boolean {
  if (type !== 'updated' || !before || !after) return true;
  const paths = changedFields(before, after).map(({ path }) => path);
  if (resource === 'configmaps' || resource === 'secrets') return paths.some((path) => !path.startsWith('metadata'));
  return paths.some((path) => /^spec\.((jobTemplate\.spec\.)?template\.spec|containers|initContainers)/.test(path));
}

/** False for a write that needs no trial, because its revert cannot help. `change` has its objects. */
export function mayMatter(change: Change, explanation: Explanation): boolean {
  const { type, resource, before, after, kind, name, namespace } = change;
  const { object } = explanation;
  const isSubject = kind === object.kind && name === object.name && namespace === (object.namespace ?? '');
  if (type === 'created') return !isSubject;
  if (!before || !after || !workloads.includes(resource)) return true;
  const paths = changedFields(before, after).map(({ path }) => path);
  if (isSubject || isWorkloadOf(change, explanation))
    return paths.some((path) => !path.includes('metadata.annotations'));
  // Another workload matters by the room that it takes, and by the labels and the number of its pods.
  return paths.some((path) =>
    /replicas|parallelism|resources|[aA]ffinity|nodeSelector|hostPort|priority|volumes|labels/.test(path),
  );
}
