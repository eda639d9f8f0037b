import { joinObjectKey, objectKey, parseTime } from '@trireme/api-machinery';
import { containerStatusesOf, containersOf, isPodTerminal, podReferences } from '@trireme/rules/pods';
import { configmaps, pods, secrets } from '@trireme/schema/resources';
import type { ContainerStatus, Pod } from '@trireme/schema/types/core/v1';
import { type ClusterSnapshot, objectsOf } from '../snapshot.ts';

/** 'unready': the container runs, but is not ready or, as an init container, does not end. */
export type ContainerFailure =
  | { readonly type: 'pull' | 'create'; readonly message: string }
  | { readonly type: 'exit'; readonly code: number; readonly reason: string }
  | { readonly type: 'unready' };

type PodName = Pick<Pod['metadata'], 'namespace' | 'uid' | 'labels'>;
type ContainerName = { readonly name: string; readonly image?: string | undefined };

/** The failures in a snapshot whose causes are outside of the API, so that a copy would not have them by itself. */
export interface KnownFailures {
  /** A pod of the snapshot keeps its own failure. A new pod fails if the container fails in all pods of the same template. */
  of(pod: PodName, container: ContainerName): ContainerFailure | undefined;
  /** The errors of images that no pod could pull. */
  readonly pullErrors: ReadonlyMap<string, string>;
  /** Uids of pods that have waited long for their volumes or their network. */
  readonly stuck: ReadonlySet<string | undefined>;
}

const templateLabels = ['pod-template-hash', 'controller-revision-hash', 'batch.kubernetes.io/controller-uid'];
const stuckAfterMs = 120_000;

export function knownFailures(snapshot: ClusterSnapshot): KnownFailures {
  const witnesses = objectsOf(snapshot, pods).filter((pod) => !pod.metadata.deletionTimestamp && !isPodTerminal(pod));
  const failures = new Map<string, ContainerFailure | undefined>();
  const pullErrors = new Map<string, string>();
  const pulled = new Set<string>();
  for (const pod of witnesses) {
    for (const status of containerStatusesOf(pod).filter((each) => !isBeforeStart(each))) {
      const { name } = status;
      const image = containersOf(pod.spec).find((container) => container.name === name)?.image ?? '';
      const failure = failureOf(status, snapshot.takenAtMs);
      for (const key of keysOf(pod.metadata, { name, image }))
        if (!failure || !failures.has(key)) failures.set(key, failure);
      if (failure?.type === 'pull') pullErrors.set(image, failure.message);
      else pulled.add(image);
    }
  }
  return {
    of: (pod, container) => failures.get(keysOf(pod, container).find((key) => failures.has(key)) ?? ''),
    pullErrors: new Map([...pullErrors].filter(([image]) => !pulled.has(image))),
    stuck: new Set(witnesses.filter((pod) => isStuck(pod, snapshot)).map(({ metadata }) => metadata.uid)),
  };
}

/** For the container in this pod, and then in its template. */
function keysOf({ namespace, uid, labels }: PodName, { name, image }: ContainerName): readonly string[] {
  const groups = [uid, ...templateLabels.flatMap((label) => labels?.[label] ?? [])];
  return groups.map((group) => `${namespace} ${group} ${name} ${image}`);
}

function isBeforeStart({ state }: ContainerStatus): boolean {
  return ['ContainerCreating', 'PodInitializing'].includes(state?.waiting?.reason ?? '');
}

function failureOf(status: ContainerStatus, nowMs: number): ContainerFailure | undefined {
  const { waiting, running, terminated } = status.state ?? {};
  const { reason = '', message = reason } = waiting ?? {};
  if (reason === 'ErrImagePull' || reason === 'ImagePullBackOff') return { type: 'pull', message };
  // The copy finds missing ConfigMaps and Secrets itself, and a change can add them.
  if (/^(configmap|secret) ".*" not found|^couldn't find key/.test(message)) return undefined;
  if (reason.startsWith('CreateContainer')) return { type: 'create', message };
  if (running && !isBetweenCrashes(status, nowMs)) return status.ready ? undefined : { type: 'unready' };
  const exit = terminated ?? status.lastState?.terminated;
  // An init container is ready when it has succeeded.
  if (!exit || (terminated && status.ready)) return undefined;
  return { type: 'exit', code: exit.exitCode, reason: exit.reason ?? 'Error' };
}

/** True if the last run took less than a minute, and the present one has not outlived it. */
function isBetweenCrashes({ state, lastState }: ContainerStatus, nowMs: number): boolean {
  const timeOf = (text: string | undefined): number => parseTime(text) ?? Number.NaN;
  const lastRunMs = timeOf(lastState?.terminated?.finishedAt) - timeOf(lastState?.terminated?.startedAt);
  return lastRunMs < 60_000 && nowMs - timeOf(state?.running?.startedAt) < lastRunMs + 5000;
}

function isStuck(pod: Pod, snapshot: ClusterSnapshot): boolean {
  const waitedMs = snapshot.takenAtMs - (parseTime(pod.status?.startTime) ?? snapshot.takenAtMs);
  if (waitedMs < stuckAfterMs || !containerStatusesOf(pod).every(isBeforeStart)) return false;
  return podReferences(pod).every(({ resource, name }) => {
    if (resource !== 'secrets' && resource !== 'configmaps') return true;
    const present = resource === 'secrets' ? objectsOf(snapshot, secrets) : objectsOf(snapshot, configmaps);
    return present.some((object) => objectKey(object) === joinObjectKey(pod.metadata.namespace, name));
  });
}
