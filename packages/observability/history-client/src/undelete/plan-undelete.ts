import { revisionOf } from '@trireme/helm-releases';
import type { ApiObject } from '@trireme/schema';
import type { Job } from '@trireme/schema/types/batch/v1';
import type { PersistentVolumeClaim, Pod, Service, ServiceAccount } from '@trireme/schema/types/core/v1';
import type { OwnerReference } from '@trireme/schema/types/meta/v1';
import { type CopyFacts, formerDataText } from './lost-data.ts';
import { kindOf, labelOf, type PastObject, type Remark, type UndeletePlan, type UndeleteStep } from './plan.ts';
import { revive, type VolumeOf } from './revive.ts';

export interface UndeleteFacts {
  readonly deleted: UndeletePlan['deleted'];
  /** The object that the user named, or the label of a set of objects. */
  readonly target: PastObject | string;
  /** The objects that were deleted with it. Of several with one name, the last returns. */
  readonly content: readonly PastObject[];
  /** The uids of Helm's records that still exist, but say that the release is uninstalled. */
  readonly replaced?: readonly string[] | undefined;
  /** By `keyOf`: the uids of today's objects with the names of these objects or their owners. Null: the user may not know. */
  readonly present: ReadonlyMap<string, string | null>;
  readonly volumeOf: VolumeOf;
  /** Absent if no claim had a volume of the built-in provisioner. */
  readonly copies?: CopyFacts | undefined;
  /** The objects that could not be read. */
  readonly unread: readonly Remark[];
}

export function keyOf(type: Pick<ApiObject, 'apiVersion' | 'kind'>, namespace = '', name = ''): string {
  return `${kindOf(type)}/${namespace}/${name}`;
}

export function objectsOf({ target, content }: Pick<UndeleteFacts, 'target' | 'content'>): readonly PastObject[] {
  return typeof target === 'string' ? content : [target, ...content];
}

/** Pods need these first. */
const firstKinds = [
  'CustomResourceDefinition.apiextensions.k8s.io',
  'Namespace',
  'PriorityClass.scheduling.k8s.io',
  'StorageClass.storage.k8s.io',
  'LimitRange',
  'NetworkPolicy.networking.k8s.io',
  'ServiceAccount',
  'Secret',
  'ConfigMap',
  'PersistentVolume',
  'PersistentVolumeClaim',
  'ClusterRole.rbac.authorization.k8s.io',
  'ClusterRoleBinding.rbac.authorization.k8s.io',
  'Role.rbac.authorization.k8s.io',
  'RoleBinding.rbac.authorization.k8s.io',
  'Service',
];
/** A quota refuses everything until its usage is counted, and a webhook until its pods run. */
const lastKinds = /^(ResourceQuota|\w+\.admissionregistration\.k8s\.io)$/;
/** An owner would make them again, but with other content. */
const dataKinds = ['Secret', 'ConfigMap', 'PersistentVolumeClaim'];

/** Decides which objects return, in which order and form, and what cannot return. */
export function planUndelete(facts: UndeleteFacts): UndeletePlan {
  const nameOf = ({ object }: PastObject): string => keyOf(object, object.metadata.namespace, object.metadata.name);
  const all = [...new Map(objectsOf(facts).map((past) => [nameOf(past), past])).values()];
  const formerUids = new Set(objectsOf(facts).map(({ object }) => object.metadata.uid));
  const services = new Set(
    all
      .filter(({ object }) => hasSelector(object))
      .map(({ object }) => `${object.metadata.namespace}/${object.metadata.name}`),
  );
  const [steps, leftOut, lost]: [UndeleteStep[], Remark[], Remark[]] = [[], [], [...facts.unread]];
  const reasons = all.map((past) => reasonToLeaveOut(facts, past, formerUids, services));
  const returning = new Set(all.filter((_past, at) => !reasons[at]).map(({ object }) => object.metadata.uid));
  for (const [at, { ref, object: former }] of all.entries()) {
    const { namespace, name, uid = '', managedFields, ownerReferences = [] } = former.metadata;
    const label = labelOf(ref.kind, namespace, name);
    const reason = reasons[at];
    if (reason) {
      leftOut.push({ label, reason });
      continue;
    }
    const { object, volume, status, notes = [], lost: loss } = revive(former, facts.volumeOf, facts.copies);
    if (loss) lost.push({ label, reason: loss });
    const uidOf = (owner: OwnerReference) =>
      returning.has(owner.uid) ? owner.uid : presentOwner(facts, former, owner);
    const owners = ownerReferences.flatMap((owner) => (uidOf(owner) ? [{ ...owner, uid: uidOf(owner) ?? '' }] : []));
    // The garbage collector would delete an object whose owner is gone.
    const orphaned = ownerReferences
      .filter((owner) => !uidOf(owner))
      .map((owner) => `is no longer owned by ${titleOf(owner)}`);
    const isReplacement = facts.replaced?.includes(uid);
    const remarks = [...notes, ...orphaned, ...(isReplacement ? ['replaces the record that the uninstall left'] : [])];
    steps.push({
      ref,
      label,
      object,
      formerUid: uid,
      owners,
      managedFields,
      volume,
      status,
      isReplacement,
      notes: remarks,
    });
  }
  const { target } = facts;
  const label =
    typeof target === 'string'
      ? target
      : labelOf(target.ref.kind, target.object.metadata.namespace, target.object.metadata.name);
  steps.sort((a, b) => rankOf(a) - rankOf(b));
  return {
    label,
    deleted: facts.deleted,
    steps,
    leftOut,
    lost,
    toRestore: all.flatMap((past) => replacedClaim(facts, past)),
  };
}

/** A StatefulSet or a GitOps tool creates a deleted claim again at once, with an empty volume. */
function replacedClaim({ present, volumeOf, copies }: UndeleteFacts, { ref, object }: PastObject): readonly Remark[] {
  if (kindOf(object) !== 'PersistentVolumeClaim') return [];
  const claim = object as PersistentVolumeClaim;
  const { namespace, name } = claim.metadata;
  const [uid, volumeName] = [present.get(keyOf(claim, namespace, name)), claim.spec?.volumeName];
  if (!uid || !volumeName) return [];
  const volume = volumeOf(volumeName);
  const spec = volume === 'unknown' ? undefined : volume?.spec;
  if (spec?.claimRef?.uid === uid) return [];
  const reason =
    spec?.persistentVolumeReclaimPolicy === 'Retain'
      ? `Its former volume ${volumeName} is retained. To use that, stop the workload, delete the new claim, remove the claimRef of the volume, and create a claim with its volumeName`
      : formerDataText(claim, copies);
  return [{ label: labelOf(ref.kind, namespace, name), reason }];
}

function reasonToLeaveOut(
  facts: UndeleteFacts,
  { object }: PastObject,
  formerUids: ReadonlySet<string | undefined>,
  services: ReadonlySet<string | undefined>,
): string | undefined {
  const { namespace, name, deletionTimestamp, ownerReferences, annotations } = object.metadata;
  const kind = kindOf(object);
  if (facts.replaced?.includes(object.metadata.uid ?? '')) return undefined;
  if (facts.present.get(keyOf(object, namespace, name))) return 'exists';
  if (annotations?.['kubernetes.io/config.mirror']) return 'made again by its node';
  const controller = ownerReferences?.find((owner) => owner.controller);
  const isData = dataKinds.includes(kind) && controller?.kind !== 'Pod';
  if (controller && !isData && (formerUids.has(controller.uid) || presentOwner(facts, object, controller)))
    return `left to its ${controller.kind}`;
  if (typeof facts.target !== 'string' && object === facts.target.object) return undefined;
  if (deletionTimestamp) return 'was being deleted already';
  if (hasFinished(object)) return 'had finished, and would run again';
  const isDerived =
    (kind === 'Endpoints' && services.has(`${namespace}/${name}`)) ||
    (kind === 'ConfigMap' && name === 'kube-root-ca.crt');
  return isDerived || isPlainDefaultAccount(object) ? 'made again by the cluster' : undefined;
}

/** The uid of today's object with the owner's name. An owner that the user may not read does not count. */
function presentOwner({ present }: UndeleteFacts, { metadata }: ApiObject, owner: OwnerReference): string | undefined {
  return (
    present.get(keyOf(owner, metadata.namespace, owner.name)) ?? present.get(keyOf(owner, '', owner.name)) ?? undefined
  );
}

function hasSelector(object: ApiObject): boolean {
  return kindOf(object) === 'Service' && (object as Service).spec?.selector !== undefined;
}

function hasFinished(object: ApiObject): boolean {
  if (kindOf(object) === 'Pod') return ['Succeeded', 'Failed'].includes((object as Pod).status?.phase ?? '');
  const conditions = kindOf(object) === 'Job.batch' ? ((object as Job).status?.conditions ?? []) : [];
  return conditions.some(({ type, status }) => status === 'True' && (type === 'Complete' || type === 'Failed'));
}

export function isDefaultAccount(object: ApiObject): boolean {
  return kindOf(object) === 'ServiceAccount' && object.metadata.name === 'default';
}

function isPlainDefaultAccount(object: ApiObject): boolean {
  const { metadata, imagePullSecrets, secrets, automountServiceAccountToken } = object as ServiceAccount;
  const settings = [metadata.labels, metadata.annotations, imagePullSecrets, secrets, automountServiceAccountToken];
  return isDefaultAccount(object) && settings.every((setting) => setting === undefined);
}

function titleOf({ kind, name }: OwnerReference): string {
  return labelOf(kind, undefined, name);
}

export const comesLast = (object: ApiObject): boolean => lastKinds.test(kindOf(object));

function rankOf({ object }: UndeleteStep): number {
  const kind = kindOf(object);
  // A release counts as deployed only when its objects exist.
  if (revisionOf(object)) return firstKinds.length + 1;
  if (firstKinds.includes(kind)) return firstKinds.indexOf(kind);
  return firstKinds.length + (comesLast(object) ? 2 : 0);
}
