import { joinObjectKey } from '@trireme/api-machinery';
import { claimNamesOf } from '@trireme/rules/pods';
import { storageClassName } from '@trireme/rules/volumes';
import {
  csidrivers,
  csinodes,
  persistentvolumeclaims,
  persistentvolumes,
  storageclasses,
} from '@trireme/schema/resources';
import type { Pod } from '@trireme/schema/types/core/v1';
import { anyHint, objectHint } from '../../framework/cluster-change.ts';
import { definePlugin } from '../../framework/plugin.ts';
import type { ObjectReader } from '../../framework/reserved-objects.ts';
import { usesClaim } from '../../framework/uses-claim.ts';

/** Drivers by the names of their volumes. */
type DriverOfVolume = ReadonlyMap<string, string>;

interface State {
  readonly wanted: DriverOfVolume;
  readonly objects: ObjectReader;
}

/** Refuses nodes where a CSI driver can attach no further volume, and those that lack a driver which asks for that. */
export const nodeVolumeLimits = definePlugin<State>({
  name: 'NodeVolumeLimits',
  reads: [csidrivers, csinodes, persistentvolumeclaims, persistentvolumes, storageclasses],
  retryOn: {
    node: (_, { old }) => !old,
    'pod-gone': (_, { pod: gone }) => claimNamesOf(gone).length > 0,
    object: anyHint(
      objectHint(csinodes, () => true),
      objectHint(csidrivers, (pod) => claimNamesOf(pod).length > 0),
      objectHint(persistentvolumeclaims, usesClaim),
    ),
  },
  preFilter: (pod, { objects }) => ({ state: { wanted: driversOf(pod, objects), objects } }),
  filterKey: (_, { wanted }) => (wanted.size === 0 ? '' : undefined),
  filter: (_, node, { wanted, objects }) => {
    if (wanted.size === 0) return undefined;
    const installed = objects.get(csinodes, node.name)?.spec.drivers ?? [];
    const missing = [...wanted.values()].find(
      (driver) =>
        objects.get(csidrivers, driver)?.spec.preventPodSchedulingIfMissing &&
        !installed.some(({ name }) => name === driver),
    );
    if (missing) return { reasons: [`${missing} CSI driver is not installed on the node`], unresolvable: true };
    const limits = installed.flatMap(({ name, allocatable }) =>
      allocatable?.count === undefined ? [] : [{ name, count: allocatable.count }],
    );
    if (limits.length === 0) return undefined;
    const attached = new Map(node.pods.flatMap((other) => [...driversOf(other, objects)]));
    // A volume that several pods use is attached once.
    const all = new Map([...attached, ...wanted]);
    const isExceeded = limits.some(({ name, count }) => {
      const after = countOf(all, name);
      return after > count && after > countOf(attached, name);
    });
    return isExceeded ? { reasons: ['node(s) exceed max volume count'], unresolvable: false } : undefined;
  },
});

function countOf(volumes: DriverOfVolume, driver: string): number {
  let count = 0;
  for (const each of volumes.values()) if (each === driver) count += 1;
  return count;
}

/** A volume that is not provisioned yet counts for the driver of its class. */
function driversOf(pod: Pod, objects: ObjectReader): DriverOfVolume {
  const drivers = new Map<string, string>();
  const { namespace } = pod.metadata;
  for (const name of claimNamesOf(pod)) {
    const claim = objects.get(persistentvolumeclaims, name, namespace);
    const volume = claim && objects.get(persistentvolumes, claim.spec.volumeName ?? '');
    const storageClass = claim && objects.get(storageclasses, storageClassName(claim) ?? '');
    const csi = volume?.spec.csi;
    if (csi) drivers.set(`${csi.driver}/${csi.volumeHandle}`, csi.driver);
    else if (!volume && storageClass) drivers.set(joinObjectKey(namespace, name), storageClass.provisioner);
  }
  return drivers;
}
