import type { Node } from '@trireme/schema/types/core/v1';
import type { DeviceConstraint, ResourceClaim } from '@trireme/schema/types/resource/v1';
import { type Alternative, alternativesOf, appliesTo } from './alternatives.ts';
import { type DeviceSupply, objectionTo } from './candidates.ts';
import { consumedCapacity } from './consumed-capacity.ts';
import { type Amounts, isReachableFrom, type Pool, type PoolDevice } from './inventory.ts';
import { amountsOf } from './usage.ts';

/** One request of a claim, with the devices of one node that could satisfy it. */
export interface Demand {
  readonly claim: ResourceClaim;
  readonly options: readonly Option[];
}

export interface Option {
  readonly request: Alternative;
  /** Infinity if the request is for all devices and cannot have them. */
  readonly count: number;
  readonly candidates: readonly Candidate[];
  readonly constraints: readonly DeviceConstraint[];
}

export interface Candidate {
  readonly pool: Pool;
  readonly device: PoolDevice;
  /** A selector failed for this device. The search ends if it comes to it. */
  readonly error: string | undefined;
  /** What the request takes of a device that is shared. */
  readonly share: Amounts | undefined;
  /** For each constraint, the value of its attribute. */
  readonly values: readonly string[];
}

export function demandsOf(claims: readonly ResourceClaim[], node: Node, supply: DeviceSupply): readonly Demand[] {
  const pools = supply.inventory.poolsOn(node);
  const devices = pools.flatMap((pool) =>
    pool.problem ? [] : pool.devices.flatMap((device) => (isReachableFrom(device.reach, node) ? { pool, device } : [])),
  );
  const isComplete = pools.every(({ problem }) => !problem);

  const optionOf = (claim: ResourceClaim, request: Alternative): Option => {
    const constraints = (claim.spec.devices?.constraints ?? []).filter(({ requests }) => appliesTo(requests, request));
    const candidates: Candidate[] = [];
    let meant = 0;
    for (const { pool, device } of devices) {
      const objection = objectionTo(request, { pool, device }, supply);
      if (objection?.type === 'class' || objection?.type === 'selector' || objection?.type === 'size') continue;
      meant++;
      const values = constraints.flatMap((constraint) => attributeOf(device, constraint) ?? []);
      if (objection?.type === 'error') {
        const error = `claim ${claim.metadata.namespace}/${claim.metadata.name}: ${objection.message}`;
        candidates.push({ pool, device, error, share: undefined, values });
      } else if (!objection && values.length === constraints.length) {
        const consumed =
          device.spec.allowMultipleAllocations && consumedCapacity(device.spec, request.capacity?.requests);
        candidates.push({ pool, device, error: undefined, share: consumed ? amountsOf(consumed) : undefined, values });
      }
    }
    const all = isComplete && meant > 0 ? meant : Number.POSITIVE_INFINITY;
    return { request, candidates, constraints, count: request.allocationMode === 'All' ? all : (request.count ?? 1) };
  };

  return claims.flatMap((claim) =>
    (claim.spec.devices?.requests ?? []).map((request) => ({
      claim,
      options: alternativesOf(request).map((alternative) => optionOf(claim, alternative)),
    })),
  );
}

/** The type and value of the attribute that a constraint is about. Undefined if the device lacks it. */
function attributeOf({ driver, spec }: PoolDevice, constraint: DeviceConstraint): string | undefined {
  const name = constraint.matchAttribute ?? constraint.distinctAttribute ?? '';
  const attributes = new Map(Object.entries(spec.attributes ?? {}));
  const short = name.startsWith(`${driver}/`) ? name.slice(driver.length + 1) : name;
  const attribute = attributes.get(name) ?? attributes.get(short);
  const type = (['string', 'int', 'bool', 'version'] as const).find((each) => attribute?.[each] !== undefined);
  return type && `${type} ${attribute?.[type]}`;
}
