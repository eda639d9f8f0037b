import { Semaphore } from '@trireme/async';
import { messageOf } from '@trireme/base';
import {
  type CancelSignal,
  type DeviceAccess,
  type Logger,
  type NodeFiles,
  type RuntimeFeatures,
  sleep,
  type Time,
} from '@trireme/ports';
import { isServedByClaim } from '@trireme/rules/devices';
import type { Container, Pod, ResourceStatus } from '@trireme/schema/types/core/v1';
import { cdiNames, mergeAccess } from '../../devices/device-access.ts';
import {
  type Assignment,
  chooseDevices,
  type DeviceRequest,
  deviceCandidates,
  deviceRequests,
} from '../../devices/device-choice.ts';
import { podContainers, podUid } from '../../identity.ts';
import type { PodPaths } from '../../pod-paths.ts';
import type { Reason } from '../../sync/memory.ts';
import { createDeviceFile } from './device-file.ts';
import type { DeviceSupply } from './device-supply.ts';
import type { PreparedClaims } from './prepared-claims.ts';

/** The devices that containers have. A container keeps them until its pod ends, also if the kubelet or a plugin restarts. */
export interface DeviceAssignments {
  /** Reads the assignments of the last kubelet. Call it before any pod is admitted. */
  load(): Promise<void>;
  needsDevices(pod: Pod): boolean;
  /** Assigns devices to all containers of a new pod. Returns upstream's refusal if that fails. */
  admit(pod: Pod, signal: CancelSignal): Promise<Reason | undefined>;
  /** Frees the devices of a pod at once. Those of other pods are free when `holdsDevices` is false. */
  release(uid: string): void;
  /** Prepares the devices for one start of a container. Undefined if it has none. Throws if it must not start now. */
  prepare(pod: Pod, container: Container): Promise<DeviceAccess | undefined>;
  of(uid: string): readonly Assignment[];
  /** `allocatedResourcesStatus` by the name of the container. Undefined for a pod without devices. */
  healthOf(pod: Pod): ReadonlyMap<string, readonly ResourceStatus[]> | undefined;
}

export interface DeviceAssignmentsDeps {
  readonly supply: Pick<DeviceSupply, 'has' | 'plugin' | 'devices'>;
  /** Containers also get the devices of their ResourceClaims. */
  readonly claims: Pick<PreparedClaims, 'prepare' | 'devicesOf' | 'healthOf'>;
  /** False for a pod that has ended or is gone. */
  readonly holdsDevices: (uid: string) => boolean;
  readonly features: () => Promise<RuntimeFeatures>;
  readonly files: NodeFiles;
  readonly time: Time;
  readonly logger: Logger;
}

/** A refusal is final, so a new pod waits this long for a plugin that registers again after a restart. */
const pluginWaitMs = 30_000;

export function createDeviceAssignments(
  deps: DeviceAssignmentsDeps,
  paths: PodPaths,
  bootId: string,
): DeviceAssignments {
  const { supply, time } = deps;
  const mutex = new Semaphore(1);
  let assignments: readonly Assignment[] = [];
  const file = createDeviceFile(deps, paths, 'assignments', () => assignments);
  const of = (uid: string) => assignments.filter((each) => each.podUid === uid);
  const isDevice = (resource: string) =>
    supply.has(resource) || assignments.some((each) => each.resource === resource && deps.holdsDevices(each.podUid));
  const requestsIn = (pod: Pod, container: Container) =>
    deviceRequests(container, (resource) => isDevice(resource) && !isServedByClaim(pod, resource));
  const requestsOf = (pod: Pod) => podContainers(pod).flatMap(({ container }) => requestsIn(pod, container));
  const find = (pod: Pod, { container, resource }: DeviceRequest) =>
    of(podUid(pod)).find((each) => each.container === container && each.resource === resource);

  const assign = (pod: Pod, request: DeviceRequest): Promise<Assignment> =>
    mutex.run(async () => {
      const before = find(pod, request);
      if (before?.bootId === bootId) return before;
      const held = assignments.filter((each) => each !== before && deps.holdsDevices(each.podUid));
      const granted = await allocate(supply, pod, request, held, before?.ids);
      const { container, resource } = request;
      const assignment = { podUid: podUid(pod), container, resource, ...granted, bootId };
      assignments = [...held, assignment];
      await file.save().catch((error: unknown) => {
        assignments = assignments.filter((each) => each !== assignment);
        throw error;
      });
      return assignment;
    });

  return {
    async load() {
      assignments = await file.read();
    },
    needsDevices: (pod) => requestsOf(pod).length > 0,
    async admit(pod, signal) {
      const requests = requestsOf(pod);
      const untilMs = time.monotonic() + pluginWaitMs;
      const isMissing = ({ resource }: DeviceRequest) => !supply.plugin(resource);
      while (requests.some(isMissing) && time.monotonic() < untilMs && !signal.aborted) await sleep(time, 250, signal);
      try {
        for (const request of requests) await assign(pod, request);
        return undefined;
      } catch (error) {
        const message = `Allocate failed due to ${messageOf(error)}, which is unexpected`;
        return { reason: 'UnexpectedAdmissionError', message };
      }
    },
    release(uid) {
      assignments = assignments.filter((each) => each.podUid !== uid);
    },
    async prepare(pod, container) {
      const own: Assignment[] = [];
      for (const request of requestsIn(pod, container)) own.push(await assign(pod, request));
      await deps.claims.prepare(pod);
      const claimed = deps.claims.devicesOf(pod, container).flatMap(({ cdiDeviceIds }) => cdiDeviceIds);
      return own.length + claimed.length > 0 ? prepareStart(deps, own, claimed) : undefined;
    },
    of,
    healthOf: (pod) => healthOf(supply, of(podUid(pod)), deps.claims.healthOf(pod)),
  };
}

/** `earlierIds`: the devices of the container before the machine restarted. It gets them again if they are healthy. */
async function allocate(
  supply: DeviceAssignmentsDeps['supply'],
  pod: Pod,
  request: DeviceRequest,
  held: readonly Assignment[],
  earlierIds: readonly string[] | undefined,
): Promise<Pick<Assignment, 'ids' | 'access' | 'needsPreStart'>> {
  const { resource, count } = request;
  const plugin = supply.plugin(resource);
  const candidates = deviceCandidates(pod, request, supply.devices(resource), held);
  if ('problem' in candidates) throw new Error(candidates.problem);
  if (!plugin) throw new Error(`unknown Device Plugin ${resource}`);
  const { reused, free } = candidates;
  let preferred = earlierIds ?? [];
  if (!earlierIds && reused.length < count && plugin.options.getPreferredAllocationAvailable) {
    preferred = await plugin.calls.preferredDevices([...reused, ...free], reused, count).catch((error: unknown) => {
      throw new Error(`device plugin GetPreferredAllocation rpc failed with err: ${messageOf(error)}`);
    });
  }
  const ids = chooseDevices(candidates, preferred, count);
  return { ids, access: await plugin.calls.allocate(ids), needsPreStart: plugin.options.preStartRequired };
}

async function prepareStart(
  { supply, features }: DeviceAssignmentsDeps,
  own: readonly Assignment[],
  claimed: readonly string[],
) {
  const ofClaims = { envs: {}, mounts: [], devices: [], annotations: {}, cdiDevices: claimed };
  const access = mergeAccess([...own.map((assignment) => assignment.access), ofClaims]);
  const names = cdiNames(access);
  if (names.length > 0 && !(await features()).cdiDevices) {
    const remedy = 'Use containerd 1.7.2 or newer with CDI enabled, or CRI-O';
    throw new Error(`the container runtime would ignore the CDI devices ${names.join(', ')}. ${remedy}`);
  }
  for (const { resource, ids, needsPreStart } of own) {
    const plugin = supply.plugin(resource);
    if (!(plugin?.options.preStartRequired ?? needsPreStart)) continue;
    if (!plugin) throw new Error(`the device plugin for ${resource} must prepare each start, and is not connected`);
    await plugin.calls.preStartContainer(ids).catch((error: unknown) => {
      throw new Error(`device plugin PreStartContainer rpc failed with err: ${messageOf(error)}`);
    });
  }
  return access;
}

function healthOf(
  supply: DeviceAssignmentsDeps['supply'],
  own: readonly Assignment[],
  ofClaims: ReturnType<PreparedClaims['healthOf']>,
) {
  if (own.length === 0) return ofClaims;
  const statuses = new Map(ofClaims);
  for (const { container, resource, ids } of own) {
    const health = (id: string): string => {
      if (!supply.plugin(resource)) return 'Unknown';
      return supply.devices(resource).some((device) => device.id === id && device.healthy) ? 'Healthy' : 'Unhealthy';
    };
    const resources = ids.map((id) => ({ resourceID: id, health: health(id) }));
    statuses.set(container, [...(statuses.get(container) ?? []), { name: resource, resources }]);
  }
  return statuses;
}
