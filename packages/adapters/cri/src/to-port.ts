import { getOwn } from '@trireme/base';
import {
  type ContainerState,
  type ContainerStats,
  type ContainerStatus,
  type ContainerSummary,
  type ImageInfo,
  type NamespaceMode,
  type PodSandboxStatus,
  type PodSandboxSummary,
  RuntimeError,
} from '@trireme/ports';
import type {
  ContainerMessage,
  ContainerStatusMessage,
  FilesystemMessage,
  ImageMessage,
  SandboxMessage,
  SandboxStatusMessage,
  StatsMessage,
} from './messages.ts';

// Converts CRI messages to values of the port.

/** CRI uses nanoseconds. As doubles they are exact to less than a microsecond. For "never", cri-dockerd has a negative number. */
const milliseconds = (nanoseconds: number): number => Math.max(0, Math.floor(nanoseconds / 1e6));

const states: Readonly<Record<string, ContainerState>> = {
  CONTAINER_CREATED: 'created',
  CONTAINER_RUNNING: 'running',
  CONTAINER_EXITED: 'exited',
};

const modes: Readonly<Record<string, NamespaceMode>> = {
  POD: 'pod',
  CONTAINER: 'container',
  NODE: 'node',
  TARGET: 'target',
};

export function sandboxStatusOf(message: SandboxStatusMessage): PodSandboxStatus {
  const { network } = message;
  const ips = network?.ip ? [network.ip, ...(network.additionalIps ?? []).map(({ ip }) => ip)] : [];
  return {
    id: message.id,
    ready: message.state === 'SANDBOX_READY',
    createdAtMs: milliseconds(message.createdAt),
    ips,
    networkMode: getOwn(modes, message.linux?.namespaces?.options?.network ?? 'POD') ?? 'pod',
  };
}

export function sandboxSummaryOf(message: SandboxMessage): PodSandboxSummary {
  return {
    id: message.id,
    name: message.metadata?.name ?? '',
    namespace: message.metadata?.namespace ?? '',
    uid: message.metadata?.uid ?? '',
    attempt: message.metadata?.attempt ?? 0,
    ready: message.state === 'SANDBOX_READY',
    createdAtMs: milliseconds(message.createdAt),
    labels: message.labels,
    annotations: message.annotations,
  };
}

export function containerSummaryOf(message: ContainerMessage): ContainerSummary {
  return {
    id: message.id,
    sandboxId: message.podSandboxId,
    name: message.metadata?.name ?? '',
    attempt: message.metadata?.attempt ?? 0,
    state: getOwn(states, message.state) ?? 'unknown',
    createdAtMs: milliseconds(message.createdAt),
    labels: message.labels,
    annotations: message.annotations,
  };
}

/** CRI's status does not name the sandbox, so the caller provides it. */
export function containerStatusOf(message: ContainerStatusMessage, sandboxId: string): ContainerStatus {
  return {
    ...containerSummaryOf({ ...message, podSandboxId: sandboxId }),
    startedAtMs: milliseconds(message.startedAt),
    finishedAtMs: milliseconds(message.finishedAt),
    exitCode: message.exitCode,
    reason: message.reason,
    message: message.message,
    image: message.image?.image ?? '',
    imageRef: message.imageRef,
    logPath: message.logPath,
  };
}

export function imageInfoOf(message: ImageMessage): ImageInfo {
  return {
    id: message.id,
    repoTags: message.repoTags ?? [],
    repoDigests: message.repoDigests ?? [],
    sizeBytes: message.size,
    uid: message.uid?.value,
    username: message.username === '' ? undefined : message.username,
    pinned: message.pinned || undefined,
  };
}

export function statsOf(message: StatsMessage): ContainerStats {
  return {
    containerId: message.attributes?.id ?? '',
    timestampMs: milliseconds(message.cpu?.timestamp ?? message.memory?.timestamp ?? 0),
    cpuCoreNanoSeconds: message.cpu?.usageCoreNanoSeconds?.value ?? 0,
    memoryWorkingSetBytes: message.memory?.workingSetBytes?.value ?? 0,
    memoryUsageBytes: message.memory?.usageBytes?.value,
    memoryRssBytes: message.memory?.rssBytes?.value,
    // containerd reports 0 for a container without a limit.
    memoryAvailableBytes: message.memory?.availableBytes?.value || undefined,
    pageFaults: message.memory?.pageFaults?.value,
    majorPageFaults: message.memory?.majorPageFaults?.value,
    swapUsageBytes: message.swap?.swapUsageBytes?.value,
    swapAvailableBytes: message.swap?.swapAvailableBytes?.value,
    writableLayer: message.writableLayer ? filesystemOf(message.writableLayer) : undefined,
  };
}

export function filesystemOf(message: FilesystemMessage): {
  mountpoint: string;
  usedBytes: number;
  inodesUsed: number;
} {
  return {
    mountpoint: message.fsId?.mountpoint ?? '',
    usedBytes: message.usedBytes?.value ?? 0,
    inodesUsed: message.inodesUsed?.value ?? 0,
  };
}

/** Throws if the answer lacks its main message. */
export function requirePart<T>(part: T | null, what: string): T {
  if (part === null) throw new RuntimeError('failed', `read ${what}: the runtime's answer is empty`);
  return part;
}
