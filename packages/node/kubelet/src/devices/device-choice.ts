import { resourceCount, validResources } from '@trireme/api-machinery';
import type { DeviceAccess, PluginDevice } from '@trireme/ports';
import type { Container, Pod } from '@trireme/schema/types/core/v1';
import { podContainers } from '../identity.ts';

/** The devices of one resource that one container has. */
export interface Assignment {
  readonly podUid: string;
  readonly container: string;
  readonly resource: string;
  readonly ids: readonly string[];
  /** The plugin's answer. */
  readonly access: DeviceAccess;
  /** The plugin must be called before each start of the container. */
  readonly needsPreStart: boolean;
  /** The boot of the machine in which the plugin answered. Device files and CDI specifications do not outlive it. */
  readonly bootId: string;
}

export interface DeviceRequest {
  readonly container: string;
  readonly resource: string;
  readonly count: number;
}

/** The requests of a container for the resources of device plugins. */
export function deviceRequests(
  container: Container,
  isDevice: (resource: string) => boolean,
): readonly DeviceRequest[] {
  const limits = container.resources?.limits ?? {};
  return Object.keys(limits)
    .filter(isDevice)
    .sort()
    .map((resource) => ({
      container: container.name,
      resource,
      count: resourceCount(validResources(limits), resource),
    }))
    .filter(({ count }) => count > 0);
}

/** The devices that a container gets in any case, and those from which it gets the rest. */
export interface DeviceCandidates {
  readonly reused: readonly string[];
  readonly free: readonly string[];
}

/**
 * The candidates for a request, or upstream's message if there are too few. A container first gets the devices of init containers
 * that have ended before it starts. `held`: the assignments of all pods that have not ended, without that of this request.
 */
export function deviceCandidates(
  pod: Pod,
  { container, resource, count }: DeviceRequest,
  devices: readonly PluginDevice[],
  held: readonly Assignment[],
): DeviceCandidates | { readonly problem: string } {
  const healthy = devices.flatMap(({ id, healthy }) => (healthy ? [id] : []));
  if (healthy.length === 0) {
    return { problem: `no healthy devices present; cannot allocate unhealthy devices ${resource}` };
  }
  const ofResource = held.filter((assignment) => assignment.resource === resource);
  const taken = new Set(ofResource.flatMap(({ ids }) => ids));
  const reusable = reusableIds(pod, container, ofResource);
  const reused = healthy.filter((id) => reusable.has(id)).slice(0, count);
  const free = healthy.filter((id) => !taken.has(id));
  const needed = count - reused.length;
  if (free.length >= needed) return { reused, free };
  return {
    problem: `requested number of devices unavailable for ${resource}. Requested: ${needed}, Available: ${free.length}`,
  };
}

/** The devices of the pod that no container uses while `name` runs. An ordinary init container runs only beside earlier sidecars. */
function reusableIds(pod: Pod, name: string, assignments: readonly Assignment[]): ReadonlySet<string> {
  const containers = podContainers(pod);
  const position = containers.findIndex(({ container }) => container.name === name);
  const ids = new Set<string>();
  const busy = new Set<string>();
  for (const [index, { kind, container }] of containers.entries()) {
    const first = index < position ? kind : containers[position]?.kind;
    const own = assignments.find((each) => each.podUid === pod.metadata.uid && each.container === container.name);
    for (const id of own?.ids ?? []) (first === 'init' ? ids : busy).add(id);
  }
  return new Set([...ids].filter((id) => !busy.has(id)));
}

/** The devices for a request. Preferred devices that are not free are ignored. */
export function chooseDevices(
  { reused, free }: DeviceCandidates,
  preferred: readonly string[],
  count: number,
): readonly string[] {
  return [...new Set([...reused, ...preferred.filter((id) => free.includes(id)), ...free])].slice(0, count);
}
