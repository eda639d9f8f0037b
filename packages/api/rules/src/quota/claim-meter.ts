import { compareQuantities, type Quantity, roundQuantity, tryParseQuantity } from '@trireme/api-machinery';
import { persistentvolumeclaims } from '@trireme/schema/resources';
import type { PersistentVolumeClaim } from '@trireme/schema/types/core/v1';
import { countName, type Meter, one, selectsNames } from './meter.ts';

const perClaim = ['persistentvolumeclaims', 'requests.storage'] as const;
const classInfix = '.storageclass.storage.k8s.io/';

/** Measures claims of volumes, all together and for each storage class: `gold.storageclass.storage.k8s.io/requests.storage`. */
export const claimMeter: Meter<PersistentVolumeClaim> = {
  measures: (name) =>
    name === countName(persistentvolumeclaims) ||
    perClaim.some((resource) => name === resource || name.endsWith(classInfix + resource)),
  usageOf(claim) {
    const storage = storageOf(claim);
    const usage: [string, Quantity][] = [
      ['persistentvolumeclaims', one],
      ...(storage ? [['requests.storage', storage] as [string, Quantity]] : []),
    ];
    const storageClass =
      claim.metadata.annotations?.['volume.beta.kubernetes.io/storage-class'] ?? claim.spec?.storageClassName;
    const ofClass = storageClass
      ? usage.map(([name, amount]) => [storageClass + classInfix + name, amount] as const)
      : [];
    return new Map([[countName(persistentvolumeclaims), one], ...usage, ...ofClass]);
  },
  isInScope: (claim, selector) =>
    selector.scopeName === 'VolumeAttributesClass' && selectsNames(selector, attributesClassesOf(claim)),
};

/** The requested size in whole bytes. After a failed expansion, a larger size may be allocated already, which then counts. */
function storageOf({ spec, status }: PersistentVolumeClaim): Quantity | undefined {
  const requested = tryParseQuantity(spec?.resources?.requests?.storage ?? '');
  const allocated = tryParseQuantity(status?.allocatedResources?.storage ?? '');
  if (!requested) return undefined;
  return roundQuantity(allocated && compareQuantities(allocated, requested) > 0 ? allocated : requested, 0);
}

function attributesClassesOf({ spec, status }: PersistentVolumeClaim): readonly string[] {
  const names = [
    spec?.volumeAttributesClassName,
    status?.currentVolumeAttributesClassName,
    status?.modifyVolumeStatus?.targetVolumeAttributesClassName,
  ];
  return [...new Set(names.filter((name) => !!name))] as string[];
}
