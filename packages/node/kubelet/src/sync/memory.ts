import { backoffMs } from '@trireme/base';
import type { Container, PodStatus, ResourceRequirements } from '@trireme/schema/types/core/v1';
import type { Allocation } from './allocation.ts';
import type { Backoff } from './backoff.ts';
import type { ProbeVerdicts } from './probe-state.ts';

/**
 * What a kubelet knows about a pod beyond the API and the runtime. A restart may lose all of it: the next kubelet mounts
 * volumes again, which keeps their content, probes again and starts delays over.
 */
export interface PodMemory {
  readonly volumesMounted: boolean;
  /** Why containers could not be started, by name. A start removes the entry. */
  readonly waiting: Readonly<Record<string, Waiting>>;
  /** By container name and hash. */
  readonly crashBackoff: Readonly<Record<string, Backoff>>;
  /** The image and resources of each container at the last plan, by name. A change ends the container's delays. */
  readonly specs?: Readonly<Record<string, string>> | undefined;
  /** Results of probes, by container id. */
  readonly verdicts: Readonly<Record<string, ProbeVerdicts>>;
  /** By image name as in the pod's spec. */
  readonly imageBackoff: Readonly<Record<string, Backoff>>;
  /** Ids of containers that were killed because their spec changed. They are started again under any restart policy. */
  readonly replaced: readonly string[];
  /** The resources of containers that were resized while they ran, by container id. */
  readonly resized: Readonly<Record<string, ContainerSize>>;
  /** The resources that the control group of the pod was set for. Undefined: those of the spec. */
  readonly actuated: Allocation | undefined;
  /** The last failure of a resize that is not complete. A new `generation` of the spec is tried before `retryAtMs`. */
  readonly resizeError:
    | { readonly message: string; readonly generation: number | undefined; readonly retryAtMs: number }
    | undefined;
  /** The last reported step of a resize that is not complete. `generation`: that of the pod's spec. */
  readonly resize: { readonly phase: string; readonly generation: number } | undefined;
  /** Set if the kubelet ends the pod: refused, past its deadline, or evicted. */
  readonly failure: Failure | undefined;
  /** Set if the node evicts a pod that is ending already, or shuts down meanwhile. */
  readonly maxGraceSeconds?: number | undefined;
  /** A plan has decided that no container starts again. Exit codes no longer match restart rules. */
  readonly isEnding?: boolean | undefined;
  /** No sandbox is created before this time. */
  readonly sandboxRetryAtMs: number;
  readonly sandboxFailures: number;
  /** Nothing of the pod runs, and its volumes are unmounted. */
  readonly tornDown: boolean;
  /** Nothing of the pod is left on the node. */
  readonly removed: boolean;
  /** As last computed. Conditions take their transition times from it. */
  readonly status: PodStatus | undefined;
}

export interface ContainerSize {
  readonly own: ResourceRequirements;
  /** Pod-level resources. Their limits apply if the container has none. */
  readonly shared: ResourceRequirements;
}

export interface Reason {
  readonly reason: string;
  readonly message: string;
}

export interface Failure extends Reason {
  /**
   * Set if the node evicts the pod or shuts down: the longest grace period of the containers. The pod then has the condition
   * DisruptionTarget, unless `isOwnFault`.
   */
  readonly maxGraceSeconds?: number | undefined;
  /** The pod exceeded a limit of its own. A Job must count this failure, because the next pod would do the same. */
  readonly isOwnFault?: boolean | undefined;
}

export interface Waiting extends Reason {
  readonly sinceMs: number;
  /** The next attempt is not before this time. */
  readonly retryAtMs: number;
  /** Set after a failed pull. */
  readonly pull?: FailedPull | undefined;
}

export interface FailedPull {
  /** The image of the container, or of one of its volumes. */
  readonly request: Pick<Container, 'name' | 'image' | 'imagePullPolicy'>;
  /** The credentials that were tried. */
  readonly credentialHashes: readonly string[];
}

export const emptyMemory: PodMemory = {
  volumesMounted: false,
  waiting: {},
  crashBackoff: {},
  imageBackoff: {},
  verdicts: {},
  replaced: [],
  resized: {},
  actuated: undefined,
  resizeError: undefined,
  resize: undefined,
  failure: undefined,
  sandboxRetryAtMs: 0,
  sandboxFailures: 0,
  tornDown: false,
  removed: false,
  status: undefined,
};

export function withWaiting(memory: PodMemory, name: string, waiting: Waiting): PodMemory {
  return { ...memory, waiting: { ...memory.waiting, [name]: waiting } };
}

export function withoutWaiting(memory: PodMemory, name: string): PodMemory {
  if (!Object.hasOwn(memory.waiting, name)) return memory;
  const { [name]: _gone, ...waiting } = memory.waiting;
  return { ...memory, waiting };
}

export function withSandboxFailure(memory: PodMemory, nowMs: number): PodMemory {
  const sandboxFailures = memory.sandboxFailures + 1;
  const delayMs = backoffMs(sandboxFailures, { initialMs: 1000, maxMs: 60_000 });
  return { ...memory, sandboxFailures, sandboxRetryAtMs: nowMs + delayMs };
}

export function withSandbox(memory: PodMemory, actuated: Allocation): PodMemory {
  return { ...memory, actuated, sandboxFailures: 0, sandboxRetryAtMs: 0 };
}

export function withVerdicts(memory: PodMemory, containerId: string, verdicts: ProbeVerdicts): PodMemory {
  return {
    ...memory,
    verdicts: { ...memory.verdicts, [containerId]: { ...memory.verdicts[containerId], ...verdicts } },
  };
}
