import { getCondition } from '@trireme/api-machinery';
import { counted } from '@trireme/base';
import { horizontalpodautoscalers } from '@trireme/schema/resources';
import type { HorizontalPodAutoscaler } from '@trireme/schema/types/autoscaling/v2';
import { type Finding, failing, ok, waiting } from '../finding.ts';
import { followReferences } from '../general/follow-references.ts';
import type { Inquiry } from '../inquiry.ts';
import { list, type Reading } from '../reads.ts';
import { present, titleOf } from '../wording.ts';

export function* explainAutoscaler(scaler: HorizontalPodAutoscaler, inquiry: Inquiry): Reading<Finding> {
  const { conditions, desiredReplicas = 0 } = scaler.status ?? {};
  const [able, active, limited] = ['AbleToScale', 'ScalingActive', 'ScalingLimited'].map((type) =>
    getCondition(conditions, type),
  );
  const { kind, name } = scaler.spec.scaleTargetRef;
  const target = `${kind.toLowerCase()}/${name}`;
  const [, resource] = /missing request for (\S+)/.exec(active?.message ?? '') ?? [];
  const causes = (yield* followReferences(scaler, inquiry)).map(({ finding }) => finding);
  if (able?.status === 'False') {
    return failing(scaler, 'CannotScale', `cannot scale ${target}`, {
      details: present(causes.length === 0 && able.message),
      causes,
      next: 'Correct spec.scaleTargetRef.',
    });
  }
  const rival = (yield* list(horizontalpodautoscalers, { namespace: scaler.metadata.namespace }))?.find(
    ({ metadata, spec: { scaleTargetRef } }) =>
      metadata.name !== scaler.metadata.name && scaleTargetRef.kind === kind && scaleTargetRef.name === name,
  );
  if (rival)
    return failing(scaler, 'AutoscalersOverlap', `shares ${target} with ${titleOf(rival)}`, {
      next: 'Delete one of them. One autoscaler can have several metrics.',
    });
  if (resource) {
    return failing(
      scaler,
      'RequestMissing',
      `cannot compute a utilization: a container of ${target} requests no ${resource}`,
      {
        details: present(active?.message),
        next: `Set resources.requests.${resource} in every container of the template.`,
      },
    );
  }
  if (active?.reason === 'ScalingDisabled')
    return waiting(scaler, 'ScaledToZero', `is off while ${target} has 0 replicas`, { next: `Scale ${target} to 1.` });
  if (active?.status === 'False') {
    return failing(scaler, 'NoMetrics', 'cannot compute the number of replicas', {
      details: present(active.message),
      causes,
      next: 'Check the name of the metric, and that a server provides it. New pods have no metrics for up to a minute.',
    });
  }
  if (!active) return waiting(scaler, 'NotObserved', 'has not measured yet', { causes });
  const usage = (scaler.status?.currentMetrics ?? []).flatMap(({ resource: now }) => {
    const goal = scaler.spec.metrics?.find((each) => each.resource?.name === now?.name)?.resource?.target
      .averageUtilization;
    return now && goal
      ? `its pods use ${now.current.averageUtilization}% of the ${now.name} that they request, and the target is ${goal}%`
      : [];
  });
  const message = `wants ${counted(desiredReplicas, 'replica')} of ${target}`;
  if (causes.length > 0) return waiting(scaler, 'TargetUnavailable', message, { causes });
  if (limited?.reason === 'TooManyReplicas') {
    return waiting(
      scaler,
      'AtMaximum',
      `needs more than its maximum of ${counted(scaler.spec.maxReplicas, 'replica')}`,
      { details: usage, next: 'Raise spec.maxReplicas. If idle pods are above the target too, raise their requests.' },
    );
  }
  return ok(scaler, 'Scaling', message, {
    details: present(...usage, able?.message, limited?.status === 'True' && limited.message),
  });
}
