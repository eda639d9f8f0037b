import { compareQuantities, parseTime } from '@trireme/api-machinery';
import { claimNamesOf } from '@trireme/rules/pods';
import {
  bindingAnnotations,
  findVolume,
  isDefaultStorageClass,
  isReservedFor,
  replicatedDriver,
  storageClassName,
  storageOf,
  volumeMismatch,
} from '@trireme/rules/volumes';
import { persistentvolumes, pods, storageclasses } from '@trireme/schema/resources';
import type { PersistentVolume, PersistentVolumeClaim, Pod } from '@trireme/schema/types/core/v1';
import { eventsOf, lastWarning } from '../events.ts';
import { type Finding, failing, named, notFound, ok, waiting } from '../finding.ts';
import type { Inquiry } from '../inquiry.ts';
import { followPods } from '../pod/pod-status.ts';
import { get, list, type Reading } from '../reads.ts';
import { listedNames, present } from '../wording.ts';
import { dataReportOfClaim, released } from './volume.ts';

export function* explainClaim(claim: PersistentVolumeClaim, inquiry: Inquiry): Reading<Finding> {
  const { volumeName } = claim.spec;
  if (claim.status?.phase === 'Bound') return yield* bound(claim, inquiry);
  if (volumeName) return yield* namedVolume(claim, volumeName);
  const className = storageClassName(claim);
  if (!className) return (yield* noMatchingVolume(claim)) ?? (yield* unbound(claim));
  const classes = yield* list(storageclasses);
  if (!classes) return yield* unbound(claim);
  const storageClass = classes.find(({ metadata }) => metadata.name === className);
  if (!storageClass) {
    // Volumes that were made by hand need no StorageClass object.
    const isByHand = (yield* list(persistentvolumes))?.some((volume) => storageClassName(volume) === className);
    if (isByHand) return (yield* noMatchingVolume(claim)) ?? (yield* unbound(claim));
    const cause = notFound(named(storageclasses, className), {
      details: [`existing classes: ${listedNames(classes)}`],
      next: 'Create this StorageClass, or create the claim again with another storageClassName.',
    });
    return failing(claim, 'Unbound', 'has no volume', { causes: [cause] });
  }
  const { provisioner, volumeBindingMode } = storageClass;
  const isStatic = provisioner === 'kubernetes.io/no-provisioner';
  const unmatched = isStatic && (yield* noMatchingVolume(claim));
  if (unmatched) return unmatched;
  if (volumeBindingMode === 'WaitForFirstConsumer' && !claim.metadata.annotations?.[bindingAnnotations.selectedNode]) {
    return yield* awaitedConsumer(claim, inquiry);
  }
  if (isStatic) return yield* unbound(claim);
  const finding = yield* provisioning(claim, provisioner, inquiry);
  return finding.state === 'failing' ? { ...finding, causes: yield* volumeOfOtherClass(claim) } : finding;
}

/** A finding if only its class keeps a free volume from the claim. A claim that names no class gets the default class. */
function* volumeOfOtherClass(claim: PersistentVolumeClaim): Reading<readonly Finding[]> {
  const className = storageClassName(claim);
  const meant = (yield* list(persistentvolumes))?.find((volume) => {
    const own = storageClassName(volume) ?? '';
    // Without a selector, nothing suggests that the claim is meant for a volume of another named class.
    if (own === className || (own !== '' && !claim.spec.selector)) return false;
    return findVolume({ ...claim, spec: { ...claim.spec, storageClassName: own } }, [volume]);
  });
  if (!meant) return [];
  const own = storageClassName(meant) ?? '';
  return [
    failing(meant, 'ClassDiffers', `would match, but has ${own ? `the class "${own}"` : 'no class'}`, {
      details: [`the claim has the class "${className}"; a claim without storageClassName gets the default class`],
      next: `To use this volume, create the claim again with storageClassName: "${own}".`,
    }),
  ];
}

function* bound(claim: PersistentVolumeClaim, { isSubject }: Inquiry): Reading<Finding> {
  const message = `is bound to the volume ${claim.spec.volumeName}`;
  const data = isSubject ? yield* dataReportOfClaim(claim) : undefined;
  if (data && data.state !== 'ok') return waiting(claim, 'Bound', message, { causes: [data] });
  const [wanted, has] = [claim.spec.resources?.requests, claim.status?.capacity];
  if (!isSubject || compareQuantities(storageOf(has), storageOf(wanted)) >= 0)
    return ok(claim, 'Bound', message, data && { details: data.details });
  const [event] = yield* eventsOf(claim);
  const conditions = claim.status?.conditions ?? [];
  return (event?.reason?.includes('Failed') ? failing : waiting)(
    claim,
    'Resizing',
    `${message}, which has ${has?.storage} of the ${wanted?.storage} that it asks for`,
    {
      details: present(...conditions.map((each) => present(each.type, each.message).join(': ')), event?.message),
      next: conditions.some(({ type }) => type === 'FileSystemResizePending')
        ? 'The file system grows when a pod mounts the volume. Start or restart a pod that uses it.'
        : 'Check that the storage driver can expand volumes, and that its resizer runs.',
    },
  );
}

/** The pods that name the claim. */
export function* usersOf({ metadata }: PersistentVolumeClaim): Reading<readonly Pod[] | undefined> {
  return (yield* list(pods, { namespace: metadata.namespace }))?.filter((pod) =>
    claimNamesOf(pod).includes(metadata.name),
  );
}

/** Falls back to the latest event of the binder, if classes and volumes show no cause or the user may not read them. */
function* unbound(claim: PersistentVolumeClaim): Reading<Finding> {
  const [event] = yield* eventsOf(claim);
  const reason = event?.reason?.startsWith('WaitFor') ? 'WaitForFirstConsumer' : 'Unbound';
  return (event?.type === 'Warning' ? failing : waiting)(claim, reason, 'has no volume', {
    details: present(event?.message),
  });
}

function* awaitedConsumer(claim: PersistentVolumeClaim, inquiry: Inquiry): Reading<Finding> {
  const users = inquiry.isSubject ? yield* usersOf(claim) : undefined;
  return waiting(claim, 'WaitForFirstConsumer', 'gets its volume when a pod that uses it has a node', {
    causes: yield* followPods(users ?? [], inquiry),
    next: users?.length === 0 ? 'Create a pod that uses the claim.' : undefined,
  });
}

/** A running provisioner creates a volume or reports an error within this time. */
const patienceMs = 60_000;

function* provisioning(claim: PersistentVolumeClaim, provisioner: string, { nowMs }: Inquiry): Reading<Finding> {
  const failure = yield* lastWarning(claim, 'ProvisioningFailed');
  if (failure) {
    return failing(claim, 'ProvisioningFailed', `gets no volume from the provisioner ${provisioner}`, {
      details: present(failure.message),
      next:
        provisioner === replicatedDriver
          ? "Remove this cause; the provisioner keeps trying. Two nodes need DRBD and room: run 'trireme check host' on them."
          : 'Create the claim again with settings that this provisioner supports, or with another class.',
    });
  }
  const isLate = nowMs - (parseTime(claim.metadata.creationTimestamp) ?? 0) > patienceMs;
  return (isLate ? failing : waiting)(claim, 'Provisioning', `waits for the provisioner ${provisioner}`, {
    next: 'If this lasts, check that the storage driver is installed and runs.',
  });
}

function* namedVolume(claim: PersistentVolumeClaim, name: string): Reading<Finding> {
  const volume = yield* get(persistentvolumes, name);
  if (volume === 'absent')
    return failing(claim, 'Unbound', 'has no volume', { causes: [notFound(named(persistentvolumes, name))] });
  if (volume?.status?.phase === 'Released')
    return failing(claim, 'Unbound', 'has no volume', { causes: [released(volume, failing)] });
  const objection = volume && objectionTo(volume, claim);
  if (!objection) return yield* unbound(claim);
  return failing(claim, 'NoMatchingVolume', `cannot use the volume ${name}: ${objection}`, {
    next: 'Change the volume, or create the claim again for another one.',
  });
}

function* noMatchingVolume(claim: PersistentVolumeClaim): Reading<Finding | undefined> {
  const volumes = yield* list(persistentvolumes);
  if (!volumes || findVolume(claim, volumes)) return undefined;
  const blocked = volumes.find((volume) => volume.status?.phase === 'Released' && !volumeMismatch(volume, claim));
  if (blocked) return failing(claim, 'Unbound', 'has no volume', { causes: [released(blocked, failing)] });
  const classes = storageClassName(claim) === undefined ? yield* list(storageclasses) : undefined;
  const hasNoDefault = classes && !classes.some(isDefaultStorageClass);
  const free = volumes.filter(({ status }) => status?.phase !== 'Bound').slice(0, 5);
  return failing(claim, 'NoMatchingVolume', 'matches no volume, and has no class that creates volumes', {
    details: present(
      hasNoDefault && `it names no class, and none is the default; existing classes: ${listedNames(classes)}`,
      ...free.map(
        (volume) => `${volume.metadata.name}: ${objectionTo(volume, claim) ?? 'not selected, or not available'}`,
      ),
    ),
    next: 'Create a PersistentVolume that matches, or create the claim again with a class that has a provisioner.',
  });
}

function objectionTo(volume: PersistentVolume, claim: PersistentVolumeClaim): string | undefined {
  const { claimRef } = volume.spec;
  if (!claimRef || isReservedFor(volume, claim)) return volumeMismatch(volume, claim);
  return `its claimRef names another or an earlier claim, ${claimRef.namespace}/${claimRef.name}`;
}
