import type { Clock, NodeFiles } from '@trireme/ports';
import { containersOf } from '@trireme/rules/pods';
import type { Pod } from '@trireme/schema/types/core/v1';
import type { Evidence, Lookup, MountSpace, PodEvidence, RouteEvidence } from '@trireme/telemetry';
import { episodeGapMs } from '@trireme/telemetry';
import { volumeDirectory } from '../../pod-paths.ts';
import type { ContainerNotes } from '../../records/container-notes.ts';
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
import { connectingTo, filesInUse } from './process-files.ts';

interface EvidenceDeps extends Pick<KubeletOptions, 'askNeighbour'> {
  readonly files: NodeFiles;
  readonly time: Clock;
  readonly settings: PodSettings;
  readonly view: RuntimeView;
  readonly pods: PodManager;
  readonly volumeGauge: Pick<VolumeGauge, 'of'>;
  readonly node: string;
  readonly notes: ContainerNotes;
}

/** By container name. `parent`: the control group of the pod. */
type TrackedPod = Map<string, TrackedHits & { readonly parent: string }>;

/** What the node can tell `why`. `sample` reads two small files for each container; all else is read on request. */
export function createNodeEvidence(deps: EvidenceDeps) {
  const { files, time, settings, view, pods, node, notes } = deps;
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
    const { pod, uid } = worker;
    const lookups = await lookupsOf(deps, pod, observed);
    const queries = typeof lookups === 'string' ? [] : lookups;
    const hits = await track(worker, observed);
    for (const { evidence } of hits.values()) notes.add(uid, evidence);
    // The processes and sockets of another runtime, and the sockets of the node, are not the pod's.
    const visible = pod.spec.runtimeClassName ? undefined : groups;
    const running = observed ? runningContainers(observed) : [];
    const used = await Promise.all(
      running.map(async ({ id, name }) => ({
        container: name,
        ...(await filesInUse(files, visible?.containers.get(id)?.usage.processIds ?? [])),
      })),
    );
    const [sandboxId] = pod.spec.hostNetwork ? [] : (visible?.sandbox?.usage.processIds ?? []);
    const suffix = `.svc.${settings.clusterDns.domain}`;
    const found = queries.filter(
      ({ name, code, lastMs }) => code === 'NOERROR' && name.endsWith(suffix) && time.now() - lastMs < episodeGapMs,
    );
    const item: PodEvidence = {
      containers: notes.of(uid),
      mounts: await mountsOf(deps, worker, groups),
      locks: used.flatMap(({ container, locked }) => locksOf(pod, container, locked)),
      files: used.map(({ locked: _, ...rest }) => rest),
      failedLookups: failedLookups(queries, `${pod.metadata.namespace}${suffix}`),
      peers: [
        ...(sandboxId ? await connectingTo(files, sandboxId) : []),
        ...found.toReversed().map(({ name }) => ({ host: name })),
      ],
      processes: groups?.pod.usage.processes,
    };
    const unread = [
      ...(typeof lookups === 'string'
        ? [{ node, message: 'it has all but the lookups of this pod', isMoot: lookups === 'unused' }]
        : []),
      ...(running.length > 0 && hits.size === 0
        ? [{ node, message: 'it cannot see the control groups of this pod' }]
        : []),
    ];
    return { items: [item], unread };
  };

  return {
    async sample(): Promise<void> {
      if (!files.cgroupLimitHits) return;
      notes.keepOnly(new Set(pods.list().map(({ uid }) => uid)));
      for (const worker of pods.list()) await track(worker, await view.known(worker.uid));
    },
    async of(namespace: string, kind: string, name: string): Promise<Evidence> {
      if (!files.cgroupLimitHits) return { items: [], unread: [{ node, message: 'it is simulated', isMoot: true }] };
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

/** 'unused': the pod does not ask the node's DNS from an address of its own. 'silent': that server does not answer. */
async function lookupsOf(
  { askNeighbour }: EvidenceDeps,
  { spec }: Pod,
  observed: ObservedPod | undefined,
): Promise<readonly Lookup[] | 'unused' | 'silent'> {
  // The address of a sandbox that has ended can belong to another pod by now.
  const sandbox = observed?.sandboxes.find(({ ready }) => ready);
  if (!sandbox || sandbox.hostNetwork || spec.dnsPolicy === 'Default' || spec.dnsPolicy === 'None') return 'unused';
  const answers = await Promise.all(sandbox.ips.map((address) => askNeighbour?.('proxy', address)));
  if (answers.includes(undefined)) return 'silent';
  return (answers.flat() as readonly Lookup[]).filter(({ lastMs }) => lastMs >= sandbox.createdAtMs);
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

/** One locked file for each mount of a claim. */
function locksOf({ spec }: Pod, container: string, locked: readonly string[]): PodEvidence['locks'] {
  return (containersOf(spec).find(({ name }) => name === container)?.volumeMounts ?? []).flatMap((mount) => {
    const claim = spec.volumes?.find(({ name }) => name === mount.name)?.persistentVolumeClaim?.claimName;
    const path = locked.find((each) => `${each}/`.startsWith(mount.mountPath.replace(/\/?$/, '/')));
    return claim && path ? { claim, path } : [];
  });
}
