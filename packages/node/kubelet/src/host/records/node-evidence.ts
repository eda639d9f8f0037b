import { fromUtf8 } from '@trireme/base';
import type { Clock, NodeFiles } from '@trireme/ports';
import { containersOf } from '@trireme/rules/pods';
import type { Pod } from '@trireme/schema/types/core/v1';
import type { Evidence, Lookup, MountSpace, PodEvidence, RouteEvidence } from '@trireme/telemetry';
import { volumeDirectory } from '../../pod-paths.ts';
import { failedLookups } from '../../records/failed-lookups.ts';
import { type TrackedHits, trackHits } from '../../records/limit-hits.ts';
import { possiblePodCgroups } from '../../sandbox/pod-cgroups.ts';
import type { PodSettings } from '../../sandbox/sandbox-config.ts';
import { type ObservedPod, runningContainers } from '../../sync/observed.ts';
import type { KubeletOptions } from '../kubelet-options.ts';
import type { PodManager } from '../pods/pod-manager.ts';
import type { PodWorker } from '../pods/pod-worker.ts';
import type { RuntimeView } from '../runtime/runtime-view.ts';
import { HttpRefusal } from '../server/http-answers.ts';
import { type PodGroups, readPodGroups } from '../stats/pod-groups.ts';
import type { VolumeGauge } from '../volumes/volume-gauge.ts';

interface EvidenceDeps extends Pick<KubeletOptions, 'askNeighbour'> {
  readonly files: NodeFiles;
  readonly time: Clock;
  readonly settings: PodSettings;
  readonly view: RuntimeView;
  readonly pods: PodManager;
  readonly volumeGauge: Pick<VolumeGauge, 'of'>;
  readonly node: string;
}

/** By container name. `parent`: the control group of the pod. */
type TrackedPod = Map<string, TrackedHits & { readonly parent: string }>;

/** What the node can tell `why`. `sample` reads two small files for each container; all else is read on request. */
export function createNodeEvidence(deps: EvidenceDeps) {
  const { files, time, settings, view, pods, node } = deps;
  const tracked = new WeakMap<PodWorker, TrackedPod>();

  const track = async (worker: PodWorker, observed: ObservedPod | undefined): Promise<TrackedPod> => {
    const own: TrackedPod = tracked.get(worker) ?? new Map();
    tracked.set(worker, own);
    for (const container of observed ? runningContainers(observed) : []) {
      const known = own.get(container.name)?.parent;
      for (const parent of known ? [known] : possiblePodCgroups(worker.uid, settings.rootCgroup)) {
        const hits = await files.cgroupLimitHits?.(`${parent}/${container.id}`);
        if (hits)
          own.set(container.name, { ...trackHits(own.get(container.name), container, hits, time.now()), parent });
      }
    }
    return own;
  };
  const ofPod = async (worker: PodWorker): Promise<Evidence> => {
    const observed = await view.known(worker.uid);
    const groups = observed && (await readPodGroups(files, settings.rootCgroup, observed));
    const lookups = await lookupsOf(deps, worker.pod, observed);
    const item: PodEvidence = {
      containers: [...(await track(worker, observed)).values()].map(({ evidence }) => evidence),
      mounts: await mountsOf(deps, worker, groups),
      locks: observed && groups ? await locksOf(deps, worker, observed, groups) : [],
      failedLookups: lookups ?? [],
      processes: groups?.pod.usage.processes,
    };
    const isUnmeasured = observed && runningContainers(observed).length > 0 && item.containers.length === 0;
    const gaps = [
      ...(lookups ? [] : ['it has all but the lookups of this pod']),
      ...(isUnmeasured ? ['it cannot see the control groups of this pod'] : []),
    ];
    return { items: [item], unread: gaps.map((message) => ({ node, message })) };
  };

  return {
    async sample(): Promise<void> {
      for (const worker of files.cgroupLimitHits ? pods.list() : []) await track(worker, await view.known(worker.uid));
    },
    async of(namespace: string, kind: string, name: string): Promise<Evidence> {
      if (!files.cgroupLimitHits) throw new HttpRefusal(409, 'it is simulated');
      if (kind === 'Pod') {
        const worker = pods.find(namespace, name);
        if (!worker) throw new HttpRefusal(409, 'it does not have the pod');
        return await ofPod(worker);
      }
      const item = await deps.askNeighbour?.('http', `${kind} ${namespace}/${name}`);
      if (!item) throw new HttpRefusal(409, 'its HTTP proxy does not answer');
      return { items: [item as RouteEvidence], unread: [] };
    },
  };
}

/** Undefined if the pod does not ask the node's DNS from an address of its own, or if that server does not answer. */
async function lookupsOf(
  { askNeighbour, settings }: EvidenceDeps,
  { metadata, spec }: Pod,
  observed: ObservedPod | undefined,
): Promise<readonly Lookup[] | undefined> {
  // The address of a sandbox that has ended can belong to another pod by now.
  const sandbox = observed?.sandboxes.find(({ ready }) => ready);
  if (!sandbox || sandbox.hostNetwork || spec.dnsPolicy === 'Default' || spec.dnsPolicy === 'None') return undefined;
  const answers = await Promise.all(sandbox.ips.map((address) => askNeighbour?.('proxy', address)));
  if (answers.includes(undefined)) return undefined;
  const own = (answers.flat() as readonly Lookup[]).filter(({ lastMs }) => lastMs >= sandbox.createdAtMs);
  return failedLookups(own, `${metadata.namespace}.svc.${settings.clusterDns.domain}`);
}

/** Leaves out host paths and network file systems, whose measurement can hang. */
async function mountsOf(
  { files, settings, volumeGauge }: EvidenceDeps,
  { pod, uid }: PodWorker,
  groups: PodGroups | undefined,
): Promise<readonly MountSpace[]> {
  // The sandbox has the pod's shared memory, and its root is on the disk that has the roots of all containers.
  const [processId] = pod.spec.runtimeClassName ? [] : (groups?.sandbox?.usage.processIds ?? []);
  const places = [
    ...(pod.spec.volumes ?? [])
      .filter(({ emptyDir }) => emptyDir)
      .map((volume) => [{ volume: volume.name }, volumeDirectory(settings, uid, volume)] as const),
    ...(processId ? ['/', '/dev/shm'] : []).map((path) => [{ path }, `/proc/${processId}/root${path}`] as const),
  ];
  const mounts: MountSpace[] = volumeGauge.of(uid).map(({ name, space }) => ({ volume: name, ...space }));
  for (const [name, path] of places) {
    const space = await files.spaceOf?.(path).catch(() => undefined);
    if (space) mounts.push({ ...name, ...space });
  }
  return mounts;
}

const maxProcesses = 8;
const maxDescriptors = 128;

/** One locked file for each mount of a shared claim. */
async function locksOf(
  { files, pods }: EvidenceDeps,
  { pod, uid }: PodWorker,
  observed: ObservedPod,
  groups: PodGroups,
): Promise<PodEvidence['locks']> {
  const shared = pods
    .list()
    .filter((other) => other.uid !== uid && other.pod.metadata.namespace === pod.metadata.namespace)
    .flatMap((other) => (other.pod.spec.volumes ?? []).map((volume) => volume.persistentVolumeClaim?.claimName));
  const locks: PodEvidence['locks'][number][] = [];
  for (const { id, name } of runningContainers(observed)) {
    const processIds = groups.containers.get(id)?.usage.processIds.slice(0, maxProcesses) ?? [];
    let locked: readonly string[] | undefined;
    for (const mount of containersOf(pod.spec).find((each) => each.name === name)?.volumeMounts ?? []) {
      const claim = pod.spec.volumes?.find((volume) => volume.name === mount.name)?.persistentVolumeClaim?.claimName;
      if (!claim || !shared.includes(claim)) continue;
      // A process can end at any time.
      locked ??= (await Promise.all(processIds.map((each) => lockedFiles(files, each).catch(() => [])))).flat();
      const path = locked.find((each) => `${each}/`.startsWith(mount.mountPath.replace(/\/?$/, '/')));
      if (path) locks.push({ claim, path });
    }
  }
  return locks;
}

async function lockedFiles(files: NodeFiles, processId: number): Promise<readonly string[]> {
  const paths: string[] = [];
  for (const descriptor of await files.list(`/proc/${processId}/fdinfo`, maxDescriptors)) {
    const info = await files.readFile(`/proc/${processId}/fdinfo/${descriptor}`, 512);
    const path =
      info && /^lock:.* WRITE /m.test(fromUtf8(info)) && (await files.readLink(`/proc/${processId}/fd/${descriptor}`));
    if (path) paths.push(path);
  }
  return paths;
}
