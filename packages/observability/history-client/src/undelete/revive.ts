import { getOwn, isJsonObject, type JsonObject } from '@trireme/base';
import { replicasOf, restoreFromAnnotation } from '@trireme/rules/volumes';
import type { ApiObject } from '@trireme/schema';
import type { Job } from '@trireme/schema/types/batch/v1';
import type { PersistentVolume, PersistentVolumeClaim, Pod, Secret, Service } from '@trireme/schema/types/core/v1';
import { omit } from '../without-noise.ts';
import { type CopyFacts, planLostData } from './lost-data.ts';
import { groupOf, kindOf, type UndeleteStep } from './plan.ts';

/** The present volume of a name: absent if it is gone, 'unknown' if the user may not read it. */
export type VolumeOf = (name: string) => PersistentVolume | 'unknown' | undefined;

interface Revival extends Partial<Pick<UndeleteStep, 'notes' | 'volume' | 'status'>> {
  /** Replace the fields of the former object. */
  readonly fields?: object;
  readonly droppedLabels?: readonly string[];
  readonly droppedAnnotations?: readonly string[];
  readonly addedAnnotations?: Readonly<Record<string, string>>;
  readonly lost?: string;
}

/** Turns a former object into one that the server accepts as new, and says what differs. */
export function revive(
  former: ApiObject,
  volumeOf: VolumeOf,
  copies?: CopyFacts,
): Revival & { readonly object: ApiObject } {
  const revival = getOwn(revivers, kindOf(former))?.(former as never, volumeOf, copies) ?? {};
  const { name, namespace, generateName, labels, annotations } = former.metadata;
  const metadata = {
    name,
    namespace,
    generateName,
    labels: labels && omit(labels, revival.droppedLabels ?? []),
    annotations: (annotations ?? revival.addedAnnotations) && {
      ...omit(annotations, revival.droppedAnnotations ?? []),
      ...revival.addedAnnotations,
    },
  };
  // A custom resource without the subresource keeps data in its status.
  const group = groupOf(former.apiVersion);
  const isCustom = group.includes('.') && !group.endsWith('.k8s.io');
  const object = { ...omit(former, isCustom ? [] : ['status']), ...revival.fields, metadata };
  return { ...revival, ...(isCustom && reviveStatus(former)), object: object as unknown as ApiObject };
}

/** Keeps the status, which may identify external resources, but drops its conditions, which are outdated. */
function reviveStatus(former: ApiObject): Revival {
  const { status: whole } = former as { readonly status?: unknown };
  if (!isJsonObject(whole) || Object.keys(whole).length === 0) return {};
  const notes = [
    `gets its former status${whole.conditions ? '; its controller must report the conditions again' : ''}`,
  ];
  return { status: omit(whole, ['conditions', 'observedGeneration']), notes };
}

const noRollouts = { lost: 'its earlier rollouts, so "rollout undo" has nothing to go back to' };

const revivers: Readonly<Record<string, (former: never, volumeOf: VolumeOf, copies?: CopyFacts) => Revival>> = {
  'Deployment.apps': () => ({ ...noRollouts, droppedAnnotations: ['deployment.kubernetes.io/revision'] }),
  'StatefulSet.apps': () => noRollouts,
  'DaemonSet.apps': () => noRollouts,
  'Job.batch': reviveJob,
  Pod: revivePod,
  Service: reviveService,
  Secret: reviveSecret,
  ServiceAccount: () => ({ notes: ['tokens that were issued for it stay invalid'] }),
  PersistentVolumeClaim: reviveClaim,
  PersistentVolume: reviveVolume,
};

/** The selector of a Job names its uid. */
function reviveJob({ spec }: Job): Revival {
  const notes = ['runs from the start'];
  if (!spec || spec.manualSelector) return { notes };
  const droppedLabels = ['controller-uid', 'batch.kubernetes.io/controller-uid'];
  const metadata = { ...spec.template.metadata, labels: omit(spec.template.metadata?.labels, droppedLabels) };
  return {
    notes,
    droppedLabels,
    fields: { spec: { ...omit(spec, ['selector']), template: { ...spec.template, metadata } } },
  };
}

function revivePod({ metadata, spec }: Pod): Revival {
  const isPinned = metadata.managedFields?.some(({ fieldsV1, subresource }) => {
    const owned = (fieldsV1 as JsonObject | undefined)?.['f:spec'];
    return !subresource && isJsonObject(owned) && 'f:nodeName' in owned;
  });
  return {
    fields: { spec: omit(spec, ['ephemeralContainers', ...(isPinned ? [] : ['nodeName'])]) },
    lost: 'the files of its containers, and its IP address',
  };
}

function reviveService({ spec = {} }: Service): Revival {
  const kept = [
    ...(spec.clusterIPs ?? []).filter((ip) => ip !== 'None').map((ip) => `cluster IP ${ip}`),
    ...(spec.ports ?? []).flatMap(({ nodePort }) => (nodePort ? [`node port ${nodePort}`] : [])),
  ];
  return {
    notes: [
      ...(kept.length > 0 ? [`gets ${kept.join(', ')} again, if free`] : []),
      ...(spec.type === 'LoadBalancer' ? ['its external address can change'] : []),
    ],
  };
}

/** A Service without the addresses that the server refused, and their names. `fields`: those of the refusal's causes. */
export function withoutTaken(
  service: Service,
  fields: readonly string[],
): { readonly object: Service; readonly taken: readonly string[] } {
  const { spec = {} } = service;
  const isTaken = (field: string): boolean => fields.some((each) => each.startsWith(`spec.${field}`));
  const takenPorts = (spec.ports ?? []).filter((port, at) => port.nodePort && isTaken(`ports[${at}].nodePort`));
  const dropsIp = isTaken('clusterIP') && spec.clusterIP !== undefined && spec.clusterIP !== 'None';
  const dropsCheck = isTaken('healthCheckNodePort') && spec.healthCheckNodePort !== undefined;
  const ports = spec.ports?.map((port) => (takenPorts.includes(port) ? omit(port, ['nodePort']) : port));
  const dropped = [...(dropsIp ? ['clusterIP', 'clusterIPs'] : []), ...(dropsCheck ? ['healthCheckNodePort'] : [])];
  return {
    object: { ...service, spec: { ...omit(spec, dropped), ports } } as Service,
    taken: [
      ...(dropsIp ? [`cluster IP ${spec.clusterIP}`] : []),
      ...(dropsCheck ? [`node port ${spec.healthCheckNodePort}`] : []),
      ...takenPorts.map(({ nodePort }) => `node port ${nodePort}`),
    ],
  };
}

function reviveSecret({ type }: Secret): Revival {
  if (type !== 'kubernetes.io/service-account-token') return {};
  return {
    fields: { data: undefined },
    droppedAnnotations: ['kubernetes.io/service-account.uid'],
    lost: 'its token; it gets a new one',
  };
}

const bindingAnnotations = [
  'pv.kubernetes.io/bind-completed',
  'pv.kubernetes.io/bound-by-controller',
  'volume.kubernetes.io/selected-node',
  'volume.kubernetes.io/storage-provisioner',
  'volume.beta.kubernetes.io/storage-provisioner',
];

function reviveClaim(former: PersistentVolumeClaim, volumeOf: VolumeOf, copies?: CopyFacts): Revival {
  const { metadata, spec } = former;
  const unbound = { droppedAnnotations: bindingAnnotations };
  const name = spec?.volumeName;
  if (!name) return unbound;
  const volume = volumeOf(name);
  if (volume === 'unknown')
    return {
      ...unbound,
      notes: [`asks for its volume ${name}, which you may not read; an administrator may have to free it`],
    };
  const claim = volume?.spec?.claimRef;
  const isOurs = claim?.namespace === metadata.namespace && claim?.name === metadata.name;
  const isDoomed =
    volume?.metadata.deletionTimestamp ||
    (volume && replicasOf(volume)?.copies.length === 0) ||
    (claim?.uid && volume?.spec?.persistentVolumeReclaimPolicy !== 'Retain');
  if (!volume || isDoomed || (claim && !isOurs)) {
    const fate = volume && claim && !isOurs ? 'belongs to another claim' : 'was deleted with it';
    const { restoreFrom, text } = planLostData(former, copies);
    const renewed = {
      droppedAnnotations: [...bindingAnnotations, restoreFromAnnotation],
      fields: { spec: omit(spec, ['volumeName']) },
    };
    if (restoreFrom) return { ...renewed, addedAnnotations: { [restoreFromAnnotation]: restoreFrom }, notes: [text] };
    return { ...renewed, lost: `its data: volume ${name} ${fate}. It asks for a new volume. ${text}` };
  }
  const released = claim?.uid ? { name, resourceVersion: volume.metadata.resourceVersion } : undefined;
  return { ...unbound, volume: released, notes: [`gets its volume ${name} again, with the data`] };
}

/** With the uid of a claim that is gone, the volume would be released, and perhaps erased. */
function reviveVolume(former: PersistentVolume): Revival {
  const { spec } = former;
  const claimRef = spec?.claimRef && omit(spec.claimRef, ['uid', 'resourceVersion']);
  const isKept = spec?.persistentVolumeReclaimPolicy === 'Retain';
  const fields = { spec: { ...spec, claimRef } };
  const nodes = replicasOf(former)?.copies.map(({ node }) => node);
  if (nodes?.length === 0) return { fields, lost: 'its data: its copies were deleted, so no pod starts on it' };
  return {
    fields,
    ...(nodes && { notes: [`no pod starts on it until its copies are confirmed by ${nodes.join(' and ')}`] }),
    ...(!isKept && { lost: 'its data, if the storage was erased with it' }),
  };
}
