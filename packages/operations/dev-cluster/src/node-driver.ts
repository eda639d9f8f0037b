import type { ProcessTasks } from '@trireme/adapter-system';
import type { Progress } from '@trireme/adapter-terminal';
import type { SuspendOptions, Suspension } from '@trireme/kubelet/host';
import type { Time, World } from '@trireme/ports';
import type { NodeSpec } from './cluster-spec.ts';
import type { LaunchAgent } from './daemon/process-specs.ts';

/** Makes and removes the real nodes of one cluster. Each method can be repeated. */
export interface NodeDriver {
  /** Creates all that the agents need, before the keeper starts them. */
  start(progress: Progress): Promise<void>;
  /** Starts the driver's work in the keeper. Returns how to start an agent, unless that is a process of this machine. */
  keep(deps: KeptNodesDeps): Promise<LaunchAgent | undefined>;
  /** Stops the pods in order. No keeper may keep the agents of these nodes. Failures are part of the result. */
  stopPods(time: Time, nodes: readonly NodeSpec[], options: SuspendOptions): Promise<Suspension>;
  /** Removes all that a node has outside its directory. */
  removeNode(name: string): Promise<void>;
  /** Ends all containers; `purge` also removes data outside the cluster's directory. Returns a message for each failed step. */
  remove(purge: boolean): Promise<readonly string[]>;
}

export interface KeptNodesDeps extends World {
  readonly tasks: Pick<ProcessTasks, 'start'>;
}
