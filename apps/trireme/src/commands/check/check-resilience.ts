import { createSystemTime } from '@trireme/adapter-system';
import { checkResilience, takeSnapshot } from '@trireme/cluster/node';
import { formatJson } from '@trireme/schema';
import { withTransport } from '@trireme/target';
import { formatResilience } from '../what-if/format-outcome.ts';
import type { CheckClusterOptions } from './command-options.ts';

export async function runCheckResilience(options: CheckClusterOptions): Promise<void> {
  const snapshot = await withTransport(options.target(), (transport) =>
    takeSnapshot({ transport, time: createSystemTime() }),
  );
  const result = await checkResilience(snapshot, (node) => {
    if (process.stderr.isTTY) console.error(`Switching off ${node} in a copy of the cluster...`);
  });
  console.log(options.json ? formatJson(result, 2) : formatResilience(result));
  if (!result.isResilient) process.exitCode = 1;
}
