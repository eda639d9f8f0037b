import { parseResources, type Resources, resourceCount } from '@trireme/api-machinery';
import { fromUtf8 } from '@trireme/base';
import type { Clock, NodeFiles } from '@trireme/ports';
import { containerStatusesOf, podLimits, podRequests } from '@trireme/rules/pods';
import type { Pod } from '@trireme/schema/types/core/v1';
import type { UsageResources } from '@trireme/telemetry';
import { podContainers, podUid } from '../../identity.ts';
import { type InterfaceUsage, interfacesOf, mainInterface } from '../../node/machine-usage.ts';
import type { NodeFacts } from '../../node/node-status.ts';
import { descriptionOf } from '../../records/pod-description.ts';
import type { Reading } from '../../records/usage-totals.ts';
import type { PodSettings } from '../../sandbox/sandbox-config.ts';
import type { ObservedPod } from '../../sync/observed.ts';
import type { PodWorker } from '../pods/pod-worker.ts';
import { readPodGroups } from '../stats/pod-groups.ts';
import type { PodUsage, UsageSample } from '../stats/usage-meter.ts';
import type { VolumeMeter } from '../stats/volume-meter.ts';
import type { Frame, Subject } from './usage-segments.ts';

export interface UsageSamplerDeps {
  readonly files: NodeFiles;
  readonly time: Clock;
  readonly settings: PodSettings;
  readonly facts: NodeFacts;
  readonly volumeUsage: VolumeMeter;
}

/** Turns the kubelet's samples into readings. */
export interface UsageSampler {
  /** Takes the restarts of these pods as known: an earlier kubelet has counted them. */
  adopt(pods: readonly Pod[]): void;
  readings(sample: UsageSample, workers: readonly PodWorker[]): Promise<Frame['rows']>;
  /** Searches through emptyDirs, which can take long. Later readings include the result. */
  measureVolumes(workers: readonly PodWorker[]): Promise<void>;
}

/** Absent numbers are unknown. */
interface Measured {
  readonly nanoCores?: number | undefined;
  readonly memoryBytes?: number | undefined;
  readonly received?: number | undefined;
  readonly sent?: number | undefined;
  readonly diskBytes?: number | undefined;
  readonly restarts: number;
}

/** What the next sample of a pod or of the node needs of the last one. */
interface Tracked {
  /** By container name, with '' for the whole. A subject stays the same object until it changes. */
  readonly subjects: Map<string, Subject>;
  readonly restarts: Map<string, number>;
  /** The object that `subjects` describe. */
  pod?: Pod;
  counters?: (InterfaceUsage & { readonly atMs: number }) | undefined;
  /** A process in the network namespace of the sandbox. */
  network?: { readonly sandboxId: string; readonly processId: number | undefined } | undefined;
  volumeBytes?: number;
}

export function createUsageSampler(deps: UsageSamplerDeps): UsageSampler {
  const { time, facts } = deps;
  const tracked = new Map<string, Tracked>();
  const node: Tracked = { subjects: new Map(), restarts: new Map() };
  const trackedOf = (uid: string): Tracked => {
    const found = tracked.get(uid) ?? { subjects: new Map(), restarts: new Map() };
    tracked.set(uid, found);
    return found;
  };

  return {
    adopt(pods) {
      for (const pod of pods) {
        for (const { name, restartCount } of containerStatusesOf(pod))
          trackedOf(podUid(pod)).restarts.set(name, restartCount);
      }
    },
    async readings({ machine, nodeDisk, pods }, workers) {
      const uids = new Set(workers.map(({ uid }) => uid));
      for (const uid of tracked.keys()) if (!uids.has(uid)) tracked.delete(uid);
      const rows: (readonly [Subject, Measured])[] = [];
      for (const worker of workers) {
        const usage = pods.find(({ pod }) => pod.uid === worker.uid);
        if (usage && worker.active) rows.push(...(await measurePod(deps, trackedOf(worker.uid), worker, usage)));
      }
      const ofPods = rows.filter(([{ container }]) => !container);
      const requested = (name: keyof UsageResources) => sum(ofPods.map(([{ requests }]) => requests[name])) ?? 0;
      const subject = keepSubject(node, '', {
        requests: { cpu: Math.round(requested('cpu') * 1000) / 1000, memory: requested('memory') },
        limits: { cpu: facts.cpus, memory: facts.memoryBytes },
      });
      const measured = {
        nanoCores: machine?.cpuNanoCores,
        memoryBytes: machine?.memory.workingSetBytes,
        ...networkRates(node, machine?.interfaces ?? [], time.monotonic()),
        diskBytes: nodeDisk && nodeDisk.totalBytes - nodeDisk.availableBytes,
        restarts: sum(ofPods.map(([, { restarts }]) => restarts)) ?? 0,
      };
      return [[subject, measured] as const, ...rows].map(([each, values]) => [each, readingOf(values)]);
    },
    async measureVolumes(workers) {
      for (const { uid, pod } of workers.filter(({ active }) => active)) {
        const volumes = pod.spec.volumes?.filter(({ emptyDir }) => emptyDir && !emptyDir.medium) ?? [];
        if (volumes.length === 0) continue;
        const measured = await deps.volumeUsage({ ...pod, spec: { ...pod.spec, volumes } });
        trackedOf(uid).volumeBytes = sum(measured.map(({ usedBytes }) => usedBytes)) ?? 0;
      }
    },
  };
}

async function measurePod(
  deps: UsageSamplerDeps,
  tracked: Tracked,
  { pod, status }: PodWorker,
  usage: PodUsage<number | undefined>,
): Promise<readonly (readonly [Subject, Measured])[]> {
  if (tracked.pod !== pod) describe(tracked, pod, usage.pod, deps.time.now());
  const rows: (readonly [Subject, Measured])[] = [];
  for (const { name, restartCount } of containerStatusesOf({ status })) {
    const restarts = Math.max(0, restartCount - (tracked.restarts.get(name) ?? 0));
    tracked.restarts.set(name, restartCount);
    const subject = tracked.subjects.get(name);
    const running = usage.containers.find(({ container }) => container.name === name);
    if (!subject || (!running && restarts === 0)) continue;
    const logPath = running?.container.logPath;
    const log = logPath?.startsWith('/') ? await deps.files.stat(logPath) : undefined;
    const diskBytes = sum([running?.stats.writableLayer?.usedBytes, log?.sizeBytes]);
    rows.push([
      subject,
      { nanoCores: running?.cpuNanoCores, memoryBytes: running?.stats.memoryWorkingSetBytes, diskBytes, restarts },
    ]);
  }
  const total = (field: keyof Measured) => sum(rows.map(([, measured]) => measured[field]));
  const whole = {
    nanoCores: total('nanoCores'),
    memoryBytes: total('memoryBytes'),
    ...networkRates(tracked, await interfacesOfPod(deps, tracked, usage.pod), deps.time.monotonic()),
    diskBytes: sum([total('diskBytes'), tracked.volumeBytes]),
    restarts: total('restarts') ?? 0,
  };
  return [[tracked.subjects.get('') as Subject, whole], ...rows];
}

function describe(tracked: Tracked, pod: Pod, observed: ObservedPod, nowMs: number): void {
  const now = descriptionOf(pod, observed, nowMs);
  // The first revision stays, so that a change of the status makes no new subjects.
  const description = { ...(tracked.subjects.get('')?.pod ?? now), labels: now.labels };
  tracked.pod = pod;
  keepSubject(tracked, '', { pod: description, requests: amounts(podRequests(pod)), limits: amounts(podLimits(pod)) });
  for (const { container } of podContainers(pod)) {
    const { name, resources } = container;
    const [requests, limits] = [
      amounts(parseResources(resources?.requests)),
      amounts(parseResources(resources?.limits)),
    ];
    keepSubject(tracked, name, { pod: description, container: name, requests, limits });
  }
}

function keepSubject({ subjects }: Tracked, name: string, subject: Subject): Subject {
  const known = subjects.get(name);
  if (known && JSON.stringify(known) === JSON.stringify(subject)) return known;
  subjects.set(name, subject);
  return subject;
}

function amounts(resources: Resources): UsageResources {
  return {
    cpu: resourceCount(resources, 'cpu') / 1000 || undefined,
    memory: resourceCount(resources, 'memory') || undefined,
  };
}

/** Reads one small file. Finding the process costs more, and is done once for a sandbox. */
async function interfacesOfPod(
  { files, settings }: UsageSamplerDeps,
  tracked: Tracked,
  observed: ObservedPod,
): Promise<readonly InterfaceUsage[]> {
  const sandbox = observed.sandboxes.find(({ ready }) => ready);
  if (!sandbox || sandbox.hostNetwork || !files.cgroupUsage) return [];
  if (tracked.network?.sandboxId !== sandbox.id) {
    const groups = await readPodGroups(files, settings.rootCgroup, { ...observed, containers: [] });
    tracked.network = { sandboxId: sandbox.id, processId: groups?.sandbox?.usage.processIds[0] };
    tracked.counters = undefined;
  }
  const { processId } = tracked.network;
  // The process can end at any time.
  const text = processId && (await files.readFile(`/proc/${processId}/net/dev`, 4096).catch(() => undefined));
  return text ? interfacesOf(fromUtf8(text)) : [];
}

function networkRates(
  tracked: Tracked,
  interfaces: readonly InterfaceUsage[],
  atMs: number,
): Pick<Measured, 'received' | 'sent'> {
  const [before, now] = [tracked.counters, mainInterface(interfaces)];
  tracked.counters = now && { ...now, atMs };
  if (!now || before?.name !== now.name || now.rxBytes < before.rxBytes || atMs <= before.atMs) return {};
  const seconds = (atMs - before.atMs) / 1000;
  return {
    received: (now.rxBytes - before.rxBytes) / seconds,
    sent: Math.max(0, now.txBytes - before.txBytes) / seconds,
  };
}

/** Undefined if no value is known. */
function sum(values: readonly (number | undefined)[]): number | undefined {
  return values.reduce((total, value) => (value === undefined ? total : (total ?? 0) + value), undefined);
}

function readingOf({ nanoCores, memoryBytes, received, sent, diskBytes, restarts }: Measured): Reading {
  const scaled = (value: number | undefined, unit: number) => (value === undefined ? null : Math.round(value / unit));
  const [cpu, memory] = [scaled(nanoCores, 1000), scaled(memoryBytes, 1024)];
  return [1, cpu, cpu, memory, memory, scaled(received, 1), scaled(sent, 1), scaled(diskBytes, 1024), restarts];
}
