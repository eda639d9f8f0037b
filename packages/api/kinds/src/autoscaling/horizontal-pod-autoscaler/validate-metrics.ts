import {
  dnsLabelErrors,
  type FieldPath,
  fieldErrors,
  pathSegmentErrors,
  tryParseQuantity,
} from '@trireme/api-machinery';
import { getOwn } from '@trireme/base';
import type {
  CrossVersionObjectReference,
  MetricIdentifier,
  MetricSpec,
  MetricTarget,
} from '@trireme/schema/types/autoscaling/v2';
import { type Findings, mustBeSetAndFit, mustFit } from '../../field-rules.ts';
import { validateContainerResourceName } from '../../pod-template/validate-resources.ts';

/** Checks a reference. `groupless` allows 'v1', the version of the core group. */
export function* validateReference(
  { kind, name, apiVersion = '' }: CrossVersionObjectReference,
  groupless: boolean,
  path: FieldPath,
): Findings {
  yield* mustBeSetAndFit(pathSegmentErrors, path.child('kind'), kind);
  yield* mustBeSetAndFit(pathSegmentErrors, path.child('name'), name);
  const problem = apiVersionProblem(apiVersion, groupless);
  if (problem) yield fieldErrors.invalid(path.child('apiVersion'), apiVersion, problem);
}

function apiVersionProblem(apiVersion: string, groupless: boolean): string | undefined {
  const parts = apiVersion.split('/');
  if (parts.length > 2) return `unexpected GroupVersion string: ${apiVersion}`;
  const hasGroup = parts.length === 2 && parts[0] !== '';
  return hasGroup || groupless ? undefined : 'apiVersion must specify API group';
}

function* validateIdentifier({ name }: MetricIdentifier, path: FieldPath): Findings {
  if (name) yield* mustFit(pathSegmentErrors, path.child('name'), name);
  else yield fieldErrors.required(path.child('name'), 'must specify a metric name');
}

function* validateTarget(target: MetricTarget, path: FieldPath): Findings {
  const { type, value, averageValue, averageUtilization } = target;
  if (!type) yield fieldErrors.required(path.child('type'), 'must specify a metric target type');
  if (!['Utilization', 'Value', 'AverageValue'].includes(type)) {
    yield fieldErrors.invalid(path.child('type'), type, 'must be either Utilization, Value, or AverageValue');
  }
  for (const [name, amount] of Object.entries({ value, averageValue })) {
    if (amount !== undefined && (tryParseQuantity(amount)?.nanos ?? 0n) <= 0n) {
      yield fieldErrors.invalid(path.child(name), amount, 'must be positive');
    }
  }
  if (averageUtilization !== undefined && averageUtilization < 1) {
    yield fieldErrors.invalid(path.child('averageUtilization'), averageUtilization, 'must be greater than 0');
  }
}

function* validateObjectMetric({ object }: MetricSpec, path: FieldPath): Findings {
  if (!object) return;
  yield* validateReference(object.describedObject, true, path.child('describedObject'));
  yield* validateIdentifier(object.metric, path.child('metric'));
  yield* validateTarget(object.target, path.child('target'));
  if (object.target.value === undefined && object.target.averageValue === undefined) {
    const message = 'must set either a target value or averageValue';
    yield fieldErrors.required(path.child('target', 'averageValue'), message);
  }
}

function* validateExternalMetric({ external }: MetricSpec, path: FieldPath): Findings {
  if (!external) return;
  const { value, averageValue } = external.target;
  yield* validateIdentifier(external.metric, path.child('metric'));
  yield* validateTarget(external.target, path.child('target'));
  if (value === undefined && averageValue === undefined) {
    const message = 'must set either a target value for metric or a per-pod target';
    yield fieldErrors.required(path.child('target', 'averageValue'), message);
  }
  if (value !== undefined && averageValue !== undefined) {
    const message = 'may not set both a target value for metric and a per-pod target';
    yield fieldErrors.forbidden(path.child('target', 'value'), message);
  }
}

function* validatePodsMetric({ pods }: MetricSpec, path: FieldPath): Findings {
  if (!pods) return;
  yield* validateIdentifier(pods.metric, path.child('metric'));
  yield* validateTarget(pods.target, path.child('target'));
  if (pods.target.averageValue === undefined) {
    yield fieldErrors.required(path.child('target', 'averageValue'), 'must specify a positive target averageValue');
  }
}

function* validateResourceTarget(target: MetricTarget, path: FieldPath): Findings {
  yield* validateTarget(target, path);
  const { averageUtilization, averageValue } = target;
  if (averageUtilization === undefined && averageValue === undefined) {
    const message = 'must set either a target raw value or a target utilization';
    yield fieldErrors.required(path.child('averageUtilization'), message);
  }
  if (averageUtilization !== undefined && averageValue !== undefined) {
    const message = 'may not set both a target raw value and a target utilization';
    yield fieldErrors.forbidden(path.child('averageValue'), message);
  }
}

function* validateResourceMetric({ resource }: MetricSpec, path: FieldPath): Findings {
  if (!resource) return;
  if (!resource.name) yield fieldErrors.required(path.child('name'), 'must specify a resource name');
  yield* validateResourceTarget(resource.target, path.child('target'));
}

function* validateContainerMetric({ containerResource: source }: MetricSpec, path: FieldPath): Findings {
  if (!source) return;
  if (source.name) yield* validateContainerResourceName(source.name, path.child('name'));
  else yield fieldErrors.required(path.child('name'), 'must specify a resource name');
  if (source.container) yield* mustFit(dnsLabelErrors, path.child('container'), source.container);
  else yield fieldErrors.required(path.child('container'), 'must specify a container');
  yield* validateResourceTarget(source.target, path.child('target'));
}

/** The fields for the types of metrics, in the order in which upstream checks them. */
const sources = {
  Object: { field: 'object', validate: validateObjectMetric },
  External: { field: 'external', validate: validateExternalMetric },
  Pods: { field: 'pods', validate: validatePodsMetric },
  Resource: { field: 'resource', validate: validateResourceMetric },
  ContainerResource: { field: 'containerResource', validate: validateContainerMetric },
} as const;

const typeNames = Object.keys(sources).sort();

export function* validateMetric(metric: MetricSpec, path: FieldPath): Findings {
  const { type } = metric;
  if (!type) yield fieldErrors.required(path.child('type'), 'must specify a metric source type');
  const expected = getOwn(sources, type)?.field;
  if (!expected) yield fieldErrors.notSupported(path.child('type'), type, typeNames);
  const given = Object.values(sources).filter(({ field }) => metric[field] !== undefined);
  if (given[0]) yield* given[0].validate(metric, path.child(given[0].field));
  if (expected && !metric[expected]) {
    yield fieldErrors.required(path.child(expected), 'must populate information for the given metric source');
  }
  if (given.length === 1) return;
  for (const { field } of given) {
    if (field === expected) continue;
    yield fieldErrors.forbidden(path.child(field), 'must populate the given metric source only');
  }
}
