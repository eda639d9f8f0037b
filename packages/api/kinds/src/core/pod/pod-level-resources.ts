import { compareQuantities, formatQuantity, semanticEqual, tryParseQuantity } from '@trireme/api-machinery';
import { getOwn, setOwn } from '@trireme/base';
import { containerLimits, containerRequests, containersOf, isPodLevelResource } from '@trireme/rules/pods';
import type { PodSpec } from '@trireme/schema/types/core/v1';

/**
 * Completes `spec.resources` of a pod that sets any of it. A missing request is the sum of the containers' requests, or else the
 * limit. A missing limit is the sum of the containers' limits if each has one. Runs after admission, which may add containers.
 */
export function defaultPodLevelResources(spec: PodSpec): PodSpec {
  const requests: Record<string, string> = { ...spec.resources?.requests };
  const limits: Record<string, string> = { ...spec.resources?.limits };
  const count = (): number => Object.keys(requests).length + Object.keys(limits).length;
  const given = count();
  if (given === 0) return spec;
  const sums = containerLimits(spec);
  for (const [name, sum] of sums) {
    if (name.startsWith('hugepages-') && getOwn(requests, name) === undefined)
      setOwn(limits, name, getOwn(limits, name) ?? formatQuantity(sum));
  }
  for (const [name, sum] of containerRequests(spec)) {
    if (name === 'cpu' || name === 'memory') requests[name] ??= formatQuantity(sum);
  }
  for (const [name, limit] of Object.entries(limits))
    if (isPodLevelResource(name)) setOwn(requests, name, getOwn(requests, name) ?? limit);
  const containers = containersOf(spec);
  for (const [name, text] of Object.entries(requests)) {
    const [sum, request] = [sums.get(name), tryParseQuantity(text)];
    const isBounded = containers.every(({ resources }) => resources?.limits?.[name] !== undefined);
    if (!sum || !request || !isBounded || !isPodLevelResource(name)) continue;
    setOwn(limits, name, getOwn(limits, name) ?? (compareQuantities(request, sum) > 0 ? text : formatQuantity(sum)));
  }
  if (count() === given) return spec;
  return { ...spec, resources: { ...spec.resources, requests, ...(Object.keys(limits).length > 0 && { limits }) } };
}

/** An update keeps the stored `spec.resources` if it lacks them, or differs only by their defaults. */
export function keepPodLevelResources(spec: PodSpec, old: PodSpec): PodSpec {
  if (!old.resources) return spec;
  const completed = (each: PodSpec) => defaultPodLevelResources(each).resources;
  return !spec.resources || semanticEqual(completed(spec), completed(old))
    ? { ...spec, resources: old.resources }
    : spec;
}
