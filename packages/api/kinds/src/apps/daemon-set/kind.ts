import { equalAsType, fieldErrors, fieldPath } from '@trireme/api-machinery';
import { builtinTypes } from '@trireme/schema';
import { daemonsets } from '@trireme/schema/resources';
import type { DaemonSet, DaemonSetUpdateStrategy } from '@trireme/schema/types/apps/v1';
import { defineKind } from '../../define-kind.ts';
import { type Findings, mustNotBeNegative } from '../../field-rules.ts';
import {
  isNone,
  mustBeAtMostAll,
  mustBePositiveOrPercent,
  validateSelectorAndTemplate,
} from '../../pod-template/validate-template.ts';
import { templateWarnings } from '../../pod-template/warnings/pod-spec-warnings.ts';
import { validateCollisionCount } from '../replica-counts.ts';
import { daemonSetColumns } from './columns.ts';
import { defaultDaemonSet } from './defaults.ts';

function* validateStrategy({
  type = '',
  rollingUpdate,
}: Readonly<Omit<DaemonSetUpdateStrategy, 'type'>> & { type?: string | undefined }): Findings {
  const path = fieldPath('spec', 'updateStrategy');
  if (type === 'OnDelete') return;
  if (type !== 'RollingUpdate') {
    yield fieldErrors.notSupported(path, type, ['RollingUpdate', 'OnDelete']);
    return;
  }
  if (!rollingUpdate) {
    yield fieldErrors.required(path.child('rollingUpdate'));
    return;
  }
  const { maxUnavailable = 0, maxSurge = 0 } = rollingUpdate;
  const rollingPath = path.child('rollingUpdate');
  yield* mustBePositiveOrPercent(rollingPath.child('maxUnavailable'), maxUnavailable);
  yield* mustBePositiveOrPercent(rollingPath.child('maxSurge'), maxSurge);
  yield* mustBeAtMostAll(rollingPath.child('maxUnavailable'), maxUnavailable);
  yield* mustBeAtMostAll(rollingPath.child('maxSurge'), maxSurge);
  if (isNone(maxUnavailable) && isNone(maxSurge)) {
    yield fieldErrors.required(rollingPath.child('maxUnavailable'), 'cannot be 0 when maxSurge is 0');
  } else if (!isNone(maxUnavailable) && !isNone(maxSurge)) {
    const message = 'may not be set when maxUnavailable is non-zero';
    yield fieldErrors.invalid(rollingPath.child('maxSurge'), maxSurge, message);
  }
}

function* validate({ spec }: DaemonSet): Findings {
  const path = fieldPath('spec');
  yield* validateSelectorAndTemplate(spec, 'DaemonSet', 'empty selector is invalid for daemonset', path);
  yield* mustNotBeNegative(path.child('minReadySeconds'), spec.minReadySeconds);
  yield* validateStrategy(spec.updateStrategy ?? {});
  yield* mustNotBeNegative(path.child('revisionHistoryLimit'), spec.revisionHistoryLimit);
}

const counts = [
  'currentNumberScheduled',
  'numberMisscheduled',
  'desiredNumberScheduled',
  'numberReady',
  'observedGeneration',
  'updatedNumberScheduled',
  'numberAvailable',
  'numberUnavailable',
] as const;

function* validateStatus({ status }: DaemonSet, old: DaemonSet): Findings {
  for (const name of counts) yield* mustNotBeNegative(fieldPath('status', name), status?.[name]);
  yield* validateCollisionCount(status ?? {}, old.status ?? {});
}

/** Counts the changes of the template, for clients of the removed group `extensions`. */
const templateGeneration = 'deprecated.daemonset.template.generation';

function withTemplateGeneration(set: DaemonSet, generation: number): DaemonSet {
  const annotations = { ...set.metadata.annotations, [templateGeneration]: String(generation) };
  return { ...set, metadata: { ...set.metadata, annotations } };
}

function templateGenerationOf({ metadata }: DaemonSet): number {
  const generation = Number(metadata.annotations?.[templateGeneration]);
  return Number.isSafeInteger(generation) && generation > 0 ? generation : 0;
}

function prepareForUpdate(set: DaemonSet, old: DaemonSet): DaemonSet {
  const generation = templateGenerationOf(old) + (hasSameTemplate(set, old) ? 0 : 1);
  // Older releases stored no count. A write that changes nothing must not add one.
  return generation === 0 ? set : withTemplateGeneration(set, generation);
}

function hasSameTemplate(set: DaemonSet, old: DaemonSet | undefined): boolean {
  return equalAsType(builtinTypes, 'api.core.v1.PodTemplateSpec', set.spec.template, old?.spec.template);
}

export const daemonSetKind = defineKind({
  ref: daemonsets,
  shortNames: ['ds'],
  categories: ['all'],
  hasStatus: true,
  hasGeneration: true,
  defaults: defaultDaemonSet,
  prepareForCreate: (set) => ({
    ...withTemplateGeneration(set, templateGenerationOf(set) || 1),
    status: { currentNumberScheduled: 0, desiredNumberScheduled: 0, numberMisscheduled: 0, numberReady: 0 },
  }),
  prepareForUpdate,
  validate,
  immutable: ['spec.selector'],
  warnings: (set, old) => (hasSameTemplate(set, old) ? [] : templateWarnings(set, old)),
  validateStatusUpdate: validateStatus,
  columns: daemonSetColumns,
});
