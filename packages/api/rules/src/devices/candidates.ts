import type { DeviceClass, DeviceSelector } from '@trireme/schema/types/resource/v1';
import type { Alternative } from './alternatives.ts';
import { consumedCapacity } from './consumed-capacity.ts';
import { evaluateSelector } from './device-selector.ts';
import { blockingTaint } from './device-taints.ts';
import type { Inventory, Pool, PoolDevice } from './inventory.ts';
import { amountsOf, exceededCapacity, exceededCounter, type Usage } from './usage.ts';

/** The devices of a cluster, and what has them. */
export interface DeviceSupply {
  readonly inventory: Inventory;
  readonly usage: Usage;
  readonly classes: readonly DeviceClass[];
}

/** Why a request cannot have a device, in the order of the checks. */
export type Objection =
  | { readonly type: 'error'; readonly message: string }
  /** The request does not mean this device. */
  | { readonly type: 'class' | 'selector' | 'size' }
  | { readonly type: 'taint'; readonly key: string }
  | { readonly type: 'allocated' }
  /** Other allocations leave too little. */
  | { readonly type: 'capacity' | 'counter'; readonly name: string };

/** Whether all selectors accept the device, or the text of the first error. */
function isSelectedBy(selectors: readonly DeviceSelector[] = [], device: PoolDevice): boolean | string {
  for (const [i, { cel }] of selectors.entries()) {
    const answer = cel ? evaluateSelector(cel.expression, device.driver, device.spec) : false;
    if (answer !== true) return answer && `selector #${i} on device ${device.id}: ${answer}`;
  }
  return true;
}

/** Judges one device for one request. Undefined if the request can have it, as long as no other request takes it. */
export function objectionTo(
  request: Alternative,
  { pool, device }: { readonly pool: Pool; readonly device: PoolDevice },
  { classes, usage }: Pick<DeviceSupply, 'classes' | 'usage'>,
): Objection | undefined {
  const { deviceClassName: className } = request;
  const deviceClass = classes.find(({ metadata }) => metadata.name === className);
  const isOfClass = deviceClass ? isSelectedBy(deviceClass.spec.selectors, device) : false;
  if (isOfClass !== true)
    return isOfClass ? { type: 'error', message: `class ${className}: ${isOfClass}` } : { type: 'class' };
  const isSelected = isSelectedBy(request.selectors, device);
  if (isSelected !== true) return isSelected ? { type: 'error', message: isSelected } : { type: 'selector' };
  const consumed = consumedCapacity(device.spec, request.capacity?.requests);
  if (!consumed) return { type: 'size' };
  const taint = blockingTaint(device.taints, request.tolerations);
  if (taint) return { type: 'taint', key: taint.key };
  if (request.adminAccess) return undefined;
  const shares = (usage.get(device.id) ?? []).map(({ share }) => share);
  if (shares.length === 0) {
    const counter = exceededCounter(pool, device, (id) => usage.has(id));
    return counter === undefined ? undefined : { type: 'counter', name: counter };
  }
  if (!device.spec.allowMultipleAllocations || shares.includes(undefined)) return { type: 'allocated' };
  const capacity = exceededCapacity(device, [...shares, amountsOf(consumed)]);
  return capacity === undefined ? undefined : { type: 'capacity', name: capacity };
}
