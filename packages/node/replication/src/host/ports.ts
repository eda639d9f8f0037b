import type { ReplicaAnswer, ReplicaAssignment, ReplicaRequest, ReplicaVersions } from '@trireme/rules/volumes';
import type { LocalCopy } from '../copy-facts.ts';
import type { Step } from '../next-step.ts';

/** The cluster's servers. Both calls throw without a majority. A report that got no answer can still take effect. */
export interface Arbiter {
  versions(signal: AbortSignal): Promise<ReplicaVersions>;
  report(request: ReplicaRequest, signal: AbortSignal): Promise<ReplicaAnswer>;
}

/** The disks and DRBD devices of a node, by the names of their volumes. They outlive the agent. */
export interface CopyDevices {
  /** The results of `save`. */
  saved(): ReadonlyMap<string, ReplicaAssignment>;
  /** Durable when it returns. Undefined forgets a volume without data. */
  save(volume: string, assignment: ReplicaAssignment | undefined): void;
  /** Quick, also while a device is frozen or a step runs. */
  observe(volume: string): LocalCopy;
  /** Uses the saved assignment. One step at a time for each volume, and 'format' beside it. DRBD gets no answer "outdated" after the step has ended. */
  perform(volume: string, step: Step): Promise<void>;
  /** Both calls can be repeated. */
  mount(volume: string, path: string, options: readonly string[]): Promise<void>;
  unmount(volume: string, path: string): Promise<void>;
  growFileSystem(volume: string): Promise<void>;
}
