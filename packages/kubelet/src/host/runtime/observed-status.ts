import type { ContainerStatus, PodSandboxStatus, PodSandboxSummary } from '@trireme/ports';
import type { ResourceRequirements } from '@trireme/schema/types/core/v1';
import { annotations, labels } from '../../identity.ts';
import type { ObservedContainer, ObservedSandbox } from '../../sync/observed.ts';

export function observedSandbox(summary: PodSandboxSummary, status: PodSandboxStatus): ObservedSandbox {
  const { id, attempt, createdAtMs } = summary;
  return { id, attempt, ready: status.ready, createdAtMs, ips: status.ips, hostNetwork: status.networkMode === 'node' };
}

function resourcesOf(json: string | undefined): ResourceRequirements | undefined {
  return json === undefined ? undefined : (JSON.parse(json) as ResourceRequirements);
}

export function observedContainer(status: ContainerStatus, terminationMessage: string): ObservedContainer {
  return {
    id: status.id,
    sandboxId: status.sandboxId,
    name: status.labels[labels.containerName] ?? status.name,
    state: status.state,
    createdAtMs: status.createdAtMs,
    startedAtMs: status.startedAtMs,
    finishedAtMs: status.finishedAtMs,
    exitCode: status.exitCode,
    reason: status.reason,
    // The runtime's message tells why a container could not be started.
    message: terminationMessage || status.message,
    image: status.image,
    imageRef: status.imageRef,
    hash: status.annotations[annotations.containerHash] ?? '',
    restartCount: Number(status.annotations[annotations.restartCount] ?? status.attempt),
    logPath: status.logPath,
    resources: resourcesOf(status.annotations[annotations.containerResources]),
    podResources: resourcesOf(status.annotations[annotations.podResources]),
  };
}
