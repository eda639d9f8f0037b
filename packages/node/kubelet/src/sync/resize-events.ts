import { sidecarsOf } from '@trireme/rules/pods';
import type { Container, Pod, ResourceRequirements } from '@trireme/schema/types/core/v1';
import type { PodMemory } from './memory.ts';
import { latestContainer } from './observed.ts';
import type { PodAction } from './pod-action.ts';
import { needsResize } from './resize.ts';
import { type Step, step } from './start-decision.ts';
import type { SyncInput } from './sync-input.ts';

/** Plans an event when a resize of the pod starts, has to wait, or is complete in all containers. */
export function resizeEvents(input: SyncInput, memory: PodMemory): Step {
  const { pod, observed, pendingResize: problem } = input;
  const generation = pod.metadata.generation ?? 0;
  const before = memory.resize;
  if (problem || needsResize(pod, observed, memory)) {
    const phase = problem?.reason ?? 'Started';
    if (before?.phase === phase && before.generation === generation) return step(memory);
    const event = problem
      ? resizeEvent('Warning', `Resize${phase}`, resizeMessage(`Pod resize ${phase}`, problem.wanted, problem.message))
      : resizeEvent('Normal', 'ResizeStarted', resizeMessage('Pod resize started', pod));
    return step({ ...memory, resize: { phase, generation } }, [event]);
  }
  // A container that restarts for its resize has the new resources only afterwards.
  const restarts = [...sidecarsOf(pod.spec), ...pod.spec.containers].some(({ name }) => {
    const latest = latestContainer(observed, name);
    return latest !== undefined && memory.replaced.includes(latest.id);
  });
  if (!before || restarts) return step(memory);
  const completed = resizeEvent('Normal', 'ResizeCompleted', resizeMessage('Pod resize completed', pod));
  // A resize that was reverted while it waited never started, so it gets no event.
  return step({ ...memory, resize: undefined }, before.phase === 'Started' ? [completed] : []);
}

function resizeEvent(eventType: 'Normal' | 'Warning', reason: string, message: string): PodAction {
  return { type: 'event', eventType, reason, message };
}

/** Upstream's text: 'Pod resize started: {"containers":[{"name":"app","resources":{...}}],"generation":2}'. */
export function resizeMessage(text: string, { metadata, spec }: Pod, error?: string): string {
  const summary = {
    ...(spec.initContainers?.length ? { initContainers: spec.initContainers.map(summaryOf) } : {}),
    containers: spec.containers.map(summaryOf),
    generation: metadata.generation ?? 0,
    ...(error ? { error } : {}),
  };
  return `${text}: ${JSON.stringify(summary)}`;
}

function summaryOf({ name, resources }: Container): object {
  return { name, resources: inOrder(resources ?? {}) };
}

function inOrder({ limits, requests }: ResourceRequirements): object {
  return { ...(limits && { limits: sorted(limits) }), ...(requests && { requests: sorted(requests) }) };
}

function sorted(amounts: NonNullable<ResourceRequirements['limits']>): object {
  return Object.fromEntries(Object.entries(amounts).sort(([a], [b]) => (a < b ? -1 : 1)));
}
