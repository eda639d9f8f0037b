import { withCommandName } from '@trireme/adapter-terminal';
import { CodedError, escapeControls } from '@trireme/base';
import { devClusters } from '@trireme/dev-cluster';
import { runUpgrade, runWorker, type UpgradeOptions } from '@trireme/upgrade/node';
import type { ClusterOptions } from '../options/index.ts';

export function printUpgrade(options: UpgradeOptions & ClusterOptions): Promise<void> {
  const goesOn =
    'An upgrade that has begun goes on, and goes back if a check fails. To follow it, run the command again';
  return printRun('upgrade', goesOn, (say) => runUpgrade(options.target({ accepts: 'node' }), options, say));
}

/** Prints the lines of a driver. `goesOn` is the answer to Ctrl-C. */
export async function printRun(
  command: string,
  goesOn: string,
  run: (say: (text: string) => void) => ReturnType<typeof runUpgrade>,
): Promise<void> {
  const say = (text: string): void => void process.stdout.write(`${escapeControls(withCommandName(text))}\n`);
  process.once('SIGINT', () => {
    say(`Interrupted. ${goesOn}`);
    process.exit(130);
  });
  const { isSuccess, text } = await run(say);
  if (!isSuccess) throw new CodedError(command, text);
  say(text);
}

export const runTask = (task: string): Promise<void> => runWorker(devClusters, JSON.parse(task));
