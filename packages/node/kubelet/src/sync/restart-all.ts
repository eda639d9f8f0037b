import { mayRestartAll, ruleAction } from '@trireme/rules/pods';
import type { Pod } from '@trireme/schema/types/core/v1';
import { findContainer, podContainers } from '../identity.ts';
import type { PodMemory } from './memory.ts';
import type { ObservedContainer, ObservedPod } from './observed.ts';
import { wantsStart } from './restart-policy.ts';

/**
 * The rule RestartAllContainers begins a new round of the pod, in which all containers run again from the first init container.
 * Each container in the runtime has the number of its round, so another kubelet can continue a restart.
 */
export interface Round {
  /** 0 until the first restart. */
  readonly number: number;
  /** The pod without the containers of earlier rounds. Ephemeral containers do not restart, so they are in every round. */
  readonly observed: ObservedPod;
  readonly earlier: readonly ObservedContainer[];
}

export function currentRound(pod: Pod, observed: ObservedPod, memory: PodMemory): Round {
  if (!mayRestartAll(pod.spec)) return { number: 0, observed, earlier: [] };
  const restartable = observed.containers.filter(({ name }) => findContainer(pod, name)?.kind !== 'ephemeral');
  const last = Math.max(0, ...restartable.map(roundOf));
  const ofLast = restartable.filter((each) => roundOf(each) === last);
  const restarts = !memory.isEnding && ofLast.some((each) => restartsAll(pod, each) && !endedBefore(pod, ofLast, each));
  const number = restarts ? last + 1 : last;
  const earlier = restartable.filter((each) => roundOf(each) < number);
  const containers = observed.containers.filter((each) => !earlier.includes(each));
  return { number, observed: { ...observed, containers }, earlier };
}

/** True from the exit that restarts all containers until the first of them is created again. */
export function isRestartingAll({ number, observed }: Round): boolean {
  return number > 0 && !observed.containers.some((each) => roundOf(each) === number);
}

const roundOf = ({ round = 0 }: ObservedContainer): number => round;

function restartsAll(pod: Pod, { name, state, exitCode, interrupted }: ObservedContainer): boolean {
  if (state !== 'exited' || interrupted) return false;
  const container = findContainer(pod, name)?.container;
  return container !== undefined && ruleAction(container, exitCode) === 'RestartAllContainers';
}

/** Whether the pod had finished before this exit. The kubelet stops the sidecars then, which must not restart the pod. */
function endedBefore(pod: Pod, containers: readonly ObservedContainer[], exit: ObservedContainer): boolean {
  const finalCodes = podContainers(pod).map(({ kind, container }) => {
    const latest = containers.find(({ name }) => name === container.name);
    const hasExited = latest?.state === 'exited' && latest.finishedAtMs < exit.finishedAtMs;
    const isFinal = hasExited && !wantsStart(pod, container, kind, latest);
    return { kind, code: isFinal ? latest.exitCode : undefined };
  });
  return (
    finalCodes.some(({ kind, code }) => kind === 'init' && Boolean(code)) ||
    finalCodes.every(({ kind, code }) => kind !== 'app' || code !== undefined)
  );
}
