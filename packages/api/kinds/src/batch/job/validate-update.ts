import { equalAsType, fieldErrors, fieldImmutableMessage, fieldPath, isConditionTrue } from '@trireme/api-machinery';
import { builtinTypes } from '@trireme/schema';
import type { Job } from '@trireme/schema/types/batch/v1';
import type { Container, PodSpec, PodTemplateSpec } from '@trireme/schema/types/core/v1';
import type { Findings } from '../../field-rules.ts';

/** The old template with the scheduling fields of the new template. */
function withPlacementOf({ metadata, spec }: PodTemplateSpec, next: PodTemplateSpec): PodTemplateSpec {
  const { affinity, nodeSelector, tolerations, schedulingGates } = next.spec ?? {};
  const { nodeAffinity: _before, ...otherAffinity } = spec?.affinity ?? {};
  const merged = { ...otherAffinity, nodeAffinity: affinity?.nodeAffinity };
  const hasAffinity = affinity !== undefined || Object.keys(otherAffinity).length > 0;
  const { annotations, labels } = next.metadata ?? {};
  return {
    metadata: { name: '', ...metadata, annotations, labels },
    spec: {
      containers: [],
      ...spec,
      affinity: hasAffinity ? merged : undefined,
      nodeSelector,
      tolerations,
      schedulingGates,
    },
  };
}

function withResourcesOf(spec: PodSpec, next: PodSpec): PodSpec {
  const each = (containers: readonly Container[] = [], others: readonly Container[] = []): readonly Container[] =>
    containers.length === others.length
      ? containers.map((container, i) =>
          container.name === others[i]?.name ? { ...container, resources: others[i].resources } : container,
        )
      : containers;
  return {
    ...spec,
    containers: each(spec.containers, next.containers),
    initContainers: each(spec.initContainers, next.initContainers),
  };
}

/** The template is fixed, except that a job without pods may get other resources and places while it is suspended. */
function* validateTemplateUpdate({ spec }: Job, old: Job): Findings {
  const { startTime, conditions, active = 0 } = old.status ?? {};
  const isIdle = (!startTime || isConditionTrue(conditions, 'Suspended')) && active === 0;
  const mayChange = old.spec.suspend === true && isIdle;
  const { template } = spec;
  const before = mayChange ? withPlacementOf(old.spec.template, template) : old.spec.template;
  if (!mayChange) {
    if (equalAsType(builtinTypes, 'api.core.v1.PodTemplateSpec', template, before)) return;
    yield fieldErrors.invalid('spec.template', template, fieldImmutableMessage);
    return;
  }
  const next = template.spec ?? { containers: [] };
  const expected = withResourcesOf(before.spec ?? { containers: [] }, next);
  if (equalAsType(builtinTypes, 'api.core.v1.PodSpec', next, expected)) return;
  yield fieldErrors.invalid('spec.template.spec', next, fieldImmutableMessage);
}

/** Indexed jobs may change their completions together with their parallelism. */
function* validateCompletions({ spec }: Job, old: Job): Findings {
  const { completions, parallelism, completionMode } = spec;
  const path = fieldPath('spec', 'completions');
  if (completions === old.spec.completions) return;
  if (completionMode !== 'Indexed') yield fieldErrors.invalid(path, completions ?? null, fieldImmutableMessage);
  else if (completions !== undefined && completions !== parallelism) {
    yield fieldErrors.invalid(path, completions, 'can only be modified in tandem with spec.parallelism');
  }
}

const fixed = ['completionMode', 'podFailurePolicy', 'backoffLimitPerIndex', 'managedBy', 'successPolicy'] as const;

export function* validateJobUpdate(job: Job, old: Job): Findings {
  const mustStay = function* (name: keyof Job['spec']): Findings {
    const [next, before] = [job.spec[name], old.spec[name]].map((value) => ({ [name]: value }));
    if (equalAsType(builtinTypes, 'api.batch.v1.JobSpec', next, before)) return;
    yield fieldErrors.invalid(`spec.${name}`, job.spec[name] ?? null, fieldImmutableMessage);
  };
  yield* validateCompletions(job, old);
  yield* mustStay('selector');
  yield* validateTemplateUpdate(job, old);
  for (const name of fixed) yield* mustStay(name);
}
