import { setOwn } from '@trireme/base';
import { containerStatusesOf } from '@trireme/rules/pods';
import type { Container, PodStatus, Probe } from '@trireme/schema/types/core/v1';

export type ProbeKind = 'startup' | 'liveness' | 'readiness';
export type ProbeVerdict = 'success' | 'failure' | 'unknown';

/** The results of a container's probes. A probe without a result yet is absent. */
export interface ProbeVerdicts {
  readonly startup?: ProbeVerdict;
  readonly liveness?: ProbeVerdict;
  readonly readiness?: ProbeVerdict;
}

export const probeKinds: readonly ProbeKind[] = ['startup', 'liveness', 'readiness'];

export function probeOf(container: Container, kind: ProbeKind): Probe | undefined {
  if (kind === 'startup') return container.startupProbe;
  return kind === 'liveness' ? container.livenessProbe : container.readinessProbe;
}

/** The state of one probe of one container instance. */
export interface ProbeState {
  readonly verdict: ProbeVerdict;
  /** The number of equal outcomes in a row. */
  readonly streak: { readonly result: 'success' | 'failure'; readonly length: number } | undefined;
  /** No further result can change anything, so the probe need not run again. */
  readonly done: boolean;
}

/**
 * Before the first result a container counts as alive, but neither as started nor as ready. `known`: the result of an earlier
 * kubelet, which stays valid until the probe has another one.
 */
export function initialProbeState(kind: ProbeKind, known?: ProbeVerdict): ProbeState {
  const verdict = kind === 'liveness' ? 'success' : kind === 'readiness' ? 'failure' : 'unknown';
  return { verdict: known ?? verdict, streak: undefined, done: kind === 'startup' && known === 'success' };
}

/** Results from the status in the API, by container id. With them a restart of the kubelet keeps pods ready. */
export function reportedVerdicts(status: PodStatus | undefined): Readonly<Record<string, ProbeVerdicts>> {
  const verdicts: Record<string, ProbeVerdicts> = {};
  for (const container of containerStatusesOf({ status })) {
    const id = container.containerID?.split('://')[1];
    if (!id || !container.state?.running) continue;
    setOwn(verdicts, id, {
      ...(container.started ? { startup: 'success' } : {}),
      ...(container.ready ? { readiness: 'success' } : {}),
    });
  }
  return verdicts;
}

/** The verdict changes when the number of equal outcomes in a row reaches the probe's threshold. */
export function recordOutcome(
  state: ProbeState,
  kind: ProbeKind,
  probe: Probe,
  result: 'success' | 'failure',
): ProbeState {
  const length = state.streak?.result === result ? state.streak.length + 1 : 1;
  const streak = { result, length };
  const threshold = result === 'success' ? (probe.successThreshold ?? 1) : (probe.failureThreshold ?? 3);
  if (length < threshold) return { ...state, streak };
  // After a failed liveness or startup probe the container is killed. A started container needs no startup probe.
  const done = kind === 'startup' || (kind === 'liveness' && result === 'failure');
  return { verdict: result, streak, done };
}

/** The time of a probe's first run. */
export function firstProbeAtMs(probe: Probe, startedAtMs: number): number {
  return startedAtMs + (probe.initialDelaySeconds ?? 0) * 1000;
}

export const probePeriodMs = (probe: Probe): number => (probe.periodSeconds ?? 10) * 1000;
export const probeTimeoutMs = (probe: Probe): number => (probe.timeoutSeconds ?? 1) * 1000;

/** Whether a running container counts as started. */
export function hasStarted(container: Container, verdicts: ProbeVerdicts | undefined): boolean {
  return !container.startupProbe || verdicts?.startup === 'success';
}

export function isReady(container: Container, verdicts: ProbeVerdicts | undefined): boolean {
  return hasStarted(container, verdicts) && (!container.readinessProbe || verdicts?.readiness === 'success');
}
