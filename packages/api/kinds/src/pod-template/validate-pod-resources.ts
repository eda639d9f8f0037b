import type { FieldPath, Quantity } from '@trireme/api-machinery';
import { compareQuantities, fieldErrors, formatQuantity, tryParseQuantity } from '@trireme/api-machinery';
import { getOwn } from '@trireme/base';
import { containerLimits, containerRequests, isPodLevelResource } from '@trireme/rules/pods';
import type { PodSpec, ResourceRequirements } from '@trireme/schema/types/core/v1';
import type { Findings } from '../field-rules.ts';
import { isHugePages } from './resource-names.ts';
import { validateResourceName, validateResources } from './validate-resources.ts';

/** Checks `spec.resources`, which all containers of a pod share. */
export function* validatePodResources(spec: PodSpec, claimNames: ReadonlySet<string>, path: FieldPath): Findings {
  const { resources } = spec;
  if (!resources) return;
  if (spec.os?.name === 'windows') {
    yield fieldErrors.forbidden(path, 'may not be set for a windows pod');
    return;
  }
  if (resources.claims)
    yield fieldErrors.forbidden(path.child('claims'), 'claims may not be set for Resources at pod-level');
  yield* validateResources(resources, claimNames, path, validateName);
  yield* mustCover(resources.requests, containerRequests(spec), 'requests', path);
  yield* mustCover(
    resources.limits,
    [...containerLimits(spec)].filter(([name]) => isHugePages(name)),
    'limits',
    path,
  );
  for (const [i, container] of spec.containers.entries()) {
    for (const [name, limit] of Object.entries(container.resources?.limits ?? {})) {
      const most = getOwn(resources.limits, name);
      if (!exceeds(tryParseQuantity(limit), most)) continue;
      yield fieldErrors.invalid(
        path.child('containers').index(i).key(name).child('limits'),
        limit,
        `must be less than or equal to pod limits of ${most}`,
      );
    }
  }
}

function* validateName(name: string, path: FieldPath): Findings {
  const findings = [...validateResourceName(name, path)];
  yield* findings;
  if (findings.length === 0 && !isPodLevelResource(name))
    yield fieldErrors.notSupported(path, name, ['cpu', 'hugepages-', 'memory']);
}

function* mustCover(
  amounts: ResourceRequirements['limits'],
  sums: Iterable<readonly [string, Quantity]>,
  list: 'requests' | 'limits',
  path: FieldPath,
): Findings {
  for (const [name, sum] of sums) {
    const amount = getOwn(amounts, name);
    if (!exceeds(sum, amount)) continue;
    yield fieldErrors.invalid(
      path.child(list).key(name),
      amount,
      `must be greater than or equal to aggregate container ${list} of ${formatQuantity(sum)}`,
    );
  }
}

function exceeds(amount: Quantity | undefined, bound: string | undefined): boolean {
  const most = bound === undefined ? undefined : tryParseQuantity(bound);
  return amount !== undefined && most !== undefined && compareQuantities(amount, most) > 0;
}
