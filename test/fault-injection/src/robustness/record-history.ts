import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createNodeDisk } from '@trireme/adapter-disk';
import { utf8 } from '@trireme/base';
import { eventually } from '@trireme/programs';
import { createLogReader } from '@trireme/store';
import type { Stage } from '../faults/fault.ts';
import { type FaultName, faults } from '../faults/registry.ts';
import { type Cluster, createCluster } from '../runner/cluster.ts';
import { pause, within } from '../runner/deadline.ts';
import type { Site } from '../testbed/site.ts';
import { encodeEtcdWal } from './etcd-wal.ts';
import { startLoad } from './load.ts';
import type { ClientReport } from './report-format.ts';

export interface History {
  readonly clients: readonly ClientReport[];
  /** A file with the committed requests, in the format of etcd's log. */
  readonly walFile: string;
  readonly requestCount: number;
  /** Found while recording, without the checker. */
  readonly problems: readonly string[];
}

const readyMs = 160_000;
const calmMs = 1_000;

/** Starts a new cluster, injects the faults in turn under load, and returns what clients saw and what members logged. */
export async function recordHistory(site: Site, names: readonly FaultName[], verbose: boolean): Promise<History> {
  const timeline: string[] = [];
  const say = (text: string): void => {
    timeline.push(`${(performance.now() / 1000).toFixed(3).padStart(8)} s  ${text}\n`);
    if (verbose) process.stderr.write(timeline.at(-1) ?? '');
  };
  const problems: string[] = [];
  const reportProblem = (problem: string): void => void problems.push(problem);
  const members = site.members.map((member) => ({
    ...member,
    flags: [...member.flags, '--watch-progress-notify-interval', '100ms'],
  }));
  const cluster = createCluster({ ...site, members });
  const logs = createLogReader();
  // After each fault, because the next one may destroy a log.
  const recover = async (): Promise<void> => {
    cluster.heal();
    await cluster.untilReady(readyMs);
    for (const { mount } of members) await logs.read(await createNodeDisk(join(mount, 'data/member/log')));
  };
  try {
    await recover();
    const load = await startLoad(cluster, reportProblem);
    const stage: Stage = {
      cluster,
      say,
      hold: pause,
      reportProblem,
      checkHistory: ({ kv }, ms) => load.lookBack(kv, ms),
    };
    await pause(calmMs);
    for (const name of names) {
      say(`${name}: ${faults[name].about}`);
      await faults[name].run(stage);
      await recover();
      await pause(calmMs);
    }
    const clients = await load.stop();
    await logCommitIndex(cluster);
    await recover();
    const commands = logs.commands();
    const walFile = join(site.directory, 'requests.wal');
    writeFileSync(walFile, encodeEtcdWal(commands));
    return { clients, walFile, requestCount: commands.length, problems };
  } finally {
    writeFileSync(join(site.directory, 'timeline.log'), timeline.join(''));
    await cluster.close();
  }
}

/** A member writes its commit index with the next entry. This entry deletes nothing. */
async function logCommitIndex(cluster: Cluster): Promise<void> {
  const request = { key: utf8('absent') };
  for (const { name, kv } of cluster.members)
    await eventually(`a last write through ${name}`, () =>
      within(3_000, (signal) => kv.txn({ success: [{ type: 'delete-range', request }] }, { signal })),
    );
}
