import { isConditionTrue } from '@trireme/api-machinery';
import { isPodReady, isPodTerminal } from '@trireme/rules/pods';
import { type ApiObject, isKind } from '@trireme/schema';
import * as api from '@trireme/schema/resources';
import type { Pod, PodSpec } from '@trireme/schema/types/core/v1';
import { currentWarning } from '../events.ts';
import { distinct, type Finding, failing, waiting } from '../finding.ts';
import type { Inquiry } from '../inquiry.ts';
import { isNetworkError } from '../network/addresses-in.ts';
import { unreachableDependencies } from '../network/dependencies.ts';
import { egressNote } from '../network/policies.ts';
import { deniedAccess } from '../pod/denied-access.ts';
import { isErrorLine } from '../pod/log-lines.ts';
import { brokenNeeds } from '../pod/pod-needs.ts';
import { settingNotes } from '../pod/setting-notes.ts';
import type { Reading } from '../reads.ts';
import { logTail } from '../reads.ts';
import { present } from '../wording.ts';
import { selectedPods } from '../workloads/owned.ts';

const maxContainers = 3;
/** Earlier errors are likely to be over. */
const recentLines = 10;

/** Looks further if the rules of a built-in kind have found no fault: at what its pods need, at their logs, and at its warnings. */
export function* withCommonChecks(object: ApiObject, finding: Finding, inquiry: Inquiry): Reading<Finding> {
  if (finding.state === 'failing' || finding.causes?.length) return finding;
  // The workload above them has the same template.
  const isCovered = !inquiry.isSubject && ['Pod', 'ReplicaSet', 'Job'].includes(object.kind);
  if (isCovered) return finding;
  const spec = podSpecOf(object);
  const causes = spec ? yield* brokenNeeds(spec, object.metadata.namespace) : [];
  if (causes.length > 0) {
    const message = `${finding.message}, but ${object.kind === 'Pod' ? 'it' : 'its template'} names what does not exist`;
    return failing(object, 'ReferenceBroken', message, { details: finding.details, causes });
  }
  const pods: readonly Pod[] = isKind(object, api.pods) ? [object] : spec ? yield* selectedPods(object) : [];
  const sample = pods.find((pod) => isPodReady(pod) && !pod.metadata.deletionTimestamp);
  const logged = sample && (yield* loggedTrouble(sample, inquiry));
  if (logged?.causes.length)
    return waiting(object, 'LogsErrors', `${finding.message}, but its program reports errors`, logged);
  const warning = inquiry.isSubject ? yield* currentWarning(object) : undefined;
  const isShown = finding.details?.some((line) => line.includes(warning?.message ?? ''));
  const notes = [
    ...(logged?.details ?? []),
    ...(sample && inquiry.isSubject ? yield* egressNote(sample) : []),
    ...present(warning && !isShown && `latest warning: ${warning.message}`),
  ];
  return notes.length > 0 ? { ...finding, details: [...(finding.details ?? []), ...notes] } : finding;
}

/** The specification of the pods that the object runs or will run. */
function podSpecOf(object: ApiObject): PodSpec | undefined {
  if (isKind(object, api.pods)) return isPodTerminal(object) ? undefined : object.spec;
  if (isKind(object, api.cronjobs)) return object.spec.jobTemplate.spec?.template.spec;
  if (isKind(object, api.jobs))
    return isConditionTrue(object.status?.conditions, 'Complete') ? undefined : object.spec.template.spec;
  if (isKind(object, api.daemonsets)) return object.spec.template.spec;
  if (isKind(object, api.deployments) || isKind(object, api.replicasets))
    return object.spec.replicas === 0 ? undefined : object.spec.template?.spec;
  if (!isKind(object, api.statefulsets) || object.spec.replicas === 0) return undefined;
  const { template, volumeClaimTemplates = [] } = object.spec;
  const isReplaced = (name: string): boolean => volumeClaimTemplates.some(({ metadata }) => metadata?.name === name);
  return template.spec && { ...template.spec, volumes: template.spec.volumes?.filter(({ name }) => !isReplaced(name)) };
}

/** The errors at the end of the logs of a running pod, with notes on its settings, and the causes that the objects confirm. */
function* loggedTrouble(
  pod: Pod,
  inquiry: Inquiry,
): Reading<{ readonly details: readonly string[]; readonly causes: readonly Finding[] }> {
  const details: string[] = [];
  const causes: Finding[] = [];
  for (const spec of pod.spec.containers.slice(0, maxContainers)) {
    const log = (yield* logTail(pod, spec.name, false)).slice(-recentLines);
    const last = log.findLast((line) => isErrorLine(line) || isNetworkError(line));
    details.push(...(yield* settingNotes(pod, spec)));
    if (!last) continue;
    details.push(`log of "${spec.name}": ${last}`);
    causes.push(...(yield* deniedAccess(log, inquiry)));
    if (log.some(isNetworkError)) causes.push(...(yield* unreachableDependencies(pod, spec, log, inquiry)));
  }
  return { details, causes: distinct(causes) };
}
