import {
  compareQuantities,
  dnsLabelErrors,
  type FieldPath,
  fieldErrors,
  qualifiedNameErrors,
  tryParseQuantity,
} from '@trireme/api-machinery';
import { getOwn } from '@trireme/base';
import type { ResourceRequirements } from '@trireme/schema/types/core/v1';
import { objectCounts } from '../core/resource-quota/resources.ts';
import { type Findings, mustFit, mustFitIfSet } from '../field-rules.ts';
import { mustBeAmount } from '../quantity-rules.ts';
import {
  allowsOvercommit,
  isExtendedResource,
  isHugePages,
  isNativeResource,
  isStandardContainerResource,
  isStandardResource,
} from './resource-names.ts';

/** The name must be a standard resource, or have a domain: 'example.com/gpu'. */
export function* validateResourceName(name: string, path: FieldPath): Findings {
  const messages = qualifiedNameErrors(name);
  yield* mustFit(() => messages, path, name);
  if (messages.length === 0 && !name.includes('/') && !isStandardResource(name)) {
    yield fieldErrors.invalid(path, name, 'must be a standard resource type or fully qualified');
  }
}

export function* validateContainerResourceName(name: string, path: FieldPath): Findings {
  yield* validateResourceName(name, path);
  if (!name.includes('/')) {
    if (!isStandardContainerResource(name)) {
      yield fieldErrors.invalid(path, name, 'must be a standard resource for containers');
    }
  } else if (!isNativeResource(name) && (qualifiedNameErrors(name).length > 0 || !isExtendedResource(name))) {
    yield fieldErrors.invalid(path, name, "doesn't follow extended resource name standard");
  }
}

/** Checks an amount. Counts of objects and extended resources must be integers. */
export function* validateAmount(name: string, amount: string, path: FieldPath): Findings {
  yield* mustBeAmount(path, amount);
  const quantity = tryParseQuantity(amount);
  const whole = objectCounts.has(name) || isExtendedResource(name);
  if (quantity && whole && quantity.nanos % 1_000_000_000n !== 0n) {
    yield fieldErrors.invalid(path, amount, 'must be an integer');
  }
}

function* validateAgainstLimit(
  name: string,
  request: string,
  { limits = {} }: ResourceRequirements,
  path: FieldPath,
): Findings {
  const limit = getOwn(limits, name);
  if (limit === undefined) {
    if (!allowsOvercommit(name)) {
      yield fieldErrors.required(path.child('limits'), 'Limit must be set for non overcommitable resources');
    }
    return;
  }
  const [wanted, most] = [tryParseQuantity(request), tryParseQuantity(limit)];
  if (!wanted || !most) return;
  const order = compareQuantities(wanted, most);
  if (order !== 0 && !allowsOvercommit(name)) {
    yield fieldErrors.invalid(path.child('requests'), request, `must be equal to ${name} limit of ${limit}`);
  } else if (order > 0) {
    const message = `must be less than or equal to ${name} limit of ${limit}`;
    yield fieldErrors.invalid(path.child('requests'), request, message);
  }
}

/** Huge pages come whole. */
function* validatePages(name: string, amount: string, path: FieldPath): Findings {
  if (!isHugePages(name)) return;
  const [pageBytes = 0n, bytes = 0n] = [name.slice('hugepages-'.length), amount].map(
    (text) => tryParseQuantity(text)?.nanos,
  );
  if (pageBytes > 0n && pageBytes % 1_000_000_000n === 0n && bytes % pageBytes === 0n) return;
  yield fieldErrors.invalid(path, amount, `${amount} is not positive integer multiple of ${name}`);
}

/** A container uses a claim whole, or some of its requests, each once. */
function* validateClaims(
  claims: NonNullable<ResourceRequirements['claims']>,
  claimNames: ReadonlySet<string>,
  path: FieldPath,
): Findings {
  const [keys, used] = [new Set<string>(), new Set<string>()];
  for (const [i, { name, request }] of claims.entries()) {
    if (!name) {
      yield fieldErrors.required(path.index(i));
      continue;
    }
    const key = request ? `${name}/${request}` : name;
    yield* mustFitIfSet(dnsLabelErrors, path.index(i).child('request'), request);
    if (keys.has(name) || (!request && used.has(name))) yield fieldErrors.duplicate(path.index(i), name);
    else if (keys.has(key)) yield fieldErrors.duplicate(path.index(i), key);
    keys.add(key);
    used.add(name);
    if (claimNames.has(name)) continue;
    const known = claimNames.size === 0 ? ' which is empty' : `: ${[...claimNames].sort().join(', ')}`;
    yield {
      ...fieldErrors.notFound(path.index(i), name),
      detail: `must be one of the names in pod.spec.resourceClaims${known}`,
    };
  }
}

/** Checks the requests, limits and claims of a container or a pod. */
export function* validateResources(
  resources: ResourceRequirements,
  claimNames: ReadonlySet<string>,
  path: FieldPath,
  validateName = validateContainerResourceName,
): Findings {
  const { limits = {}, requests = {}, claims = [] } = resources;
  for (const [list, amounts] of Object.entries({ limits, requests })) {
    for (const [name, amount] of Object.entries(amounts)) {
      const field = path.child(list).key(name);
      yield* validateName(name, field);
      yield* validateAmount(name, amount, field);
      if (list === 'requests') yield* validateAgainstLimit(name, amount, resources, path);
      yield* validatePages(name, amount, field);
    }
  }
  const names = [...Object.keys(limits), ...Object.keys(requests)];
  if (names.some(isHugePages) && !names.includes('cpu') && !names.includes('memory')) {
    yield fieldErrors.forbidden(path, 'HugePages require cpu or memory');
  }
  yield* validateClaims(claims, claimNames, path.child('claims'));
}
