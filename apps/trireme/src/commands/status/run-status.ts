import { withCommandName } from '@trireme/adapter-terminal';
import { alertRulesText, collectStatus } from '@trireme/status';
import type { ClusterOptions } from '../options/index.ts';
import { renderStatus } from './render.ts';

export interface StatusOptions extends ClusterOptions {
  readonly output: 'text' | 'json';
  readonly alertRules?: boolean;
}

/** Exits with 1 if the cluster does not work, so that scripts can wait for the cluster. */
export async function runStatus(options: StatusOptions): Promise<void> {
  if (options.alertRules) return void process.stdout.write(alertRulesText());
  const status = await collectStatus(options.target());
  process.stdout.write(
    options.output === 'json'
      ? `${JSON.stringify(status, null, 2)}\n`
      : withCommandName(renderStatus(status, Date.now())),
  );
  if (status.verdict === 'failed') process.exitCode = 1;
}
