import { removeDirectory, removePodLogs } from '@trireme/adapter-node-os';
import { readProcessTable, type Supervisor } from '@trireme/adapter-supervisor';
import { messageOf } from '@trireme/base';
import { type Logger, sleep, type Time } from '@trireme/ports';
import type { ClusterSpec } from '../cluster-spec.ts';
import { podLimitsMs } from '../down/down-options.ts';
import { end } from '../down/end-processes.ts';
import { driverOf } from '../driver-of.ts';
import { type Home, readSpec } from '../home.ts';
import { processTablesIn } from '../process-statuses.ts';

const everyMs = 1000;
const graceMs = 10_000;

interface Part {
  readonly process: string;
  readonly directory: string;
  readonly nodeName?: string;
}

/** Ends the processes of members and nodes that a command has removed from the spec, and deletes their directories. */
export async function dropRemoved(
  { time, logger, supervisor }: { readonly time: Time; readonly logger: Logger; readonly supervisor: Supervisor },
  home: Home,
  first: ClusterSpec,
  signal: AbortSignal,
): Promise<void> {
  let kept = partsOf(home, first);
  for (await sleep(time, everyMs, signal); !signal.aborted; await sleep(time, everyMs, signal)) {
    // The spec is gone while `down --purge` removes the cluster.
    const spec = readSpec(first.name);
    if (!spec) continue;
    const wanted = partsOf(home, spec);
    for (const part of kept.filter(({ process }) => !wanted.some((each) => each.process === process))) {
      try {
        await supervisor.drop(part.process);
        const driver = driverOf(home, spec);
        if (driver) {
          const nodes = spec.nodes.filter(({ name }) => name === part.nodeName);
          const result = await driver.stopPods(time, nodes, { limitMs: podLimitsMs.keepingData });
          if (result.pods > 0) logger.log('info', 'stopped the pods of a removed node', { ...result });
        }
        for (const table of processTablesIn(part.directory)) {
          for (const each of readProcessTable(table)?.processes ?? []) await end(time, each, graceMs);
        }
        if (part.nodeName !== undefined) {
          await driver?.removeNode(part.nodeName);
          removePodLogs(part.directory);
        }
        await removeDirectory(part.directory);
        logger.log('info', 'ended a removed part of the cluster', { process: part.process });
      } catch (error) {
        logger.log('warn', 'cannot clean up after a removal', { process: part.process, error: messageOf(error) });
      }
    }
    kept = wanted;
  }
}

function partsOf(home: Home, { members, nodes }: ClusterSpec): readonly Part[] {
  return [
    ...members.map(({ ordinal }) => {
      const directory = home.memberDirectory(ordinal);
      return { process: `server-${ordinal}`, directory };
    }),
    ...nodes.flatMap(({ name, removed }, index) => {
      const directory = home.nodeDirectory(name);
      const part = { process: `agent-${index + 1}`, directory };
      return removed ? [] : [{ ...part, nodeName: name }];
    }),
  ];
}
