import { isControlledBy } from '@trireme/api-machinery';
import { Semaphore } from '@trireme/async';
import { messageOf } from '@trireme/base';
import type { ApiClient } from '@trireme/client';
import type {
  CancelSignal,
  ClaimedDevice,
  ClaimIdentity,
  Logger,
  NodeFiles,
  PreparedDevice,
  Time,
} from '@trireme/ports';
import {
  type ClaimUse,
  claimUsesOf,
  type DeviceClaimName,
  deviceClaimsOf,
  deviceIdOf,
  isReservedForPod,
} from '@trireme/rules/devices';
import { resourceclaims } from '@trireme/schema/resources';
import type { Container, Pod, ResourceStatus } from '@trireme/schema/types/core/v1';
import type { ResourceClaim } from '@trireme/schema/types/resource/v1';
import { podContainers, podUid } from '../../identity.ts';
import type { PodPaths } from '../../pod-paths.ts';
import { callApi } from '../call-api.ts';
import type { ClaimDriverRegistry } from './claim-driver-registry.ts';
import { createDeviceFile } from './device-file.ts';

/** The ResourceClaims that drivers have prepared for the pods of this node. Pods share a claim until the last of them ends. */
export interface PreparedClaims {
  /** Reads the claims of the last kubelet. Call it before any pod gets a worker. */
  load(): Promise<void>;
  /** Has the drivers prepare all claims of the pod, unless they did since the machine started. Throws if the pod must wait. */
  prepare(pod: Pod, signal?: CancelSignal): Promise<void>;
  /** The containers of the pod have ended. Throws if a driver has not taken its devices back. */
  release(uid: string): Promise<void>;
  /** Whether a driver may still have devices prepared for the pod. */
  holds(uid: string): boolean;
  /** The uids for which `holds` is true. */
  holders(): readonly string[];
  devicesOf(pod: Pod, container: Container): readonly ClaimedDevice[];
  /** `allocatedResourcesStatus` by the name of the container. Undefined for a pod without claims. */
  healthOf(pod: Pod): ReadonlyMap<string, readonly ResourceStatus[]> | undefined;
}

export interface PreparedClaimsDeps {
  /** Undefined on a simulated node, where an allocated claim needs no driver. */
  readonly drivers: Pick<ClaimDriverRegistry, 'driver' | 'healthOf'> | undefined;
  readonly client: ApiClient;
  readonly files: NodeFiles;
  readonly time: Time;
  readonly logger: Logger;
}

/** An entry of the file. It is written before a driver is called, so that no crash leaves a device prepared for ever. */
interface ClaimRecord extends ClaimIdentity {
  readonly podUids: readonly string[];
  readonly drivers: readonly string[];
  readonly devices: readonly (PreparedDevice & { readonly driver: string })[];
  /** Absent until all drivers have prepared the claim, and again once the first is asked to unprepare it. */
  readonly bootId?: string | undefined;
}

const keyOf = ({ namespace, name }: Pick<ClaimIdentity, 'namespace' | 'name'>): string => `${namespace}/${name}`;

export function createPreparedClaims(deps: PreparedClaimsDeps, paths: PodPaths, bootId: string): PreparedClaims {
  const { drivers } = deps;
  const records = new Map<string, ClaimRecord>();
  const exclusively = createMutexes();
  const file = createDeviceFile(deps, paths, 'claims', () => [...records.values()]);
  const save = (record: ClaimRecord): Promise<void> => {
    records.set(keyOf(record), record);
    return file.save();
  };
  const recordsOf = (uid: string) => [...records.values()].filter(({ podUids }) => podUids.includes(uid));

  const prepareOne = async (pod: Pod, wanted: DeviceClaimName, signal: CancelSignal | undefined): Promise<void> => {
    const [{ namespace = '' }, { name, entry }] = [pod.metadata, wanted];
    if (!name) throw new Error(`the ResourceClaim for "${entry}" is not created yet`);
    await exclusively(keyOf({ namespace, name }), async () => {
      const known = records.get(keyOf({ namespace, name }));
      if (known?.bootId === bootId && known.podUids.includes(podUid(pod))) return;
      const { metadata, status } = await readClaim(deps, pod, name, wanted.isGenerated);
      if (!drivers || signal?.aborted) return;
      if (known && known.uid !== metadata.uid) {
        throw new Error(
          `old ResourceClaim with same name ${name} and different UID ${known.uid} still exists (previous pod force-deleted?!)`,
        );
      }
      const results = status?.allocation?.devices?.results ?? [];
      const podUids = [...new Set([...(known?.podUids ?? []), podUid(pod)])];
      if (known?.bootId === bootId) {
        // After a forced deletion, a claim can get other devices while its last pod still runs here.
        const isSame = known.devices.every(({ driver, poolName, deviceName }) =>
          results.some((each) => each.driver === driver && each.pool === poolName && each.device === deviceName),
        );
        if (!isSame)
          throw new Error(`ResourceClaim ${name} is still prepared with the devices of an earlier allocation`);
        return save({ ...known, podUids });
      }
      const calls = [...new Set(results.map(({ driver }) => driver))].map(
        (driver) => [driver, drivers.driver(driver)] as const,
      );
      const names = [...new Set([...(known?.drivers ?? []), ...calls.map(([driver]) => driver)])];
      const record = { namespace, name, uid: metadata.uid ?? '', podUids, drivers: names, devices: [] };
      await save(record);
      const devices: ClaimRecord['devices'][number][] = [];
      for (const [driver, own] of calls)
        devices.push(...(await own.prepare(record)).map((each) => ({ ...each, driver })));
      await save({ ...record, devices, bootId });
    });
  };

  const releaseOne = (key: string, uid: string): Promise<void> =>
    exclusively(key, async () => {
      const record = records.get(key);
      if (!record?.podUids.includes(uid)) return;
      if (record.podUids.length > 1) return save({ ...record, podUids: record.podUids.filter((each) => each !== uid) });
      if (record.bootId) await save({ ...record, bootId: undefined });
      for (const driver of record.drivers) await drivers?.driver(driver).unprepare(record);
      records.delete(key);
      await file.save();
    });

  const devicesFor = (pod: Pod, { claimName, request }: ClaimUse): readonly ClaimedDevice[] => {
    const claimNamespace = pod.metadata.namespace ?? '';
    const record = records.get(keyOf({ namespace: claimNamespace, name: claimName }));
    const isMeant = ({ requestNames }: PreparedDevice): boolean =>
      !request || requestNames.length === 0 || requestNames.some((each) => baseOf(each) === baseOf(request));
    const devices = record?.podUids.includes(podUid(pod)) ? record.devices.filter(isMeant) : [];
    return devices.map((device) => ({ ...device, claimName, claimNamespace }));
  };
  const statusOf = (pod: Pod, use: ClaimUse): readonly ResourceStatus[] => {
    const all = devicesFor(pod, use).map(({ driver, poolName: pool, deviceName: device, cdiDeviceIds }) => {
      const id = deviceIdOf({ driver, pool, device });
      const { health = 'Unknown', message } = drivers?.healthOf(id) ?? {};
      return { resourceID: cdiDeviceIds[0] ?? id, health, ...(message && { message }) };
    });
    const resources = [...new Map(all.map((each) => [each.resourceID, each])).values()];
    return use.statusName && resources.length > 0 ? [{ name: use.statusName, resources }] : [];
  };
  const holds = (uid: string): boolean => records.size > 0 && recordsOf(uid).length > 0;

  return {
    async load() {
      for (const record of await file.read()) records.set(keyOf(record), record);
    },
    prepare: (pod, signal) => settleAll(deviceClaimsOf(pod).map((wanted) => prepareOne(pod, wanted, signal))),
    release: (uid) => settleAll(recordsOf(uid).map((record) => releaseOne(keyOf(record), uid))),
    holds,
    holders: () => [...new Set([...records.values()].flatMap(({ podUids }) => podUids))],
    devicesOf: (pod, container) => claimUsesOf(pod, container).flatMap((use) => devicesFor(pod, use)),
    healthOf(pod) {
      if (!holds(podUid(pod))) return undefined;
      const byContainer = podContainers(pod).map(
        ({ container }) => [container.name, claimUsesOf(pod, container).flatMap((use) => statusOf(pod, use))] as const,
      );
      return new Map(byContainer.filter(([, statuses]) => statuses.length > 0));
    },
  };
}

/** The request of 'request/subrequest'. */
const baseOf = (request: string): string | undefined => request.split('/')[0];

async function readClaim(
  { client, time }: PreparedClaimsDeps,
  pod: Pod,
  name: string,
  isGenerated: boolean,
): Promise<ResourceClaim> {
  const { namespace, name: podName, uid } = pod.metadata;
  const claim = await callApi(time, 'read a claim', (signal) =>
    client.resource(resourceclaims).get({ name, namespace }, { signal }),
  ).catch((error: unknown) => {
    throw new Error(`fetch ResourceClaim ${name}: ${messageOf(error)}`);
  });
  if (isReservedForPod(claim, pod) && (!isGenerated || isControlledBy(claim, uid))) return claim;
  throw new Error(`pod ${podName} (${uid}) is not allowed to use ResourceClaim ${name} (${claim.metadata.uid})`);
}

/** One claim that fails must not end the wait for the others. */
async function settleAll(work: readonly Promise<void>[]): Promise<void> {
  for (const result of await Promise.allSettled(work)) if (result.status === 'rejected') throw result.reason;
}

/** Runs the tasks of one key one after another. */
function createMutexes(): (key: string, task: () => Promise<void>) => Promise<void> {
  const mutexes = new Map<string, { readonly mutex: Semaphore; users: number }>();
  return async (key, task) => {
    const entry = mutexes.get(key) ?? { mutex: new Semaphore(1), users: 0 };
    mutexes.set(key, entry);
    entry.users++;
    try {
      await entry.mutex.run(task);
    } finally {
      if (--entry.users === 0) mutexes.delete(key);
    }
  };
}
