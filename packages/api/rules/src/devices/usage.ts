import { remember } from '@trireme/base';
import type { Device, ResourceClaim } from '@trireme/schema/types/resource/v1';
import { deviceIdOf } from './device-name.ts';
import { type Amounts, type Inventory, nanosOf, type Pool, type PoolDevice } from './inventory.ts';

/** One allocation of a device. Administrative access is none. */
export interface Hold {
  readonly claim: ResourceClaim;
  /** The capacity of a share. Undefined: the whole device. */
  readonly share: Amounts | undefined;
}

/** By the id of the device. */
export type Usage = ReadonlyMap<string, readonly Hold[]>;

export function usageOf(claims: readonly ResourceClaim[]): Usage {
  const usage = new Map<string, Hold[]>();
  for (const claim of claims) {
    for (const result of claim.status?.allocation?.devices?.results ?? []) {
      if (result.adminAccess) continue;
      const { shareID, consumedCapacity = {} } = result;
      const holds = usage.get(deviceIdOf(result)) ?? [];
      holds.push({ claim, share: shareID === undefined ? undefined : amountsOf(consumedCapacity) });
      usage.set(deviceIdOf(result), holds);
    }
  }
  return usage;
}

export function amountsOf(quantities: Readonly<Record<string, string>>): Amounts {
  return new Map(Object.entries(quantities).map(([name, quantity]) => [name, nanosOf(quantity)]));
}

function sumOf(parts: readonly (Amounts | undefined)[], name: string): bigint {
  return parts.reduce((sum, part) => sum + (part?.get(name) ?? 0n), 0n);
}

const capacitiesOf = remember(({ capacity = {} }: Device) =>
  Object.entries(capacity).map(([name, { value }]) => [name, nanosOf(value)] as const),
);

/** The name of a capacity of which these shares take more than the device has. */
export function exceededCapacity({ spec }: PoolDevice, shares: readonly (Amounts | undefined)[]): string | undefined {
  for (const [name, amount] of capacitiesOf(spec)) if (sumOf(shares, name) > amount) return name;
  return undefined;
}

/** The name of a counter of `device` that does not last for it and for the other devices of the pool that are in use. */
export function exceededCounter(pool: Pool, device: PoolDevice, isUsed: (id: string) => boolean): string | undefined {
  if (device.counters.size === 0) return undefined;
  const parts = pool.devices.flatMap((each) => (each === device || isUsed(each.id) ? each.counters : []));
  return [...device.counters.keys()].find((name) => sumOf(parts, name) > (pool.counters.get(name) ?? 0n));
}

/** The id of a device of the claim that is allocated more often than it can be. `usage` includes the claim. */
export function overusedDevice(claim: ResourceClaim, inventory: Inventory, usage: Usage): string | undefined {
  return [...usageOf([claim]).keys()].find((id) => {
    const shares = (usage.get(id) ?? []).map(({ share }) => share);
    if (shares.length > 1 && shares.includes(undefined)) return true;
    const { pool, device } = inventory.find(id) ?? {};
    // A pool whose slices are being replaced can lack its counters.
    if (!pool || !device || pool.problem) return false;
    return exceededCapacity(device, shares) ?? exceededCounter(pool, device, (other) => usage.has(other));
  });
}
