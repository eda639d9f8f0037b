import { semanticEqual } from '@trireme/api-machinery';
import type { Node, NodeSelector, NodeSelectorRequirement } from '@trireme/schema/types/core/v1';
import type {
  AllocationResult,
  DeviceAllocationConfiguration,
  DeviceClass,
  DeviceRequestAllocationResult,
  ResourceClaim,
} from '@trireme/schema/types/resource/v1';
import { hexHash } from '../volumes/attachment-name.ts';
import { appliesTo } from './alternatives.ts';
import type { DeviceSupply } from './candidates.ts';
import { consumedCapacity } from './consumed-capacity.ts';
import { demandsOf } from './demands.ts';
import { type Choice, type SearchFailure, search } from './search.ts';

/** A search holds the event loop, so it must end within some tens of milliseconds. */
export const defaultMaxSteps = 10_000;

/** `allocations` has the order of the claims. */
type Outcome = { readonly type: 'allocated'; readonly allocations: readonly AllocationResult[] } | SearchFailure;

/** Finds devices that the node can use for all of the claims, which have none yet. The same input gives the same devices. */
export function allocate(
  claims: readonly ResourceClaim[],
  node: Node,
  supply: DeviceSupply,
  maxSteps = defaultMaxSteps,
): Outcome {
  const result = search(demandsOf(claims, node, supply), supply.usage, maxSteps);
  if (result.type !== 'found') return result;
  const allocations = claims.map((claim) => {
    const own = result.choices.filter((choice) => choice.claim === claim);
    const config = configOf(claim, own, supply.classes);
    const nodeSelector = nodeSelectorOf(own, node);
    return {
      devices: { ...(own.length > 0 && { results: own.map(resultOf) }), ...(config.length > 0 && { config }) },
      ...(nodeSelector && { nodeSelector }),
    };
  });
  return { type: 'allocated', allocations };
}

function resultOf({ claim, option: { request }, candidate }: Choice): DeviceRequestAllocationResult {
  const { driver, pool, device, id, spec } = candidate.device;
  const { bindingConditions, bindingFailureConditions } = spec;
  const { name, adminAccess, tolerations, capacity } = request;
  const { namespace, name: claimName, uid, resourceVersion } = claim.metadata;
  const consumed = candidate.share?.size ? consumedCapacity(spec, capacity?.requests) : undefined;
  return {
    request: name,
    driver,
    pool,
    device,
    ...(adminAccess && { adminAccess }),
    ...(tolerations && { tolerations }),
    ...(bindingConditions && { bindingConditions, bindingFailureConditions }),
    ...(candidate.share && { shareID: uuidOf([namespace, claimName, uid, resourceVersion, name, id].join(' ')) }),
    ...(consumed && { consumedCapacity: consumed }),
  };
}

/** A UUID of version 8, which is for hashes of any kind. */
function uuidOf(text: string): string {
  return hexHash(text).replace(/^(.{8})(.{4}).(.{3}).(.{3})(.{12}).*/, '$1-$2-8$3-8$4-$5');
}

/** The configurations of the classes, and then those of the claim, which take precedence in a driver. */
function configOf(
  claim: ResourceClaim,
  choices: readonly Choice[],
  classes: readonly DeviceClass[],
): readonly DeviceAllocationConfiguration[] {
  const chosen = [...new Set(choices.map(({ option }) => option.request))];
  const ofClasses = [...Map.groupBy(chosen, ({ deviceClassName }) => deviceClassName)].flatMap(([className, own]) => {
    const configs = classes.find(({ metadata }) => metadata.name === className)?.spec.config ?? [];
    return configs.map(({ opaque }) => ({
      source: 'FromClass' as const,
      opaque,
      requests: own.map(({ name }) => name),
    }));
  });
  const ofClaim = (claim.spec.devices?.config ?? [])
    .filter(({ requests }) => !requests?.length || chosen.some((request) => appliesTo(requests, request)))
    .map(({ opaque, requests }) => ({ source: 'FromClaim' as const, opaque, requests }));
  return [...ofClasses, ...ofClaim].map(({ requests, ...config }) =>
    chosen.every((request) => appliesTo(requests, request)) ? config : { ...config, requests },
  );
}

/** The nodes that can use all of the devices. Undefined: every node. */
function nodeSelectorOf(choices: readonly Choice[], node: Node): NodeSelector | undefined {
  const devices = choices.map(({ candidate }) => candidate.device);
  const terms = devices.flatMap(({ reach }) => reach.nodeSelector?.nodeSelectorTerms ?? []);
  const isLocal = devices.some(
    ({ reach, spec }) => reach.nodeName || spec.bindsToNode || (reach.nodeSelector?.nodeSelectorTerms.length ?? 0) > 1,
  );
  if (isLocal) {
    const matchFields = [{ key: 'metadata.name', operator: 'In' as const, values: [node.metadata.name] }];
    return { nodeSelectorTerms: [{ matchFields }] };
  }
  if (terms.length === 0) return undefined;
  const merged = (part: 'matchExpressions' | 'matchFields') => {
    const all: readonly NodeSelectorRequirement[] = terms.flatMap((term) => term[part] ?? []);
    const distinct = all.filter((each, i) => all.findIndex((other) => semanticEqual(each, other)) === i);
    return distinct.length > 0 && { [part]: distinct };
  };
  return { nodeSelectorTerms: [{ ...merged('matchExpressions'), ...merged('matchFields') }] };
}
