import { objectKey, parseLabelSelector, splitObjectKey } from '@trireme/api-machinery';
import { equalJson } from '@trireme/base';
import { horizontalpodautoscalers, pods } from '@trireme/schema/resources';
import type { Scale } from '@trireme/schema/types/autoscaling/v1';
import type { CrossVersionObjectReference } from '@trireme/schema/types/autoscaling/v2';
import { type Action, type ApiAnswer, type Controller, nothing, type Plan, watchOf } from '../controller.ts';
import { selectedPods } from '../lookups.ts';
import {
  discoveryRequest,
  type KindReference,
  objectPathOf,
  preferredVersionIn,
  resourceIn,
} from '../resource-names.ts';
import { compare } from './compare.ts';
import { customMetricsRequest, needsCustomMetrics } from './metric-request.ts';
import { createReport } from './report.ts';
import { type ScalingHistory, startHistory } from './scaling-history.ts';
import type { Memory, ScaleTarget, Sync } from './sync.ts';

/** The recent decisions of all autoscalers. They are kept in memory, because the API does not store them. */
interface AutoscalerMemory {
  of(key: string, nowMs: number): Memory;
  forget(key: string): void;
}

/** The interval in which each autoscaler compares its metrics with their targets. Upstream's default. */
const syncPeriodMs = 15_000;

/**
 * Adapts the replicas of a workload to its metrics, through the subresource `scale` of any kind.
 * https://kubernetes.io/docs/concepts/workloads/autoscaling/horizontal-pod-autoscale/
 */
export function createHorizontalPodAutoscalerController(): Controller {
  const memory = createAutoscalerMemory();
  return {
    name: 'horizontal-pod-autoscaler',
    reads: [horizontalpodautoscalers, pods],
    watches: [
      // The controller writes the status in most syncs, which must not start the next one.
      watchOf(horizontalpodautoscalers, (object, _view, old) =>
        old && equalJson(old.spec, object.spec) ? [] : [objectKey(object)],
      ),
    ],
    reconcile(key, view, nowMs): Plan {
      const { name, namespace = '' } = splitObjectKey(key);
      const autoscaler = view.get(horizontalpodautoscalers, name, namespace);
      if (!autoscaler) {
        memory.forget(key);
        return nothing;
      }
      const sync: Sync = {
        autoscaler,
        namespace,
        nowMs,
        pods: (selector) => selectedPods(view, namespace, selector),
        report: createReport(autoscaler, nowMs),
        memory: memory.of(key, nowMs),
      };
      return { actions: [findTarget(sync)], requeueAfterMs: syncPeriodMs };
    },
  };
}

/** Asks which resource the workload is, and where its metrics are. */
function findTarget(sync: Sync, target = sync.autoscaler.spec.scaleTargetRef): Action {
  const { metrics = [] } = sync.autoscaler.spec;
  const described = metrics.flatMap(({ object }) => object?.describedObject ?? []);
  const requests = [target, ...described].map(discoveryRequest);
  const custom = metrics.some(needsCustomMetrics) ? [customMetricsRequest] : [];
  return {
    type: 'ask',
    requests: [...requests, ...custom],
    onAnswers(answers) {
      const discovered = (reference: KindReference): ApiAnswer | undefined =>
        answers[requests.findIndex(({ path }) => path === discoveryRequest(reference).path)];
      const found = resourceIn(discovered(target), target);
      if (typeof found === 'string') return findInServedVersion(sync, target, found);
      const path = `${objectPathOf(found, sync.namespace, target.name)}/scale`;
      return [readScale(sync, { path, discovered, customGroup: custom.length > 0 ? answers.at(-1) : undefined })];
    },
  };
}

/** A manifest can name a version that is not served any more. Only the group and the kind count, as upstream. */
function findInServedVersion(sync: Sync, target: CrossVersionObjectReference, why: string): readonly Action[] {
  const [group = '', version] = target.apiVersion?.split('/') ?? [];
  if (version === undefined) return failedGetScale(sync, why);
  const onAnswers = ([answer]: readonly ApiAnswer[]): readonly Action[] => {
    const apiVersion = preferredVersionIn(answer);
    if (apiVersion === undefined || apiVersion === target.apiVersion) return failedGetScale(sync, why);
    return [findTarget(sync, { ...target, apiVersion })];
  };
  return [{ type: 'ask', requests: [{ path: `/apis/${group}` }], onAnswers }];
}

function readScale(sync: Sync, found: Omit<ScaleTarget, 'scale' | 'currentReplicas'>): Action {
  return {
    type: 'ask',
    requests: [{ path: found.path }],
    onAnswers([answer]) {
      if (!answer?.ok) return failedGetScale(sync, answer?.message ?? 'no answer');
      const scale = answer.body as unknown as Scale;
      sync.report.condition({
        type: 'AbleToScale',
        status: 'True',
        reason: 'SucceededGetScale',
        message: "the HPA controller was able to get the target's current scale",
      });
      return compare(sync, { ...found, scale, currentReplicas: scale.spec?.replicas ?? 0 });
    },
  };
}

function failedGetScale({ report }: Sync, why: string): readonly Action[] {
  report.event('Warning', 'FailedGetScale', why);
  report.condition({
    type: 'AbleToScale',
    status: 'False',
    reason: 'FailedGetScale',
    message: `the HPA controller was unable to get the target's current scale: ${why}`,
  });
  return report.actions({});
}

function createAutoscalerMemory(): AutoscalerMemory {
  const histories = new Map<string, ScalingHistory>();
  const selectors = new Map<string, string>();
  return {
    of(key, nowMs) {
      const { namespace } = splitObjectKey(key);
      return {
        history: (currentReplicas) => histories.get(key) ?? startHistory(currentReplicas, nowMs),
        remember: (history) => void histories.set(key, history),
        selecting(selector, pods) {
          selectors.set(key, selector);
          const others = [...selectors].filter(([other]) => splitObjectKey(other).namespace === namespace);
          return others.flatMap(([other, text]) => {
            const { matches } = parseLabelSelector(text);
            return pods.some(({ metadata }) => matches(metadata.labels)) ? [splitObjectKey(other).name] : [];
          });
        },
      };
    },
    forget(key) {
      histories.delete(key);
      selectors.delete(key);
    },
  };
}
