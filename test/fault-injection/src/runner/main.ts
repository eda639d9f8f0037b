import { statSync } from 'node:fs';
import type { FaultName } from '../faults/registry.ts';
import { type History, recordHistory } from '../robustness/record-history.ts';
import type { Site } from '../testbed/site.ts';
import type { Report } from './report.ts';
import { openRunner, type Runner } from './runner.ts';

/** Messages to and from the process in the clients' namespace. */
export type Order =
  | { readonly type: 'open'; readonly site: Site; readonly verbose: boolean }
  | { readonly type: 'run'; readonly fault: FaultName; readonly seconds: number }
  | { readonly type: 'record'; readonly site: Site; readonly faults: readonly FaultName[]; readonly verbose: boolean }
  | { readonly type: 'close' };
export type Answer =
  | { readonly type: 'opened' | 'closed' }
  | { readonly type: 'report'; readonly report: Report }
  | { readonly type: 'history'; readonly history: History }
  | { readonly type: 'failed'; readonly reason: string };

let runner: Runner | undefined;

async function obey(order: Order): Promise<Answer> {
  switch (order.type) {
    case 'open': {
      requireNamespace(order.site.clientNamespace);
      const print = (line: string): void => void (order.verbose && process.stderr.write(`${line}\n`));
      runner = await openRunner(order.site, print);
      return { type: 'opened' };
    }
    case 'run':
      if (!runner) throw new Error('the runner is not open');
      return { type: 'report', report: await runner.run(order.fault, { seconds: order.seconds }) };
    case 'record':
      requireNamespace(order.site.clientNamespace);
      return { type: 'history', history: await recordHistory(order.site, order.faults, order.verbose) };
    case 'close':
      await runner?.close();
      return { type: 'closed' };
  }
}

/** This process must run in its namespace: from outside, a packet to a member could leave the machine. */
function requireNamespace(name: string): void {
  const [here, there] = [statSync('/proc/self/ns/net').ino, statSync(`/run/netns/${name}`).ino];
  if (here !== there) throw new Error(`this process is not in the namespace ${name}`);
}

process.on('message', (order: Order) => {
  obey(order).then(
    (answer) => process.send?.(answer),
    (error: unknown) =>
      process.send?.({
        type: 'failed',
        reason: error instanceof Error ? (error.stack ?? error.message) : String(error),
      }),
  );
});
// The parent died: end all members. The next run removes namespaces and disks.
process.on('disconnect', () => {
  const end = (): never => process.exit(1);
  (runner?.close() ?? Promise.resolve()).then(end, end);
});
