import { getOwn } from '@trireme/base';
import { containerStatusesOf } from '@trireme/rules/pods';
import type { Container, Pod } from '@trireme/schema/types/core/v1';
import { containerHash } from '../container/container-hash.ts';
import { describePod, type PodContainer, podContainers, podUid } from '../identity.ts';
import { resizable } from './allocation.ts';
import { backoffLeftMs, defaultBackoffLimits, durationText, nextBackoff } from './backoff.ts';
import { type FailedPull, type PodMemory, type Reason, withWaiting } from './memory.ts';
import { latestContainer, type ObservedContainer, type ObservedSandbox, sandboxIps } from './observed.ts';
import type { PodAction } from './pod-action.ts';
import type { SyncInput } from './sync-input.ts';

/** A part of a plan. `wakeAtMs`: the time at which the plan changes although nothing else does. */
export interface Step {
  readonly actions: readonly PodAction[];
  readonly memory: PodMemory;
  readonly wakeAtMs: number;
}

export function step(memory: PodMemory, actions: readonly PodAction[] = [], wakeAtMs = Number.POSITIVE_INFINITY): Step {
  return { memory, actions, wakeAtMs };
}

/** The time until the status of a failed pull changes from ErrImagePull to ImagePullBackOff. */
const pullErrorShownMs = 5000;

/** Another image or other resources can cure the failure that a container waits after, so it starts at once then. */
export function withoutOutdatedDelays(pod: Pod, memory: PodMemory): PodMemory {
  const specs = Object.fromEntries(podContainers(pod).map(({ container }) => [container.name, specOf(pod, container)]));
  const isCurrent = ([key]: readonly [string, unknown]): boolean => {
    const [name = ''] = key.split('/');
    return !memory.specs || memory.specs[name] === specs[name];
  };
  const waiting = Object.fromEntries(Object.entries(memory.waiting).filter(isCurrent));
  const crashBackoff = Object.fromEntries(Object.entries(memory.crashBackoff).filter(isCurrent));
  return { ...memory, specs, waiting, crashBackoff };
}

function specOf(pod: Pod, { image, resources }: Container): string {
  const amounts = [resources, pod.spec.resources].flatMap((each) =>
    resizable.flatMap((name) => [each?.requests?.[name], each?.limits?.[name]]),
  );
  return [image, ...amounts].join();
}

/** Starts a container, or explains why it must wait. */
export function startOrWait(
  input: SyncInput,
  memory: PodMemory,
  entry: PodContainer,
  sandbox: ObservedSandbox,
  latest: ObservedContainer | undefined,
): Step {
  const { name } = entry.container;
  const waiting = getOwn(memory.waiting, name);
  if (waiting && waiting.reason !== 'CrashLoopBackOff' && input.nowMs < waiting.retryAtMs) {
    return keepWaiting(input, memory, entry);
  }
  const start: PodAction = {
    type: 'start-container',
    name,
    kind: entry.kind,
    sandboxId: sandbox.id,
    podIps: sandboxIps(input.pod, sandbox.ips, input.hostIps),
    restartCount: nextRestartCount(input, name),
  };
  // The back-off has passed before this failure. Another one would only hide the cause, such as a missing device plugin.
  if (waiting?.reason === 'CreateContainerConfigError') return step(memory, [start]);
  if (latest?.state !== 'exited' || memory.replaced.includes(latest.id)) return step(memory, [start]);

  const key = `${name}/${containerHash(entry.container)}`;
  const left = backoffLeftMs(memory.crashBackoff[key], latest.finishedAtMs, input.nowMs, defaultBackoffLimits);
  if (left > 0) return crashLoop(input, memory, entry, memory.crashBackoff[key]?.delayMs ?? 0, left);
  const backoff = nextBackoff(memory.crashBackoff[key], latest.finishedAtMs, input.nowMs, defaultBackoffLimits);
  return step({ ...memory, crashBackoff: { ...memory.crashBackoff, [key]: backoff } }, [start]);
}

function crashLoop(input: SyncInput, memory: PodMemory, entry: PodContainer, delayMs: number, leftMs: number): Step {
  const { name } = entry.container;
  const pod = describePod(input.pod);
  const message = `back-off ${durationText(delayMs)} restarting failed container=${name} pod=${pod}`;
  const wakeAtMs = input.nowMs + leftMs;
  if (getOwn(memory.waiting, name)?.message === message) return step(memory, [], wakeAtMs);
  const event: PodAction = {
    type: 'event',
    eventType: 'Warning',
    reason: 'BackOff',
    message: `Back-off restarting failed container ${name} in pod ${pod}`,
    container: name,
  };
  const waiting = { reason: 'CrashLoopBackOff', message, sinceMs: input.nowMs, retryAtMs: wakeAtMs };
  return step(withWaiting(memory, name, waiting), [event], wakeAtMs);
}

/** Keeps the reason for waiting. After some time ErrImagePull becomes ImagePullBackOff. */
function keepWaiting(input: SyncInput, memory: PodMemory, { container }: PodContainer): Step {
  const waiting = getOwn(memory.waiting, container.name);
  if (!waiting) return step(memory);
  if (waiting.reason !== 'ErrImagePull') return step(memory, [], waiting.retryAtMs);
  const backoffShownAtMs = waiting.sinceMs + pullErrorShownMs;
  if (input.nowMs < backoffShownAtMs) return step(memory, [], backoffShownAtMs);
  const text = `Back-off pulling image "${container.image}"`;
  const next = { ...waiting, reason: 'ImagePullBackOff', message: `${text}: ErrImagePull: ${waiting.message}` };
  const events: readonly PodAction[] = [
    { type: 'event', eventType: 'Normal', reason: 'BackOff', message: text, container: container.name },
    {
      type: 'event',
      eventType: 'Warning',
      reason: 'Failed',
      message: 'Error: ImagePullBackOff',
      container: container.name,
    },
  ];
  return step(withWaiting(memory, container.name, next), events, waiting.retryAtMs);
}

/** The delay grows with each failed pull of the same image. */
export function afterFailedPull(
  memory: PodMemory,
  name: string,
  pull: FailedPull,
  message: string,
  nowMs: number,
): PodMemory {
  const { image = '' } = pull.request;
  const backoff = nextBackoff(getOwn(memory.imageBackoff, image), nowMs, nowMs, defaultBackoffLimits);
  const waiting = { reason: 'ErrImagePull', message, sinceMs: nowMs, retryAtMs: nowMs + backoff.delayMs, pull };
  return withWaiting({ ...memory, imageBackoff: { ...memory.imageBackoff, [image]: backoff } }, name, waiting);
}

const startRetryMs = 10_000;

/** The delay is constant: the missing ConfigMap or Secret may exist soon. */
export function afterFailedStart(memory: PodMemory, name: string, failure: Reason, nowMs: number): PodMemory {
  return withWaiting(memory, name, { ...failure, sinceMs: nowMs, retryAtMs: nowMs + startRetryMs });
}

/** Continues from the API's status if the runtime has lost the container. */
export function nextRestartCount(input: SyncInput, name: string): number {
  const latest = latestContainer(input.observed, name);
  if (latest) return latest.restartCount + 1;
  const status = input.memory.status ?? input.pod.status;
  const all = containerStatusesOf({ status });
  const old = all.find((entry) => entry.name === name);
  return old?.containerID && podUid(input.pod) === input.observed.uid ? old.restartCount + 1 : 0;
}
