import {
  isConditionTrue,
  parseLabelSelector,
  parseQuantity,
  quantityAsNumber,
  SelectorError,
} from '@trireme/api-machinery';
import type { HorizontalPodAutoscalerSpec, MetricStatus } from '@trireme/schema/types/autoscaling/v2';
import type { Pod } from '@trireme/schema/types/core/v1';
import type { Action, ApiAnswer } from '../controller.ts';
import { limitReplicas } from './limit-replicas.ts';
import { type Proposal, proposalOf } from './metric-proposal.ts';
import { metricRequest } from './metric-request.ts';
import type { Tolerance } from './replica-count.ts';
import { rescale } from './rescale.ts';
import { withRecommendation } from './scaling-history.ts';
import type { ScaleTarget, Sync } from './sync.ts';

/** Compares the workload with the limits of its autoscaler, then its metrics with their targets. */
export function compare(sync: Sync, target: ScaleTarget): readonly Action[] {
  const { report, autoscaler, memory } = sync;
  const { currentReplicas } = target;
  const { minReplicas = 1, maxReplicas } = autoscaler.spec;
  // Record the current size as the first recommendation, so that a new leader does not remove replicas at once.
  memory.remember(memory.history(currentReplicas));
  // A workload that somebody else has scaled to zero stays paused.
  if (currentReplicas === 0 && !isConditionTrue(autoscaler.status?.conditions, 'ScaledToZero')) {
    const message = 'scaling is disabled since the replica count of the target is zero';
    report.condition({ type: 'ScalingActive', status: 'False', reason: 'ScalingDisabled', message });
    return report.actions({ currentReplicas, desiredReplicas: 0, currentMetrics: undefined });
  }
  if (currentReplicas > maxReplicas) {
    return rescale(sync, target, maxReplicas, 'Current number of replicas above Spec.MaxReplicas');
  }
  if (currentReplicas < minReplicas) {
    return rescale(sync, target, minReplicas, 'Current number of replicas below Spec.MinReplicas');
  }
  return readMetrics(sync, target);
}

function readMetrics(sync: Sync, target: ScaleTarget): readonly Action[] {
  const { report, namespace, autoscaler } = sync;
  const selector = target.scale.status?.selector ?? '';
  const pods = selectPods(sync, selector);
  if ('reason' in pods) {
    const { reason, message, eventReason = reason, eventMessage = message } = pods;
    report.event('Warning', eventReason, eventMessage);
    report.condition({ type: 'ScalingActive', status: 'False', reason, message });
    report.event('Warning', 'FailedComputeMetricsReplicas', eventMessage);
    return report.actions({ currentReplicas: target.currentReplicas });
  }
  const { metrics = [] } = autoscaler.spec;
  const requests = metrics.map((spec) => metricRequest(spec, { ...target, namespace, selector }));
  const sent = requests.filter((request) => typeof request !== 'string');
  const context = {
    namespace,
    pods,
    currentReplicas: target.currentReplicas,
    statusReplicas: target.scale.status?.replicas ?? 0,
    tolerance: toleranceOf(autoscaler.spec),
    nowMs: sync.nowMs,
  };
  const onAnswers = (answers: readonly ApiAnswer[]): readonly Action[] => {
    const remaining = [...answers];
    const proposals = metrics.map((spec, at) => {
      const request = requests[at];
      const refused: ApiAnswer = { ok: false, reason: 'Unknown', message: String(request) };
      return proposalOf(spec, typeof request === 'string' ? refused : (remaining.shift() ?? refused), context);
    });
    return decide(sync, target, proposals);
  };
  return [{ type: 'ask', requests: sent, onAnswers }];
}

interface SelectorProblem {
  readonly reason: string;
  readonly message: string;
  readonly eventReason?: string;
  readonly eventMessage?: string;
}

/** The pods of the workload, or the reason why they are unknown. */
function selectPods({ pods, memory, namespace }: Sync, selector: string): readonly Pod[] | SelectorProblem {
  if (selector === '') {
    return {
      reason: 'InvalidSelector',
      message: "the HPA target's scale is missing a selector",
      eventReason: 'SelectorRequired',
      eventMessage: 'selector is required',
    };
  }
  try {
    const selected = pods(parseLabelSelector(selector));
    const autoscalers = memory.selecting(selector, selected);
    if (autoscalers.length < 2) return selected;
    const names = autoscalers.map((name) => `${namespace}/${name}`).join(' ');
    const message = `pods by selector ${selector} are controlled by multiple HPAs: [${names}]`;
    return { reason: 'AmbiguousSelector', message };
  } catch (error) {
    if (!(error instanceof SelectorError)) throw error;
    const message = `couldn't convert selector into a corresponding internal selector object: ${error.message}`;
    return { reason: 'InvalidSelector', message };
  }
}

function toleranceOf({ behavior }: HorizontalPodAutoscalerSpec): Tolerance {
  const numberOf = (quantity: string | undefined): number =>
    quantity === undefined ? 0.1 : quantityAsNumber(parseQuantity(quantity));
  return { up: numberOf(behavior?.scaleUp?.tolerance), down: numberOf(behavior?.scaleDown?.tolerance) };
}

/** Follows the metric that asks for the most replicas. While a metric is missing, the workload may grow but not shrink. */
function decide(sync: Sync, target: ScaleTarget, proposals: readonly Proposal[]): readonly Action[] {
  const { report, autoscaler, memory, nowMs } = sync;
  const { currentReplicas } = target;
  const failures = proposals.filter((proposal) => !proposal.ok);
  const highest = proposals
    .filter((proposal) => proposal.ok)
    .reduce<Extract<Proposal, { ok: true }> | undefined>(
      (best, each) => (best && best.replicas >= each.replicas ? best : each),
      undefined,
    );
  const currentMetrics = proposals.map((each): MetricStatus => (each.ok ? each.status : { type: '' }));
  for (const { reason, message } of failures) report.event('Warning', reason, message);
  const [failure] = failures;
  if (!highest || (failure && highest.replicas < currentReplicas)) {
    if (failure) {
      const message = `the HPA was unable to compute the replica count: ${failure.message}`;
      report.condition({ type: 'ScalingActive', status: 'False', reason: failure.reason, message });
    }
    const counts = `${failures.length} invalid out of ${proposals.length}`;
    const summary = `invalid metrics (${counts}), first error is: ${failure?.summary}`;
    report.event('Warning', 'FailedComputeMetricsReplicas', summary);
    return report.actions({ currentReplicas, currentMetrics });
  }
  report.condition({
    type: 'ScalingActive',
    status: 'True',
    reason: 'ValidMetricFound',
    message: `the HPA was able to successfully calculate a replica count from ${highest.metric}`,
  });
  const history = memory.history(currentReplicas);
  const limited = limitReplicas(autoscaler.spec, history, currentReplicas, highest.replicas, nowMs);
  memory.remember(withRecommendation(history, highest.replicas, nowMs));
  for (const condition of limited.conditions) report.condition(condition);
  if (limited.replicas === currentReplicas) {
    return report.actions({ currentReplicas, desiredReplicas: currentReplicas, currentMetrics });
  }
  const reason = highest.replicas > currentReplicas ? `${highest.metric} above target` : 'All metrics below target';
  return rescale(sync, target, limited.replicas, reason, currentMetrics);
}
