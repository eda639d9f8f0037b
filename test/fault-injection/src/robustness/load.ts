import { messageOf, utf8 } from '@trireme/base';
import { type Kv, KvError, type Revision } from '@trireme/ports';
import { eventually } from '@trireme/programs';
import { pickOne } from '../faults/fault.ts';
import type { Cluster } from '../runner/cluster.ts';
import { pause } from '../runner/deadline.ts';
import { createRecordingClient, type RecordingClient } from './recording-client.ts';
import type { ClientReport } from './report-format.ts';
import { below, etcdSteps, kubernetesSteps, read, root, type Step, shortWatch, watchAll } from './traffic.ts';

export interface Load {
  /** Watches all keys through `kv` for a while. */
  lookBack(kv: Kv, ms: number): Promise<void>;
  /** Resolves when all calls have ended and a watch of each member has delivered the last revision. */
  stop(): Promise<readonly ClientReport[]>;
}

const thinkMs = 60;
const compactMs = 3_000;
const afterErrorMs = 150;
const catchUpMs = 60_000;
const refusals: ReadonlySet<string> = new Set(['compacted', 'future-revision']);
const outages: ReadonlySet<string> = new Set(['unavailable', 'stopped', 'cancelled', 'too-many-requests']);

/**
 * Each member, and a connection that fails over, gets a client like Kubernetes, one like etcd's tests, a reader, a
 * watch of everything, and short watches. One more client compacts. The store must be empty.
 */
export async function startLoad(cluster: Cluster, reportProblem: (problem: string) => void): Promise<Load> {
  const clients: RecordingClient[] = [];
  const connect = (kv: Kv): RecordingClient => {
    const client = createRecordingClient(kv);
    clients.push(client);
    return client;
  };
  const revision = (): Revision =>
    Math.max(1, ...clients.map(({ report }) => report.operations.at(-1)?.Output.Revision ?? 1));
  const observer = connect(cluster.client());
  const currentRevision = (): Promise<Revision> =>
    eventually('a read', async () => (await observer.range({ key: utf8(root) })).header.revision);
  // The checker requires a read of the empty store.
  await currentRevision();

  let stopped = false;
  const repeat = async (kv: Kv, steps: readonly Step[], meanMs = thinkMs): Promise<void> => {
    const caller = { name: `${clients.length}`, client: connect(kv), revision };
    let isCutOff = false;
    while (!stopped) {
      await pause(below(2 * meanMs));
      try {
        // Each write of unknown outcome can double the checker's work, so a client that was cut off reads first.
        await (isCutOff ? read : pickOne(steps))(caller);
        isCutOff = false;
      } catch (error) {
        const code = error instanceof KvError ? error.code : '';
        if (refusals.has(code)) continue;
        if (!outages.has(code)) reportProblem(`a client was answered: ${messageOf(error)}`);
        isCutOff = true;
        await pause(afterErrorMs);
      }
    }
  };
  let compacted = 0;
  const compact: Step = async ({ client }) => {
    const target = revision() - below(100);
    if (target <= compacted) return;
    compacted = target;
    await client.compact(target);
  };
  const targets = [...cluster.members, { name: 'any member', kv: cluster.client() }];
  const loops = targets.flatMap(({ kv }) =>
    [kubernetesSteps, etcdSteps, [read], [shortWatch]].map((steps) => repeat(kv, steps)),
  );
  loops.push(repeat(cluster.client(), [compact], compactMs));

  let end = { revision: Number.POSITIVE_INFINITY, ms: Number.POSITIVE_INFINITY };
  // The checker finds gaps, but not a watch that stays silent.
  const watchers = targets.map(({ name, kv }) =>
    watchAll(connect(kv), (delivered) => delivered >= end.revision || performance.now() > end.ms).then(
      (delivered) => {
        if (delivered < end.revision) reportProblem(`the watch of ${name} ends at ${delivered} of ${end.revision}`);
      },
      (error: unknown) => reportProblem(`the watch of ${name} failed: ${messageOf(error)}`),
    ),
  );
  return {
    async lookBack(kv, ms) {
      const untilMs = performance.now() + ms;
      await watchAll(connect(kv), () => performance.now() > untilMs);
    },
    async stop() {
      stopped = true;
      await Promise.all(loops);
      end = { revision: await currentRevision(), ms: performance.now() + catchUpMs };
      await Promise.all(watchers);
      return clients.map(({ report }) => report);
    },
  };
}
