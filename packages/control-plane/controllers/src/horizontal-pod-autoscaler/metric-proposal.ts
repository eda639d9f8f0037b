import { goLabelSelector, parseQuantity, quantityMilliValue } from '@trireme/api-machinery';
import { getOwn } from '@trireme/base';
import { sidecarsOf } from '@trireme/rules/pods';
import type {
  MetricIdentifier,
  MetricSpec,
  MetricStatus,
  MetricTarget,
  MetricValueStatus,
} from '@trireme/schema/types/autoscaling/v2';
import type { Pod } from '@trireme/schema/types/core/v1';
import type { ApiAnswer } from '../controller.ts';
import { customValues, externalMilli, milliOf, milliText, resourceValues } from './metric-values.ts';
import {
  type Count,
  type CountContext,
  countForAverage,
  countForShare,
  countForTotal,
  countForUtilization,
  NoCountError,
} from './replica-count.ts';

export interface ProposalContext extends CountContext {
  readonly namespace: string;
  /** The pods that the workload reports. */
  readonly statusReplicas: number;
}

/** The replicas that one metric asks for. */
export type Proposal =
  | { readonly ok: true; readonly replicas: number; readonly metric: string; readonly status: MetricStatus }
  | {
      readonly ok: false;
      /** Of the event and of the condition ScalingActive. */
      readonly reason: string;
      readonly message: string;
      /** The message where several metrics are reported together. */
      readonly summary: string;
    };

/** `answer` is the answer to `metricRequest`, or the reason why there is no request. */
export function proposalOf(spec: MetricSpec, answer: ApiAnswer, context: ProposalContext): Proposal {
  const reason = `FailedGet${spec.type}Metric`;
  try {
    return { ok: true, ...compute(spec, answer, context) };
  } catch (error) {
    if (!(error instanceof NoCountError)) throw error;
    const { message } = error;
    return { ok: false, reason, message, summary: `${summaryOf(spec)}: ${message}` };
  }
}

type Computed = Omit<Extract<Proposal, { ok: true }>, 'ok'>;

function compute(spec: MetricSpec, answer: ApiAnswer, context: ProposalContext): Computed {
  const { resource, containerResource, pods, object, external } = spec;
  if (resource) {
    const { metric, replicas, current } = ofResource(resource, undefined, answer, context);
    return { metric, replicas, status: { type: spec.type, resource: { name: resource.name, current } } };
  }
  if (containerResource) {
    const { container, name } = containerResource;
    const { metric, replicas, current } = ofResource(containerResource, container, answer, context);
    return { metric, replicas, status: { type: spec.type, containerResource: { name, container, current } } };
  }
  if (pods) {
    const { name } = pods.metric;
    const values = explained(`unable to get metric ${name}`, () => customValues(answer));
    const count = countForAverage(values, milliOf(pods.target.averageValue ?? '0'), false, context);
    const current = { averageValue: milliText(count.milli) };
    return {
      metric: `pods metric ${name}`,
      replicas: count.replicas,
      status: { type: spec.type, pods: { metric: pods.metric, current } },
    };
  }
  if (object) {
    const { describedObject, metric, target } = object;
    const place = `${describedObject.kind} on ${context.namespace} ${describedObject.name}`;
    const { count, current } = ofWhole(target, context, `unable to get metric ${metric.name}: ${place}`, () => {
      const [value] = customValues(answer).values();
      return value?.milli ?? 0;
    });
    return {
      metric: target.averageValue ? externalName(metric) : `${describedObject.kind} metric ${metric.name}`,
      replicas: count.replicas,
      status: { type: spec.type, object: { metric, describedObject, current } },
    };
  }
  if (external) {
    const { metric, target } = external;
    const place = `${context.namespace}/${metric.name}/${selectorText(metric)}`;
    const read = (): number => externalMilli(answer);
    const { count, current } = ofWhole(target, context, `unable to get external metric ${place}`, read);
    return {
      metric: externalName(metric),
      replicas: count.replicas,
      status: { type: spec.type, external: { metric, current } },
    };
  }
  throw new NoCountError(`unknown metric source type "${spec.type}"`);
}

function ofResource(
  { name, target }: { readonly name: string; readonly target: MetricTarget },
  container: string | undefined,
  answer: ApiAnswer,
  context: ProposalContext,
): { readonly metric: string; readonly replicas: number; readonly current: MetricValueStatus } {
  const isCpu = name === 'cpu';
  const { averageValue, averageUtilization } = target;
  const read = `unable to get metrics for resource ${name}`;
  if (averageValue !== undefined) {
    const { milli, replicas } = explained(`failed to get ${name} usage`, () => {
      const values = explained(read, () => resourceValues(answer, name, container));
      return countForAverage(values, milliOf(averageValue), isCpu, context);
    });
    return { metric: `${name} resource`, replicas, current: { averageValue: milliText(milli) } };
  }
  const { milli, replicas, utilization } = explained(`failed to get ${name} utilization`, () => {
    const values = explained(read, () => resourceValues(answer, name, container));
    const requests = requestsOf(context.pods, name, container);
    return countForUtilization(values, requests, averageUtilization ?? 0, isCpu, context);
  });
  return {
    metric: `${name} resource utilization (percentage of request)`,
    replicas,
    current: { averageUtilization: utilization, averageValue: milliText(milli) },
  };
}

/** For a metric that has one value, which the pods share or which describes the workload as a whole. */
function ofWhole(
  { value, averageValue }: MetricTarget,
  context: ProposalContext,
  failure: string,
  read: () => number,
): { readonly count: Count; readonly current: MetricValueStatus } {
  const milli = explained(failure, read);
  if (averageValue !== undefined) {
    const count = countForShare(milli, milliOf(averageValue), context.statusReplicas, context.tolerance);
    return { count, current: { averageValue: milliText(count.milli) } };
  }
  const count = countForTotal(milli, milliOf(value ?? '0'), context);
  return { count, current: { value: milliText(count.milli) } };
}

/** Adds the failed step to the message of a NoCountError. */
function explained<T>(step: string, work: () => T): T {
  try {
    return work();
  } catch (error) {
    throw error instanceof NoCountError ? new NoCountError(`${step}: ${error.message}`) : error;
  }
}

function summaryOf({ type, resource, containerResource, external }: MetricSpec): string {
  if (resource) return `failed to get ${resource.name} resource metric value`;
  if (containerResource) return `failed to get ${containerResource.name} container metric value`;
  if (external) return `failed to get ${external.metric.name} external metric value`;
  return `failed to get ${type.toLowerCase()} metric value`;
}

function externalName(metric: MetricIdentifier): string {
  return `external metric ${metric.name}(${selectorText(metric)})`;
}

function selectorText({ selector }: MetricIdentifier): string {
  return selector ? goLabelSelector(selector) : 'nil';
}

/** The requests of each pod in thousandths of the resource's unit, by pod name. `container`: only those of this container. */
function requestsOf(
  pods: readonly Pod[],
  resource: string,
  container: string | undefined,
): ReadonlyMap<string, number> {
  return new Map(pods.map((pod) => [pod.metadata.name ?? '', requestOf(pod, resource, container)]));
}

function requestOf({ metadata, spec }: Pod, resource: string, container: string | undefined): number {
  const ofPod = container === undefined ? getOwn(spec.resources?.requests, resource) : undefined;
  if (ofPod !== undefined) return quantityMilliValue(parseQuantity(ofPod));
  const counted = [...spec.containers, ...sidecarsOf(spec)].filter(
    ({ name }) => container === undefined || name === container,
  );
  if (counted.length === 0) throw new NoCountError(`container ${container} not found in Pod ${metadata.name}`);
  return counted.reduce((sum, { name, resources }) => {
    const request = getOwn(resources?.requests, resource);
    if (request === undefined) {
      throw new NoCountError(`missing request for ${resource} in container ${name} of Pod ${metadata.name}`);
    }
    return sum + quantityMilliValue(parseQuantity(request));
  }, 0);
}
