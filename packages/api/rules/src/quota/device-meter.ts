import { controllerOf, maxResources, quantityOf, type Resources, subtractResources } from '@trireme/api-machinery';
import { resourceclaims } from '@trireme/schema/resources';
import type { DeviceSubRequest, ExactDeviceRequest, ResourceClaim } from '@trireme/schema/types/resource/v1';
import {
  extendedClaimOf,
  implicitResourcePrefix,
  isExtendedClaim,
  resourcesOfClasses,
} from '../devices/extended-resources.ts';
import { podRequests } from '../pods/pod-resources.ts';
import { countName, type Meter, one, type RelatedObjects, sumOf } from './meter.ts';
import { isVendorName, podMeter } from './pod-meter.ts';

const perClass = '.deviceclass.resource.k8s.io/devices';
/** The most devices that one claim can get. A request for all devices counts as this many. */
const maxDevices = 32;

/** Measures claims of devices, by device class: `gpu.deviceclass.resource.k8s.io/devices`. */
export const deviceMeter: Meter<ResourceClaim> = {
  measures: (name) =>
    name === countName(resourceclaims) ||
    name.endsWith(perClass) ||
    (name.startsWith('requests.') && isVendorName(name)),
  usageOf(claim, nowMs, related) {
    const requests = claim.spec.devices?.requests ?? [];
    // Only one of the alternatives is allocated, so the largest of each class counts.
    const devices = requests.map(({ exactly, firstAvailable = [] }) =>
      exactly ? devicesOf(exactly) : firstAvailable.map(devicesOf).reduce(maxResources, new Map()),
    );
    return sumOf([
      new Map([[countName(resourceclaims), one]]),
      ...devices,
      ...(related ? [asExtendedResources(claim, sumOf(devices), nowMs, related)] : []),
    ]);
  },
};

function devicesOf({ deviceClassName, allocationMode, count = 1 }: ExactDeviceRequest | DeviceSubRequest): Resources {
  return new Map([[deviceClassName + perClass, quantityOf(allocationMode === 'All' ? maxDevices : count)]]);
}

/** A quota for the extended resource of a class also limits the claims of that class. A pod and its own claim count once. */
function asExtendedResources(
  claim: ResourceClaim,
  devices: Resources,
  nowMs: number,
  related: RelatedObjects,
): Resources {
  const classes = related.deviceClasses();
  const usage = [...devices].flatMap(([name, amount]) => {
    const className = name.slice(0, -perClass.length);
    const explicit = classes.find(({ metadata }) => metadata.name === className)?.spec.extendedResourceName;
    return [implicitResourcePrefix + className, ...(explicit ? [explicit] : [])].map(
      (resource) => new Map([[`requests.${resource}`, amount]]),
    );
  });
  const owner = isExtendedClaim(claim) ? controllerOf(claim) : undefined;
  const pod = owner && related.pod(owner.name);
  if (!pod || pod.metadata.uid !== owner?.uid) return sumOf(usage);
  // Users can write the annotation too, so only the claim that the scheduler would make is the pod's own.
  const requests = new Map([...podRequests(pod)].map(([name, { nanos }]) => [name, Number(nanos)]));
  const wanted = [...resourcesOfClasses(requests, () => classes)].filter(([, name]) => devices.has(name + perClass));
  const { resourceClaimName } = pod.status?.extendedResourceClaimStatus ?? extendedClaimOf(pod, new Map(wanted)).status;
  if (resourceClaimName !== claim.metadata.name) return sumOf(usage);
  return new Map(
    [...subtractResources(sumOf(usage), podMeter.usageOf(pod, nowMs))].filter(([, { nanos }]) => nanos > 0n),
  );
}
