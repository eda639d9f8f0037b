import { withCommandName } from '@trireme/adapter-terminal';
import { CodedError, escapeControls } from '@trireme/base';
import { devClusters } from '@trireme/dev-cluster';
import { runUpgrade, runWorker, type UpgradeOptions } from '@trireme/upgrade/node';
import type { ClusterOptions } from '../options/index.ts';

export async function printUpgrade(options: UpgradeOptions & ClusterOptions): Promise<void> {
  const say = (text: string): void => void process.stdout.write(`${escapeControls(withCommandName(text))}\n`);
  process.once('SIGINT', () => {
    say(
      'Interrupted. An upgrade that has begun goes on, and goes back if a check fails. To follow it, run the command again',
    );
    process.exit(130);
  });
  const { isSuccess, text } = await runUpgrade(options.target({ accepts: 'node' }), options, say);
  if (!isSuccess) throw new CodedError('upgrade', text);
  say(text);
}

export const runTask = (task: string): Promise<void> => runWorker(devClusters, JSON.parse(task));
