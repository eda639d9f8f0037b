import { isConditionTrue } from '@trireme/api-machinery';
import { isPodTerminal } from '@trireme/rules/pods';
import { type ApiObject, isKind } from '@trireme/schema';
import * as api from '@trireme/schema/resources';
import type { Pod, PodSpec } from '@trireme/schema/types/core/v1';
import { currentWarning } from '../events.ts';
import { isServing, runningTrouble } from '../evidence/running-pods.ts';
import { type Finding, failing, waiting, withDetails } from '../finding.ts';
import type { Inquiry } from '../inquiry.ts';
import { podsOf } from '../network/endpoints.ts';
import { egressNote } from '../network/policies.ts';
import { brokenNeeds } from '../pod/pod-needs.ts';
import type { Reading } from '../reads.ts';
import { list } from '../reads.ts';
import { present, titleOf } from '../wording.ts';
import { selectedPods } from '../workloads/owned.ts';

/** Looks further if the rules of a built-in kind have found no fault: at what its pods need, at their logs and evidence, and at its warnings. */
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
  // A scan reaches the pods of a Service through their workload.
  const served =
    isKind(object, api.services) && inquiry.isSubject && !inquiry.isScan && !finding.next
      ? yield* podsOf(object)
      : undefined;
  const pods: readonly Pod[] = isKind(object, api.pods) ? [object] : spec ? yield* selectedPods(object) : [];
  const sample = pods.find(isServing);
  const trouble = yield* runningTrouble(served ?? pods, inquiry);
  if (trouble.causes.some(({ state }) => state !== 'ok'))
    return waiting(object, 'LogsErrors', `${finding.message}, but its program is in trouble`, trouble);
  const warning = inquiry.isSubject ? yield* currentWarning(object) : undefined;
  const isShown = finding.details?.some((line) => line.includes(warning?.message ?? ''));
  // Below a finding with advice of its own, doubts would hide that advice.
  const hasDoubts = trouble.causes.length > 0 && inquiry.isSubject && !finding.next;
  const notes = [
    ...trouble.details,
    ...(inquiry.isSubject && !inquiry.isScan ? yield* scalerNote(object) : []),
    ...(sample && inquiry.isSubject ? yield* egressNote(sample) : []),
    ...present(warning && !isShown && `latest warning: ${warning.message}`),
  ];
  return withDetails(hasDoubts ? { ...finding, causes: trouble.causes } : finding, notes);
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

function* scalerNote({ kind, metadata: { name, namespace } }: ApiObject): Reading<readonly string[]> {
  const all = ['Deployment', 'StatefulSet'].includes(kind)
    ? yield* list(api.horizontalpodautoscalers, { namespace })
    : [];
  const scaler = all?.find(({ spec: { scaleTargetRef: target } }) => target.kind === kind && target.name === name);
  return present(
    scaler &&
      `${titleOf(scaler)} sets its replicas to ${scaler.spec.minReplicas ?? 1} to ${scaler.spec.maxReplicas}, and overrides a number from a manifest`,
  );
}
