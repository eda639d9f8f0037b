import { matchesNodeSelector, tryParseQuantity } from '@trireme/api-machinery';
import type { Node, NodeSelector } from '@trireme/schema/types/core/v1';
import type { Counter, Device, DeviceTaint, DeviceTaintRule, ResourceSlice } from '@trireme/schema/types/resource/v1';
import { type DeviceName, deviceIdOf } from './device-name.ts';
import { ruleSelects } from './device-taints.ts';

/** Amounts by name, in steps of 10^-9. */
export type Amounts = ReadonlyMap<string, bigint>;

/** The nodes that can use a device or the devices of a slice. */
interface Reach {
  readonly nodeName?: string | undefined;
  readonly nodeSelector?: NodeSelector | undefined;
  readonly allNodes?: boolean | undefined;
}

export interface PoolDevice extends DeviceName {
  readonly id: string;
  readonly spec: Device;
  readonly reach: Reach;
  /** Its own taints, and those of rules. */
  readonly taints: readonly DeviceTaint[];
  /** The amounts of its pool's shared counters that an allocation consumes. A key is 'set/counter'. */
  readonly counters: Amounts;
}

/** The slices of one pool in its newest generation. */
export interface Pool {
  /** 'driver/pool' */
  readonly id: string;
  readonly slices: readonly ResourceSlice[];
  readonly devices: readonly PoolDevice[];
  /** What its devices share, by 'set/counter'. */
  readonly counters: Amounts;
  /** Why no device of the pool can be allocated now. */
  readonly problem: string | undefined;
}

/** All published devices. Immutable. */
export interface Inventory {
  readonly pools: readonly Pool[];
  /** The pools that have a slice or a device for the node, in the order in which their devices are chosen. */
  poolsOn(node: Node): readonly Pool[];
  /** By the result of `deviceIdOf`. */
  find(id: string): { readonly pool: Pool; readonly device: PoolDevice } | undefined;
}

export function createInventory(slices: readonly ResourceSlice[], rules: readonly DeviceTaintRule[]): Inventory {
  const byPool = Map.groupBy(slices, ({ spec }) => `${spec.driver}/${spec.pool.name}`);
  const pools = [...byPool].map(([id, own]) => createPool(id, own, rules));
  // Devices with binding conditions make a pod wait, so they come last.
  const waiting = new Set(pools.filter(({ devices }) => devices.some(({ spec }) => spec.bindingConditions?.length)));
  const inOrder = (a: Pool, b: Pool): number =>
    Number(waiting.has(a)) - Number(waiting.has(b)) || (a.id < b.id ? -1 : 1);
  const byNode = Map.groupBy(pools, onlyNodeOf);
  const byId = new Map(pools.flatMap((pool) => pool.devices.map((device) => [device.id, { pool, device }] as const)));
  return {
    pools: pools.sort(inOrder),
    poolsOn(node) {
      const reaches = ({ slices: own, devices }: Pool): boolean =>
        own.some(({ spec }) => isReachableFrom(spec, node)) ||
        devices.some(({ reach }) => isReachableFrom(reach, node));
      return [...(byNode.get(node.metadata.name) ?? []), ...(byNode.get('') ?? []).filter(reaches)].sort(inOrder);
    },
    find: (id) => byId.get(id),
  };
}

export function isReachableFrom({ nodeName, nodeSelector, allNodes = false }: Reach, node: Node): boolean {
  if (nodeName) return nodeName === node.metadata.name;
  return nodeSelector ? matchesNodeSelector(nodeSelector, node) : allNodes;
}

export function nanosOf(quantity: string): bigint {
  return tryParseQuantity(quantity)?.nanos ?? 0n;
}

/** Empty unless all slices of the pool name the same node. */
function onlyNodeOf({ slices }: Pool): string {
  const [name = '', ...others] = new Set(slices.map(({ spec }) => spec.nodeName));
  return others.length === 0 ? name : '';
}

function createPool(id: string, all: readonly ResourceSlice[], rules: readonly DeviceTaintRule[]): Pool {
  const generation = Math.max(...all.map(({ spec }) => spec.pool.generation));
  const slices = all
    .filter(({ spec }) => spec.pool.generation === generation)
    .sort((a, b) => (a.metadata.name < b.metadata.name ? -1 : 1));
  const devices = slices.flatMap(({ spec: slice }) =>
    (slice.devices ?? []).map((spec): PoolDevice => {
      const name = { driver: slice.driver, pool: slice.pool.name, device: spec.name };
      const ruled = rules.filter((rule) => ruleSelects(rule, name)).map((rule) => rule.spec.taint);
      return {
        ...name,
        id: deviceIdOf(name),
        spec,
        reach: slice.perDeviceNodeSelection ? spec : slice,
        taints: [...(spec.taints ?? []), ...ruled],
        counters: new Map(spec.consumesCounters?.flatMap((use) => countersOf(use.counterSet, use.counters))),
      };
    }),
  );
  const sets = slices.flatMap(({ spec }) => spec.sharedCounters ?? []);
  const pool = { id, slices, devices, counters: new Map(sets.flatMap((set) => countersOf(set.name, set.counters))) };
  return { ...pool, problem: problemOf(pool) };
}

function countersOf(set: string, counters: Readonly<Record<string, Counter>>) {
  return Object.entries(counters).map(([name, { value }]) => [`${set}/${name}`, nanosOf(value)] as const);
}

function problemOf({ slices, devices, counters }: Omit<Pool, 'problem'>): string | undefined {
  const count = slices[0]?.spec.pool.resourceSliceCount;
  if (slices.length !== count) return `has ${slices.length} slices and announces ${count}`;
  const device = repeated(devices.map(({ spec }) => spec.name));
  if (device) return `has the device ${device} twice`;
  const set = repeated(slices.flatMap(({ spec }) => spec.sharedCounters?.map(({ name }) => name) ?? []));
  if (set) return `has the counter set ${set} twice`;
  const unknown = devices.flatMap((each) => [...each.counters.keys()]).find((name) => !counters.has(name));
  return unknown && `lacks the counter ${unknown}, which a device consumes`;
}

function repeated(names: readonly string[]): string | undefined {
  const seen = new Set<string>();
  return names.find((name) => seen.size === seen.add(name).size);
}
