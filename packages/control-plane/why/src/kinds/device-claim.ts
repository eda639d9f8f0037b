import { objectKey } from '@trireme/api-machinery';
import { counted } from '@trireme/base';
import {
  allocate,
  alternativesOf,
  bindingStateOf,
  createInventory,
  type DeviceSupply,
  deviceClaimsOf,
  deviceIdOf,
  objectionTo,
  usageOf,
} from '@trireme/rules/devices';
import { isPodTerminal } from '@trireme/rules/pods';
import {
  deviceclasses,
  devicetaintrules,
  nodes,
  pods,
  resourceclaims,
  resourceslices,
} from '@trireme/schema/resources';
import type { ResourceClaim } from '@trireme/schema/types/resource/v1';
import { type Finding, failing, ok, waiting } from '../finding.ts';
import type { Inquiry } from '../inquiry.ts';
import { missingObject } from '../missing.ts';
import { followPods } from '../pod/pod-status.ts';
import { collect, list, pause, type Reading } from '../reads.ts';
import { listed, present } from '../wording.ts';

type Alternative = ReturnType<typeof alternativesOf>[number];

/** The reason of a claim that has no devices only because no pod has been placed with it. */
const awaitsPod = 'WaitForFirstConsumer';

export function* explainDeviceClaim(claim: ResourceClaim, inquiry: Inquiry): Reading<Finding> {
  if (claim.status?.allocation) return allocated(claim);
  const shortage = yield* deviceShortage(claim);
  if (shortage) return shortage;
  const { name, namespace } = claim.metadata;
  const users = inquiry.isSubject ? ((yield* list(pods, { namespace })) ?? []) : [];
  const own = users.filter((pod) => !isPodTerminal(pod) && deviceClaimsOf(pod).some((each) => each.name === name));
  const message = 'gets its devices when the scheduler places a pod that uses it';
  if (own.length === 0) return ok(claim, awaitsPod, message);
  return waiting(claim, awaitsPod, message, { causes: yield* followPods(own, inquiry) });
}

function allocated(claim: ResourceClaim): Finding {
  const { awaited, failure } = bindingStateOf(claim);
  const next = 'Read the log of the driver that must make the device ready. The scheduler then tries again.';
  if (failure)
    return failing(claim, 'BindingFailed', 'has a device that its driver cannot make ready', {
      details: [failure],
      next,
    });
  if (awaited.length > 0)
    return waiting(claim, 'BindingConditions', `waits for the conditions ${listed(awaited)}`, { next });
  const { allocation, reservedFor = [] } = claim.status ?? {};
  return ok(claim, 'Allocated', `has the devices ${listed(allocation?.devices?.results?.map(deviceIdOf) ?? [])}`, {
    details: [`reserved for: ${listed(reservedFor.map(({ name }) => name))}`],
  });
}

/** Why no node has devices for a claim. Undefined if one has, or if a part of the input cannot be read. */
export function* deviceShortage(claim: ResourceClaim): Reading<Finding | undefined> {
  const classes = yield* list(deviceclasses);
  if (!classes) return undefined;
  const requests = (claim.spec.devices?.requests ?? []).map(alternativesOf);
  const unknown = requests
    .flat()
    .filter((each) => !classes.some(({ metadata }) => metadata.name === each.deviceClassName));
  if (unknown.length > 0) {
    const causes = yield* collect(new Set(unknown.map((each) => each.deviceClassName)), function* (name) {
      const next = 'Install the driver, which usually brings its DeviceClass, or correct deviceClassName.';
      return [yield* missingObject(deviceclasses, name, undefined, { next })];
    });
    return failing(claim, 'NoDeviceClass', 'finds no device', { causes });
  }
  const [slices, rules] = [yield* list(resourceslices), yield* list(devicetaintrules)];
  const [claims, allNodes] = [yield* list(resourceclaims), yield* list(nodes)];
  if (!slices || !rules || !claims || !allNodes) return undefined;
  const supply = { classes, inventory: createInventory(slices, rules), usage: usageOf(claims) };
  const outcomes = new Set<string>();
  for (const node of allNodes) {
    const outcome = allocate([claim], node, supply);
    if (outcome.type === 'error') {
      return failing(claim, 'SelectorFailed', 'has a selector that fails for a device', {
        details: [outcome.message],
        next: 'Correct the expression. Test with has(), or use .?name.orValue(), for an attribute that some devices lack.',
      });
    }
    outcomes.add(outcome.type);
    yield* pause();
  }
  if (outcomes.has('allocated')) return undefined;
  const counts = requests.map((alternatives) => alternatives.map((request) => countDevices(request, supply)));
  const [short] = counts.find((own) => own.every(({ advice }) => advice)) ?? [];
  const broken = supply.inventory.pools.flatMap(({ id, problem }) => (problem ? `the pool ${id} ${problem}` : []));
  const details = present(
    ...counts.flat().map(({ text }) => text),
    ...broken.slice(0, 5),
    outcomes.has('gave-up') && 'the search for a combination of devices ended at its limit',
  );
  if (short) return failing(claim, 'NoDevice', 'finds no device', { details, next: short.advice });
  return failing(
    claim,
    'NoDeviceCombination',
    'finds no node that has devices for all of its requests and constraints',
    {
      details,
      next: 'All devices of a claim must be usable from one node. Ask for fewer devices, or relax the constraints.',
    },
  );
}

/** By the objection that the best device meets. Later ones are nearer to success. */
const advices = {
  none: 'Check that the driver runs on the nodes: it publishes the devices in ResourceSlices.',
  class:
    "Check that the driver of this class runs, and compare the class's selectors with: kubectl get resourceslices -o yaml",
  selector: "Compare the request's selectors with the attributes in: kubectl get resourceslices -o yaml",
  size: 'Ask for less capacity, or for an amount that the requestPolicy of a device allows.',
  taint: 'Add a toleration to the request, or remove the taint or its DeviceTaintRule.',
  used: 'Wait until a pod gives its devices back, delete such a pod, or add devices.',
};

/** Sorts all published devices by why one request cannot have them. `advice` is set if too few are left. */
function countDevices(request: Alternative, supply: DeviceSupply) {
  const judged = supply.inventory.pools.flatMap((pool) =>
    pool.problem
      ? []
      : pool.devices.map((device) => ({ device, objection: objectionTo(request, { pool, device }, supply) })),
  );
  const of = (...types: readonly (string | undefined)[]) =>
    judged.filter(({ objection }) => types.includes(objection?.type));
  const [free, used, tainted] = [of(undefined), of('allocated', 'capacity', 'counter'), of('taint')];
  const holders = used.flatMap(({ device }) => supply.usage.get(device.id) ?? []).map(({ claim }) => objectKey(claim));
  const keys = tainted.flatMap(({ objection }) => (objection?.type === 'taint' ? objection.key : []));
  const groups = [
    ['class', of('class'), `not of the class ${request.deviceClassName}`],
    ['selector', of('selector', 'error'), 'not matched by its selectors'],
    ['size', of('size'), 'without the requested capacity'],
    ['taint', tainted, `tainted with ${listed([...new Set(keys)])}`],
    [
      'used',
      used,
      holders.length > 0 ? `in use by ${listed([...new Set(holders)], 3)}` : 'overlapping with devices in use',
    ],
  ] as const;
  const met = groups.filter(([, devices]) => devices.length > 0);
  const isAll = request.allocationMode === 'All';
  const needed = isAll ? Math.max(1, free.length + used.length + tainted.length) : (request.count ?? 1);
  const parts = [`${free.length} free`, ...met.map(([, devices, text]) => `${devices.length} ${text}`)];
  const wanted = isAll ? 'all matching devices' : counted(needed, 'device');
  const text = `request "${request.name}" needs ${wanted}; of ${judged.length} published: ${parts.join(', ')}`;
  const fewer = free.length > 0 && used.length + tainted.length === 0 && 'Ask for fewer devices, or add devices.';
  return { text, advice: free.length < needed ? fewer || advices[met.at(-1)?.[0] ?? 'none'] : undefined };
}
