import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type { NodePaths } from '@trireme/adapter-containerd';
import type { Supervisor } from '@trireme/adapter-supervisor';
import { thisProgram } from '@trireme/adapter-supervisor';
import { possiblePodCgroups } from '@trireme/kubelet';
import type { Clock, PodWatchdog } from '@trireme/ports';
import { uptimeMs, writeOrder } from './watchdog/watchdog-order.ts';

const name = 'watchdog';

/** The parent of the control groups of all pods of a node. */
export function rootCgroupOf({ cgroupParent }: NodePaths): string {
  return `${cgroupParent}/kubepods`;
}

/** A watchdog in a process that outlives the agent. The process runs only while it has pods. */
export function createProcessWatchdog(clock: Clock, supervisor: Supervisor, paths: NodePaths): PodWatchdog {
  const file = join(paths.state, 'watchdog.json');
  const self = thisProgram();
  const args = [...self.args, name, '--file', file];
  return {
    async arm(podUids, deadlineMs, extendedMs = new Map()) {
      if (podUids.length === 0 && !existsSync(file)) return;
      const cgroupsOf = (uid: string) => possiblePodCgroups(uid, rootCgroupOf(paths));
      // Read the uptime first: a pause between the two readings then makes the deadline earlier, never later.
      const offsetMs = uptimeMs() - clock.monotonic();
      const extended = [...extendedMs].map(([uid, ms]) => ({ cgroups: cgroupsOf(uid), deadlineMs: offsetMs + ms }));
      writeOrder(file, { cgroups: podUids.flatMap(cgroupsOf), deadlineMs: offsetMs + deadlineMs, extended });
      // Call `keep` even without pods: the watchdog of an earlier agent must be adopted before it can be dropped.
      supervisor.keep({ name, command: self.node, args, logFile: join(paths.root, 'logs', 'watchdog.log') });
      if (podUids.length > 0) return;
      await supervisor.drop(name);
      rmSync(file);
    },
  };
}
