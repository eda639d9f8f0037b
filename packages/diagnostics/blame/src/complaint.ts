import type { Finding } from '@trireme/why';
import { causesOf, mainCause } from '@trireme/why/problems';

/** The reasons for what a program did. A copy runs no programs, so it cannot tell what changes them. */
const ofProgram =
  /^(Crashed|OOMKilled|ExitsWithoutError|NoSpaceLeft|StartFailed|CommandNotFound|SandboxFailed|Initializing|ContainerStillRuns|MemoryLimitTooLow|LogsErrors|CpuThrottled|ProcessLimitReached)$|Probe/;

export const chainOf = (finding: Finding): readonly Finding[] => [finding, ...(finding.causes ?? []).flatMap(chainOf)];

/** True also for a doubt, and for a workload without pods: a user who asks for the culprit did not want that. */
export function hasComplaint({ state, reason, next }: Finding): boolean {
  return state !== 'ok' || next !== undefined || reason === 'ScaledToZero';
}

/** Names a first cause so that it stays the same while pods are replaced and retry. */
function keyOf(cause: Finding, whole: Finding): string {
  const { kind, namespace, name } = cause.object;
  if (kind !== 'Pod') return `${kind}/${namespace}/${name}/${cause.reason}`;
  const { reason } = chainOf(whole).find((each) => each.object.kind === 'Pod' && each.object.name === name) ?? cause;
  if (ofProgram.test(reason)) return 'program';
  return /^(Image|Registry|InvalidImage)/.test(reason) ? 'image' : reason;
}

export function complaintOf(explanation: Finding): string {
  return keyOf(mainCause(explanation), explanation);
}

export function complaintsOf(explanation: Finding): readonly string[] {
  if (explanation.state === 'ok') return hasComplaint(explanation) ? [complaintOf(explanation)] : [];
  return causesOf(explanation).map((cause) => keyOf(cause, explanation));
}

/** True if the evidence comes from a program, even if the first cause is another object. */
export function involvesProgram(explanation: Finding): boolean {
  return chainOf(explanation).some(({ reason }) => ofProgram.test(reason));
}

/** True if the complaint rests on the status of a kind whose controller a copy does not have. */
export function needsOperator(explanation: Finding): boolean {
  const { object, reason } = mainCause(explanation);
  const [group = ''] = object.apiVersion.split('/');
  const isCustom = group.startsWith('gateway.') || (group.includes('.') && !group.endsWith('.k8s.io'));
  return isCustom && reason !== 'NotFound';
}

/**
 * True if the trial has lost the complaint, and has no new one. A copy keeps the failures of programs, and gives no addresses to
 * Ingresses, Gateways and load balancers, so these do not count.
 */
export function isCured(trial: Finding, control: Finding, complaint: string): boolean {
  const known = [...complaintsOf(control), 'program'];
  const left = complaintsOf(trial);
  return !left.includes(complaint) && left.every((each) => known.includes(each) || each.endsWith('/NoAddress'));
}
