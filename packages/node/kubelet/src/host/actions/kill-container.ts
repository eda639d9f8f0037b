import { unlessAborted, withTimeout } from '@trireme/async';
import { hasCode, messageOf } from '@trireme/base';
import type { CancelSignal, Time } from '@trireme/ports';
import type { Pod } from '@trireme/schema/types/core/v1';
import { containerReference, findContainer } from '../../identity.ts';
import type { ContainerKill } from '../../sync/pod-action.ts';
import { type HookDeps, runHook } from './lifecycle-hook.ts';

export interface KillDeps extends HookDeps {
  readonly time: Time;
}

export interface KillInput {
  readonly pod: Pod;
  readonly podIp: string;
  readonly signal: CancelSignal;
  /** Containers whose preStop hook has run or is running. Another call with a shorter grace period does not repeat it. */
  readonly stopping: Set<string>;
}

/** A process gets this long to exit even if its preStop hook has used up the grace period. */
const minGraceSeconds = 2;

/** Runs the preStop hook, then sends the stop signal, and kills the container at the end of the grace period. */
export async function killContainer(
  deps: KillDeps,
  input: KillInput,
  kill: ContainerKill,
  gracePeriodSeconds: number,
): Promise<void> {
  const { runtime, time, recorder } = deps;
  const startedMs = time.monotonic();
  if (!input.stopping.has(kill.containerId)) {
    input.stopping.add(kill.containerId);
    recorder.event(containerReference(input.pod, kill.name), 'Normal', 'Killing', kill.message);
    await preStop(deps, input, kill, gracePeriodSeconds);
  }
  if (input.signal.aborted) return;
  const usedSeconds = Math.floor((time.monotonic() - startedMs) / 1000);
  const leftSeconds =
    usedSeconds === 0 ? gracePeriodSeconds : Math.max(minGraceSeconds, gracePeriodSeconds - usedSeconds);
  try {
    // Not awaited after an abort: a shorter grace period is a second call beside this one.
    await unlessAborted(runtime.stopContainer(kill.containerId, leftSeconds), input.signal);
  } catch (error) {
    if (!hasCode(error, 'not-found')) throw error;
  }
}

async function preStop(
  deps: KillDeps,
  { pod, podIp, signal }: KillInput,
  { containerId, name }: ContainerKill,
  gracePeriodSeconds: number,
): Promise<void> {
  const container = findContainer(pod, name)?.container;
  const hook = container?.lifecycle?.preStop;
  if (!container || !hook || gracePeriodSeconds <= 0) return;
  const timeoutMs = gracePeriodSeconds * 1000;
  const result = runHook(deps, hook, { pod, containerId, container, podIp }, timeoutMs, signal);
  // The hook itself can go on after the limit or an abort.
  const ended = unlessAborted(result.catch(messageOf), signal);
  const problem = await withTimeout(deps.time, timeoutMs, ended, () => 'it did not end within the grace period');
  if (problem === undefined) return;
  const reference = containerReference(pod, name);
  deps.recorder.event(reference, 'Warning', 'FailedPreStopHook', `PreStopHook failed: ${problem}`);
}

/** Kills one stage after another. All stages share the grace period. */
export async function killPod(
  deps: KillDeps,
  input: KillInput,
  stages: readonly (readonly ContainerKill[])[],
  gracePeriodSeconds: number,
): Promise<void> {
  const startedMs = deps.time.monotonic();
  for (const [index, stage] of stages.entries()) {
    if (input.signal.aborted) return;
    const leftSeconds = gracePeriodSeconds - Math.floor((deps.time.monotonic() - startedMs) / 1000);
    const graceSeconds = index === 0 ? gracePeriodSeconds : Math.max(minGraceSeconds, leftSeconds);
    await Promise.all(stage.map((kill) => killContainer(deps, input, kill, graceSeconds)));
  }
}
