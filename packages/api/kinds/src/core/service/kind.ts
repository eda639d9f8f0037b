import { fieldPath } from '@trireme/api-machinery';
import { services } from '@trireme/schema/resources';
import type { Service } from '@trireme/schema/types/core/v1';
import { defineKind } from '../../define-kind.ts';
import { cidrWarnings, ipWarnings } from '../../ip-rules.ts';
import { headless, isHeadless, validateAddressesKept } from './addresses.ts';
import { serviceColumns } from './columns.ts';
import { defaultService } from './defaults.ts';
import { prepareServiceForCreate, prepareServiceForUpdate } from './prepare.ts';
import { topologyHints, validateBalancerKept, validateBalancerStatus, validateService } from './validate.ts';

export const serviceKind = defineKind({
  ref: services,
  shortNames: ['svc'],
  categories: ['all'],
  hasStatus: true,
  createOnUpdate: true,
  nameRule: 'dns-label',
  defaults: defaultService,
  prepareForCreate: prepareServiceForCreate,
  prepareForUpdate: prepareServiceForUpdate,
  validate: validateService,

  validateUpdate: (service, old) => [
    ...validateAddressesKept(service.spec, old.spec, fieldPath('spec')),
    ...validateBalancerKept(service.spec, old.spec, fieldPath('spec')),
  ],
  validateStatusUpdate: validateBalancerStatus,
  warnings: serviceWarnings,
  selectableFields: { 'spec.clusterIP': ({ spec }) => spec.clusterIP, 'spec.type': ({ spec }) => spec.type },
  columns: serviceColumns,
  returnsDeleted: true,
});

/** Warnings for settings that have no effect. The texts are upstream's. */
function* serviceWarnings({ spec, metadata }: Service): Iterable<string> {
  if (metadata.annotations?.[topologyHints] !== undefined) {
    yield 'annotation service.kubernetes.io/topology-aware-hints is deprecated, please use service.kubernetes.io/topology-mode instead';
  }
  const path = fieldPath('spec');
  for (const [i, ip] of (spec.clusterIPs ?? []).entries()) {
    if (ip !== headless) yield* ipWarnings(path.child('clusterIPs').index(i), ip);
  }
  const hasExternalIps = (spec.externalIPs?.length ?? 0) > 0;
  if (spec.type === 'ClusterIP' && isHeadless(spec)) {
    if (spec.loadBalancerIP) yield 'spec.loadBalancerIP is ignored for headless services';
    if (hasExternalIps) yield 'spec.externalIPs is ignored for headless services';
    if (spec.sessionAffinity && spec.sessionAffinity !== 'None')
      yield 'spec.SessionAffinity is ignored for headless services';
  }
  for (const [i, ip] of (spec.externalIPs ?? []).entries()) yield* ipWarnings(path.child('externalIPs').index(i), ip);
  if (hasExternalIps && spec.type !== 'ExternalName' && !(spec.type === 'ClusterIP' && isHeadless(spec))) {
    yield 'spec.externalIPs is deprecated and may no longer be implemented in some clusters';
  }
  if (spec.loadBalancerIP) yield* ipWarnings(path.child('loadBalancerIP'), spec.loadBalancerIP);
  for (const [i, range] of (spec.loadBalancerSourceRanges ?? []).entries()) {
    yield* cidrWarnings(path.child('loadBalancerSourceRanges').index(i), range);
  }
  if (spec.type === 'ExternalName' && hasExternalIps) {
    yield 'spec.externalIPs is ignored when spec.type is "ExternalName"';
  }
  if (spec.type !== 'ExternalName' && spec.externalName) {
    yield 'spec.externalName is ignored when spec.type is not "ExternalName"';
  }
  if (spec.trafficDistribution === 'PreferClose') {
    yield 'spec.trafficDistribution: "PreferClose" is deprecated; use "PreferSameZone"';
  }
}
