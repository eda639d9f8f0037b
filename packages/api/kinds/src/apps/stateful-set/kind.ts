import type { FieldPath } from '@trireme/api-machinery';
import { dnsLabelErrors, equalAsType, fieldErrors, fieldImmutableMessage, fieldPath } from '@trireme/api-machinery';
import { builtinTypes } from '@trireme/schema';
import { statefulsets } from '@trireme/schema/resources';
import type { StatefulSet, StatefulSetSpec } from '@trireme/schema/types/apps/v1';
import type { PodTemplateSpec } from '@trireme/schema/types/core/v1';
import type { IntOrString } from '@trireme/schema/types/meta/v1';
import { validateClaimSpec } from '../../core/persistent-volume-claim/validate-spec.ts';
import { claimSpecWarnings } from '../../core/persistent-volume-claim/warnings.ts';
import { defineKind } from '../../define-kind.ts';
import { type Findings, mustBeOneOfIfSet, mustFitIfSet, mustNotBeNegative } from '../../field-rules.ts';
import {
  isNone,
  mustBeAtMostAll,
  mustBePositiveOrPercent,
  validateSelectorAndTemplate,
} from '../../pod-template/validate-template.ts';
import { templateWarnings } from '../../pod-template/warnings/pod-spec-warnings.ts';
import { validateCollisionCount, validateCounts } from '../replica-counts.ts';
import { replicasScale } from '../scale-binding.ts';
import { statefulSetColumns } from './columns.ts';
import { defaultStatefulSet } from './defaults.ts';

function* validateMaxUnavailable(most: IntOrString, path: FieldPath): Findings {
  yield* mustBePositiveOrPercent(path, most);
  if (isNone(most)) yield fieldErrors.invalid(path, most, 'cannot be 0');
  yield* mustBeAtMostAll(path, most);
}

function* validatePolicies({ spec }: StatefulSet): Findings {
  const path = fieldPath('spec');
  const policy: string = spec.podManagementPolicy ?? '';
  if (policy === '') yield fieldErrors.required(path.child('podManagementPolicy'));
  else if (policy !== 'OrderedReady' && policy !== 'Parallel') {
    const message = "must be 'OrderedReady' or 'Parallel'";
    yield fieldErrors.invalid(path.child('podManagementPolicy'), policy, message);
  }
  const type: string = spec.updateStrategy?.type ?? '';
  const strategyPath = path.child('updateStrategy');
  const rolling = spec.updateStrategy?.rollingUpdate;
  if (type === '') yield fieldErrors.required(strategyPath);
  else if (type === 'OnDelete' && rolling) {
    const message = "only allowed for updateStrategy 'RollingUpdate'";
    yield fieldErrors.invalid(strategyPath.child('rollingUpdate'), rolling, message);
  } else if (type === 'RollingUpdate') {
    yield* mustNotBeNegative(strategyPath.child('rollingUpdate', 'partition'), rolling?.partition);
    const most = rolling?.maxUnavailable;
    if (most !== undefined) yield* validateMaxUnavailable(most, strategyPath.child('rollingUpdate', 'maxUnavailable'));
  } else if (type !== 'OnDelete') {
    yield fieldErrors.invalid(strategyPath, spec.updateStrategy, "must be 'RollingUpdate' or 'OnDelete'");
  }
  for (const name of ['whenDeleted', 'whenScaled'] as const) {
    const field = path.child('persistentVolumeClaimRetentionPolicy', name);
    yield* mustBeOneOfIfSet(field, spec.persistentVolumeClaimRetentionPolicy?.[name], ['Retain', 'Delete']);
  }
}

/** The template as the controller creates pods from it: with volumes for the claims, a hostname and a subdomain. */
function podTemplateOf({ template, volumeClaimTemplates = [] }: StatefulSetSpec): PodTemplateSpec {
  if (!template.spec) return template;
  const { hostname: _name, subdomain: _domain, volumes = [], ...rest } = template.spec;
  const claims = new Set(volumeClaimTemplates.map(({ metadata }) => metadata?.name ?? ''));
  const claimed = [...claims].map((name) => ({ name, persistentVolumeClaim: { claimName: name } }));
  return { ...template, spec: { ...rest, volumes: [...claimed, ...volumes.filter(({ name }) => !claims.has(name))] } };
}

function* validate(set: StatefulSet): Findings {
  const path = fieldPath('spec');
  const { spec } = set;
  yield* validatePolicies(set);
  yield* mustNotBeNegative(path.child('replicas'), spec.replicas);
  yield* mustNotBeNegative(path.child('minReadySeconds'), spec.minReadySeconds);
  yield* mustNotBeNegative(path.child('ordinals', 'start'), spec.ordinals?.start);
  const template = podTemplateOf(spec);
  const { selector } = spec;
  yield* validateSelectorAndTemplate(
    { selector, template },
    'StatefulSet',
    'empty selector is invalid for statefulset',
    path,
  );
}

/** Rules for fields that cannot change. They do not run on updates, so that older objects stay valid. */
function* validateCreate({ spec }: StatefulSet): Findings {
  yield* mustFitIfSet(dnsLabelErrors, fieldPath('spec', 'serviceName'), spec.serviceName);
  const path = fieldPath('spec', 'volumeClaimTemplates');
  for (const [i, claim] of (spec.volumeClaimTemplates ?? []).entries()) {
    yield* validateClaimSpec(claim.spec ?? {}, path.index(i).child('spec'));
  }
}

function* validateUpdate({ spec }: StatefulSet, { spec: old }: StatefulSet): Findings {
  for (const name of ['selector', 'volumeClaimTemplates', 'serviceName', 'podManagementPolicy'] as const) {
    if (equalAsType(builtinTypes, 'api.apps.v1.StatefulSetSpec', { [name]: spec[name] }, { [name]: old[name] }))
      continue;
    yield fieldErrors.invalid(`spec.${name}`, spec[name] ?? null, fieldImmutableMessage);
  }
}

function* warnings(set: StatefulSet, old: StatefulSet | undefined): Iterable<string> {
  yield* templateWarnings(set, old);
  const claims = set.spec.volumeClaimTemplates ?? [];
  if (old || claims.length === 0) return;
  const path = fieldPath('spec', 'volumeClaimTemplates');
  for (const [i, { spec }] of claims.entries()) yield* claimSpecWarnings(spec, path.index(i));
}

export const statefulSetKind = defineKind({
  ref: statefulsets,
  shortNames: ['sts'],
  categories: ['all'],
  hasStatus: true,
  hasGeneration: true,
  // The names of its pods start with this name and are also their hostnames.
  nameRule: 'dns-label',
  defaults: defaultStatefulSet,
  prepareForCreate: (set) => ({ ...set, status: { replicas: 0, availableReplicas: 0 } }),
  validateCreate,
  validate,
  validateUpdate,
  warnings,
  validateStatusUpdate: ({ status = { replicas: 0 } }, old) => [
    ...validateCounts(
      status,
      ['readyReplicas', 'currentReplicas', 'updatedReplicas', 'availableReplicas'],
      'status.readyReplicas',
    ),
    ...validateCollisionCount(status, old.status ?? {}),
  ],
  columns: statefulSetColumns,
  scale: replicasScale<StatefulSet>(),
});
