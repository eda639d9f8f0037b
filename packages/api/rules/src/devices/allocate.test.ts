import type { Node } from '@trireme/schema/types/core/v1';
import type {
  Device,
  DeviceClaim,
  DeviceClass,
  DeviceTaintRule,
  ExactDeviceRequest,
  ResourceClaim,
  ResourceSlice,
} from '@trireme/schema/types/resource/v1';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { allocate } from './allocate.ts';
import { createInventory } from './inventory.ts';
import { overusedDevice, usageOf } from './usage.ts';

const apiVersion = 'resource.k8s.io/v1';
const driver = 'gpu.example.com';
const node: Node = { apiVersion: 'v1', kind: 'Node', metadata: { name: 'a', labels: { rack: '1' } } };
const opaque = (by: string) => ({ opaque: { driver, parameters: { by } } });
const classes: DeviceClass[] = [
  { apiVersion, kind: 'DeviceClass', metadata: { name: 'gpu' }, spec: { config: [opaque('class')] } },
];

function slice(spec: Partial<ResourceSlice['spec']>, name = 's'): ResourceSlice {
  const pool = { name: 'p', generation: 1, resourceSliceCount: 1 };
  return { apiVersion, kind: 'ResourceSlice', metadata: { name }, spec: { driver, nodeName: 'a', pool, ...spec } };
}

function claimOf(devices: DeviceClaim, name = 'c'): ResourceClaim {
  return { apiVersion, kind: 'ResourceClaim', metadata: { name, namespace: 'n' }, spec: { devices } };
}

const exactly = (more: Partial<ExactDeviceRequest> = {}) => ({
  name: 'r',
  exactly: { deviceClassName: 'gpu', ...more },
});
const where = (expression: string) => ({ selectors: [{ cel: { expression } }] });
const plain = (count: number): Device[] => Array.from({ length: count }, (_, i) => ({ name: `d${i}` }));

function run(
  claims: ResourceClaim[],
  slices: ResourceSlice[],
  held: ResourceClaim[] = [],
  rules: DeviceTaintRule[] = [],
) {
  return allocate(claims, node, { classes, inventory: createInventory(slices, rules), usage: usageOf(held) });
}

function text(outcome: ReturnType<typeof run>): string {
  if (outcome.type !== 'allocated') return 'message' in outcome ? outcome.message : outcome.type;
  const results = outcome.allocations.flatMap(({ devices }) => devices?.results ?? []);
  return results
    .map(({ device, consumedCapacity }) => [device, ...Object.values(consumedCapacity ?? {})].join('='))
    .join(' ');
}

describe('one request', () => {
  const policy = { default: '1Gi', validRange: { min: '1Gi', step: '2Gi', max: '7Gi' } };
  const devices: Device[] = [
    {
      name: 'old',
      attributes: { cores: { int: 2 }, firmware: { version: '1.9.0' } },
      capacity: { memory: { value: '4Gi' } },
    },
    {
      name: 'new',
      attributes: { cores: { int: 8 }, firmware: { version: '1.10.0' }, 'other.io/fast': { bool: true } },
      capacity: { memory: { value: '16Gi', requestPolicy: policy } },
      allowMultipleAllocations: true,
    },
  ];
  const own = `device.attributes["${driver}"]`;
  it.each<[string, Partial<ExactDeviceRequest>, string]>([
    ['the first device', {}, 'old'],
    ['too many', { count: 3 }, 'none'],
    ['all', { allocationMode: 'All' }, 'old new=1Gi'],
    ['all of none', { allocationMode: 'All', ...where('false') }, 'none'],
    ['a number', where(`${own}.cores > 4`), 'new=1Gi'],
    ['a version', where(`${own}.firmware.isGreaterThan(semver("1.9.5"))`), 'new=1Gi'],
    ['a quantity', where(`device.capacity["${driver}"].memory.isLessThan(quantity("5Gi"))`), 'old'],
    ['another domain', where('"fast" in device.attributes["other.io"]'), 'new=1Gi'],
    ['a share, rounded up', { capacity: { requests: { memory: '4500Mi' } } }, 'new=5Gi'],
    ['a share above the policy', { capacity: { requests: { memory: '8Gi' } } }, 'none'],
    ['an unknown capacity', { capacity: { requests: { constructor: '1' } } }, 'none'],
    [
      'a missing attribute',
      where(`${own}.color == "red"`),
      `claim n/c: selector #0 on device ${driver}/p/old: CEL runtime error: no such key: color`,
    ],
  ])('%s', (_, request, expected) => {
    expect(text(run([claimOf({ requests: [exactly(request)] })], [slice({ devices })]))).toBe(expected);
  });
});

it('uses only complete and valid pools, in their newest generation', () => {
  const claims = [claimOf({ requests: [exactly()] })];
  const pool = { name: 'p', generation: 2, resourceSliceCount: 2 };
  const [old, first] = [slice({ devices: [{ name: 'old' }] }), slice({ pool, devices: plain(1) }, 't')];
  expect(text(run(claims, [old, first]))).toBe('none');
  expect(text(run(claims, [old, first, slice({ pool, devices: plain(1) }, 'u')]))).toBe('none');
  expect(text(run(claims, [old, first, slice({ pool }, 'u')]))).toBe('d0');
});

it('keeps devices that a rule taints for requests that tolerate it', () => {
  const spec = { deviceSelector: { device: 'd0' }, taint: { key: 'hot', effect: 'NoSchedule' as const } };
  const rule: DeviceTaintRule = { apiVersion, kind: 'DeviceTaintRule', metadata: { name: 'r' }, spec };
  const got = (request: Partial<ExactDeviceRequest>) =>
    text(run([claimOf({ requests: [exactly(request)] })], [slice({ devices: plain(2) })], [], [rule]));
  expect([got({}), got({ tolerations: [{ key: 'hot', operator: 'Exists' }] })]).toEqual(['d1', 'd0']);
});

it('gives the configurations of the chosen alternative, and the nodes that reach the devices', () => {
  const nodeSelector = { nodeSelectorTerms: [{ matchExpressions: [{ key: 'rack', operator: 'Exists' as const }] }] };
  const firstAvailable = [3, 2].map((count) => ({ name: `x${count}`, deviceClassName: 'gpu', count }));
  const config = ['x3', 'x2'].map((name) => ({ requests: [`r/${name}`], ...opaque(name) }));
  const claims = [claimOf({ requests: [{ name: 'r', firstAvailable }], config })];
  expect(run(claims, [slice({ nodeName: undefined, nodeSelector, devices: plain(2) })])).toEqual({
    type: 'allocated',
    allocations: [
      {
        nodeSelector,
        devices: {
          results: ['d0', 'd1'].map((device) => ({ request: 'r/x2', driver, pool: 'p', device })),
          config: [
            { source: 'FromClass', ...opaque('class') },
            { source: 'FromClaim', ...opaque('x2') },
          ],
        },
      },
    ],
  });
});

it('refuses one claim too many for equal devices at once, and ends a search that stays long', () => {
  const claims = Array.from({ length: 17 }, (_, i) => claimOf({ requests: [exactly()] }, `c${i}`));
  expect(text(run(claims, [slice({ devices: plain(16) })]))).toBe('none');
  const shared = plain(16).map((each) => ({
    ...each,
    allowMultipleAllocations: true,
    capacity: { n: { value: '1' } },
  }));
  expect(text(run(claims, [slice({ devices: shared })]))).toBe('gave-up');
});

describe('against a twin that tries every assignment', () => {
  const small = (max: number) => fc.integer({ min: 0, max });
  const often = fc.constantFrom(false, false, false, true);
  const deviceModel = fc.record({
    color: small(1),
    group: small(2),
    isShared: often,
    cost: fc.constantFrom(0, 0, 1, 2),
  });
  const wishModel = fc.record({ color: small(2), count: small(2), amount: fc.integer({ min: 1, max: 3 }) });
  const requestModel = fc.record({ wishes: fc.array(wishModel, { minLength: 1, maxLength: 2 }), isAdmin: often });
  const claimModel = fc.record({
    requests: fc.array(requestModel, { minLength: 1, maxLength: 2 }),
    rule: fc.constantFrom(undefined, undefined, 'matchAttribute', 'distinctAttribute'),
  });
  type Model<T> = T extends fc.Arbitrary<infer M> ? M : never;
  type DeviceModel = Model<typeof deviceModel>;
  type ClaimModel = Model<typeof claimModel>;
  /** A device by its index, for a request of a claim. */
  type Use = { readonly at: number; readonly amount: number; readonly isAdmin: boolean };
  const [capacity, budget] = [4, 3];

  function slicesOf(models: DeviceModel[]): ResourceSlice[] {
    const pool = { name: 'p', generation: 1, resourceSliceCount: 2 };
    const counters = (value: number) => ({ n: { value: String(value) } });
    const devices = models.map(({ color, group, isShared, cost }, i) => ({
      name: `d${i}`,
      attributes: { color: { int: color }, group: { int: group } },
      capacity: counters(capacity),
      allowMultipleAllocations: isShared,
      consumesCounters: cost > 0 ? [{ counterSet: 'set', counters: counters(cost) }] : [],
    }));
    return [
      slice({ pool, devices }),
      slice({ pool, sharedCounters: [{ name: 'set', counters: counters(budget) }] }, 't'),
    ];
  }

  /** The color 2 stands for any, and the count 0 for all. */
  function claimFor({ requests, rule }: ClaimModel, i: number): ResourceClaim {
    const request = ({ color, count, amount }: Model<typeof wishModel>) => ({
      deviceClassName: 'gpu',
      ...(count > 0 ? { count } : { allocationMode: 'All' as const }),
      ...(color < 2 && where(`device.attributes["${driver}"].color == ${color}`)),
      capacity: { requests: { n: String(amount) } },
    });
    const own = requests.map(({ wishes, isAdmin }, r) =>
      isAdmin
        ? { name: `r${r}`, exactly: { ...request(wishes[0] as Model<typeof wishModel>), adminAccess: true } }
        : { name: `r${r}`, firstAvailable: wishes.map((wish, w) => ({ name: `w${w}`, ...request(wish) })) },
    );
    return claimOf({ requests: own, constraints: rule ? [{ [rule]: `${driver}/group` }] : [] }, `c${i}`);
  }

  const subsets = (items: number[], size: number): number[][] =>
    size === 0
      ? [[]]
      : items.flatMap((first, i) => subsets(items.slice(i + 1), size - 1).map((rest) => [first, ...rest]));
  const product = <T>(lists: T[][]): T[][] =>
    lists.reduce<T[][]>((all, list) => all.flatMap((start) => list.map((item) => [...start, item])), [[]]);

  /** All ways to satisfy one claim on an empty node, the preferred one first. */
  function waysOf({ requests, rule }: ClaimModel, devices: DeviceModel[]): Use[][] {
    const perRequest = requests.map(({ wishes, isAdmin }) =>
      wishes.slice(0, isAdmin ? 1 : 2).flatMap(({ color, count, amount }) => {
        const matching = devices.flatMap((device, at) => (color === 2 || device.color === color ? at : []));
        return subsets(matching, count || matching.length || 1).map((set) =>
          set.map((at) => ({ at, amount, isAdmin })),
        );
      }),
    );
    return product(perRequest)
      .map((parts) => parts.flat())
      .filter((uses) => {
        const whole = uses.filter(({ at }) => !devices[at]?.isShared).map(({ at }) => at);
        const groups = new Set(uses.map(({ at }) => devices[at]?.group)).size;
        return (
          new Set(whole).size === whole.length && (!rule || groups === (rule === 'matchAttribute' ? 1 : uses.length))
        );
      });
  }

  function isWithinLimits(uses: Use[], devices: DeviceModel[]): boolean {
    const byDevice = devices.map((device, at) => ({
      device,
      own: uses.filter((use) => use.at === at && !use.isAdmin),
    }));
    const cost = byDevice.reduce((sum, { device, own }) => sum + (own.length > 0 ? device.cost : 0), 0);
    const fits = ({ device, own }: (typeof byDevice)[number]) =>
      device.isShared ? own.reduce((sum, { amount }) => sum + amount, 0) <= capacity : own.length <= 1;
    return cost <= budget && byDevice.every(fits);
  }

  it('finds the first valid assignment for each pod, and never uses a device too often', () => {
    const pods = fc.array(fc.array(claimModel, { minLength: 1, maxLength: 2 }), { minLength: 1, maxLength: 3 });
    const outcomes = new Set<string>();
    const property = fc.property(fc.array(deviceModel, { minLength: 1, maxLength: 4 }), pods, (devices, all) => {
      const slices = slicesOf(devices);
      const [held, taken]: [ResourceClaim[], Use[]] = [[], []];
      for (const models of all) {
        const ways = product(models.map((model) => waysOf(model, devices))).map((parts) => parts.flat());
        const expected = ways.find((uses) => isWithinLimits([...taken, ...uses], devices));
        const claims = models.map((model, i) => claimFor(model, held.length + i));
        const outcome = run(claims, slices, held);
        outcomes.add(outcome.type);
        expect(text(outcome).replace(/=\d/g, '')).toBe(expected?.map(({ at }) => `d${at}`).join(' ') ?? 'none');
        if (outcome.type !== 'allocated') continue;
        taken.push(...(expected ?? []));
        held.push(...claims.map((claim, i) => ({ ...claim, status: { allocation: outcome.allocations[i] } })));
      }
      for (const claim of held)
        expect(overusedDevice(claim, createInventory(slices, []), usageOf(held))).toBeUndefined();
    });
    fc.assert(property, { numRuns: 400 });
    expect([...outcomes].sort()).toEqual(['allocated', 'none']);
  });
});
