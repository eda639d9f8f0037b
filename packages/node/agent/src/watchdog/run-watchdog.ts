import { killCgroup, readCgroupHierarchies } from '@trireme/adapter-node-os';
import { createSystemWorld } from '@trireme/adapter-system';
import { sleep } from '@trireme/ports';
import { dueCgroups, readOrder, uptimeMs } from './watchdog-order.ts';

const checkMs = 500;

/** Kills all processes in the control groups of the order for as long as its deadline is in the past. Ends with the file. */
export async function runWatchdog(file: string): Promise<void> {
  const { time, logger } = createSystemWorld();
  const hierarchies = await readCgroupHierarchies();
  for (let order = readOrder(file); order; order = readOrder(file)) {
    for (const cgroup of dueCgroups(order, uptimeMs())) {
      const processes = await killCgroup(hierarchies, cgroup);
      if (processes > 0)
        logger.log('warn', 'killed a pod, because the lease of the node has expired', { cgroup, processes });
    }
    await sleep(time, checkMs);
  }
}
