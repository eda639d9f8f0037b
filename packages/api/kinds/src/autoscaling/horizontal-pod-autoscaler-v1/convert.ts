import { isJsonObject } from '@trireme/base';
import { builtinTypes, DecodeError, decodeObject } from '@trireme/schema';
import type { HorizontalPodAutoscaler as AutoscalerV1 } from '@trireme/schema/types/autoscaling/v1';
import type {
  HorizontalPodAutoscaler,
  HorizontalPodAutoscalerBehavior,
  HPAScalingRules,
  MetricSpec,
  MetricStatus,
} from '@trireme/schema/types/autoscaling/v2';
import { carriedFields, withoutCarriedFields } from '../carried-fields.ts';
import { defaultMetrics } from '../horizontal-pod-autoscaler/defaults.ts';
import {
  type CarriedMetric,
  fromCarriedSpec,
  fromCarriedStatus,
  toCarriedSpec,
  toCarriedStatus,
} from './carried-metrics.ts';

const isCpuShare = ({ type, resource }: MetricSpec): boolean =>
  type === 'Resource' && resource?.name === 'cpu' && resource.target.averageUtilization !== undefined;

const isCpu = ({ type, resource }: MetricStatus): boolean => type === 'Resource' && resource?.name === 'cpu';

/** autoscaling/v1 has one metric, the share of CPU. Annotations carry all others, the behavior and the conditions. */
export function toAutoscalerV1(object: HorizontalPodAutoscaler): AutoscalerV1 {
  const { spec, status } = object;
  const { metrics = [], behavior, ...scaling } = spec;
  const { currentMetrics = [], conditions = [], ...counts } = status ?? { desiredReplicas: 0 };
  const others = metrics.filter((metric) => !isCpuShare(metric));
  const carried: readonly (readonly [string, unknown])[] = [
    [carriedFields.metrics, others.length > 0 ? others.map(toCarriedSpec) : undefined],
    [carriedFields.currentMetrics, currentMetrics.length > 0 ? currentMetrics.map(toCarriedStatus) : undefined],
    [carriedFields.behavior, behavior && toCarriedBehavior(behavior)],
    [carriedFields.conditions, conditions.length > 0 ? conditions : undefined],
  ];
  const texts = carried
    .filter(([, value]) => value !== undefined)
    .map(([name, value]) => [name, JSON.stringify(value)]);
  const { metadata } = withoutCarriedFields(object);
  const target = metrics.find(isCpuShare)?.resource?.target.averageUtilization;
  const current = currentMetrics.findLast((metric) => isCpu(metric) && metric.resource?.current.averageUtilization)
    ?.resource?.current.averageUtilization;
  return {
    apiVersion: 'autoscaling/v1',
    kind: 'HorizontalPodAutoscaler',
    metadata:
      texts.length > 0
        ? { ...metadata, annotations: { ...metadata.annotations, ...Object.fromEntries(texts) } }
        : metadata,
    spec: { ...scaling, ...(target !== undefined && { targetCPUUtilizationPercentage: target }) },
    ...(status && {
      status: {
        ...counts,
        currentReplicas: counts.currentReplicas ?? 0,
        ...(current !== undefined && { currentCPUUtilizationPercentage: current }),
      },
    }),
  };
}

export function fromAutoscalerV1(object: AutoscalerV1): HorizontalPodAutoscaler {
  const { spec, status } = object;
  const { targetCPUUtilizationPercentage: target, ...scaling } = spec;
  const { currentCPUUtilizationPercentage: current, ...counts } = status ?? { currentReplicas: 0, desiredReplicas: 0 };
  const cpu: readonly MetricSpec[] =
    target === undefined
      ? []
      : [{ type: 'Resource', resource: { name: 'cpu', target: { type: 'Utilization', averageUtilization: target } } }];
  const cpuStatus: readonly MetricStatus[] =
    current === undefined
      ? []
      : [{ type: 'Resource', resource: { name: 'cpu', current: { averageUtilization: current } } }];
  const { metadata } = withoutCarriedFields(object);
  const carried = readCarried(object);
  const metrics = [...(carried.metrics ?? []), ...cpu];
  const currentMetrics = carried.currentMetrics ?? cpuStatus;
  const { behavior, conditions } = carried;
  const isActive = behavior?.scaleUp !== undefined || behavior?.scaleDown !== undefined;
  return {
    apiVersion: 'autoscaling/v2',
    kind: 'HorizontalPodAutoscaler',
    metadata,
    spec: { ...scaling, metrics: metrics.length > 0 ? metrics : defaultMetrics, ...(isActive && { behavior }) },
    ...(status && {
      status: {
        ...counts,
        ...(currentMetrics.length > 0 && { currentMetrics }),
        ...(conditions && { conditions }),
      },
    }),
  };
}

interface Carried {
  readonly metrics?: HorizontalPodAutoscaler['spec']['metrics'];
  readonly behavior?: HorizontalPodAutoscaler['spec']['behavior'];
  readonly currentMetrics?: readonly MetricStatus[] | undefined;
  readonly conditions?: NonNullable<HorizontalPodAutoscaler['status']>['conditions'];
}

/** Reads the annotations. An annotation that does not fit its type is ignored, as upstream does. */
function readCarried({ metadata: { annotations = {} } }: AutoscalerV1): Carried {
  const read = (name: string, convert: (value: unknown) => unknown, section: 'spec' | 'status', field: string) => {
    const text = annotations[name];
    if (text === undefined) return undefined;
    try {
      const value = JSON.parse(JSON.stringify({ [section]: { [field]: convert(JSON.parse(text)) } }));
      const { value: decoded } = decodeObject(builtinTypes, 'api.autoscaling.v2.HorizontalPodAutoscaler', value);
      return (decoded as unknown as Record<string, Record<string, unknown>>)[section]?.[field];
    } catch (error) {
      if (error instanceof DecodeError || error instanceof SyntaxError || error instanceof TypeError) return undefined;
      throw error;
    }
  };
  const each = (convert: (metric: CarriedMetric) => unknown) => (value: unknown) =>
    Array.isArray(value)
      ? value.map((metric) => (isJsonObject(metric) ? convert(metric as unknown as CarriedMetric) : metric))
      : value;
  return {
    metrics: read(carriedFields.metrics, each(fromCarriedSpec), 'spec', 'metrics'),
    behavior: read(carriedFields.behavior, fromCarriedBehavior, 'spec', 'behavior'),
    currentMetrics: read(carriedFields.currentMetrics, each(fromCarriedStatus), 'status', 'currentMetrics'),
    conditions: read(carriedFields.conditions, (value) => value, 'status', 'conditions'),
  } as Carried;
}

/** Upstream writes the behavior with the names of its Go fields, and absent fields as null. */
function toCarriedBehavior({ scaleUp, scaleDown }: HorizontalPodAutoscalerBehavior): unknown {
  return { ScaleUp: toCarriedRules(scaleUp), ScaleDown: toCarriedRules(scaleDown) };
}

function toCarriedRules(rules: HPAScalingRules | undefined): unknown {
  if (!rules) return null;
  const { stabilizationWindowSeconds, selectPolicy, policies, tolerance } = rules;
  return {
    StabilizationWindowSeconds: stabilizationWindowSeconds ?? null,
    SelectPolicy: selectPolicy ?? null,
    Policies:
      policies?.map(({ type, value, periodSeconds }) => ({ Type: type, Value: value, PeriodSeconds: periodSeconds })) ??
      null,
    Tolerance: tolerance ?? null,
  };
}

/** Gives all fields the names of the API. The result is unchecked: the annotation may contain anything. */
function fromCarriedBehavior(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(fromCarriedBehavior);
  if (!isJsonObject(value)) return value;
  const fields = Object.entries(value).filter(([, field]) => field !== null);
  return Object.fromEntries(
    fields.map(([name, field]) => [name.charAt(0).toLowerCase() + name.slice(1), fromCarriedBehavior(field)]),
  );
}
