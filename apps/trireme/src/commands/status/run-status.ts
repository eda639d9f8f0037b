import { withCommandName } from '@trireme/adapter-terminal';
import { CodedError } from '@trireme/base';
import { dataProblems } from '@trireme/machine/data-problems';
import { alertRulesText, type ClusterStatus, collectStatus, prometheusRuleText } from '@trireme/status';
import type { ClusterOptions } from '../options/index.ts';
import { renderStatus } from './render.ts';

export interface StatusOptions extends ClusterOptions {
  readonly output: 'text' | 'json';
  readonly alertRules?: boolean;
  readonly prometheusRule?: boolean;
}

/** Exits with 1 if the cluster or a replicated volume does not work, so that scripts can wait for them. */
export async function runStatus(options: StatusOptions): Promise<void> {
  if (options.prometheusRule) return void process.stdout.write(prometheusRuleText());
  if (options.alertRules) return void process.stdout.write(alertRulesText());
  const status = await collect(options);
  process.stdout.write(
    options.output === 'json'
      ? `${JSON.stringify(status, null, 2)}\n`
      : withCommandName(renderStatus(status, Date.now())),
  );
  if (status.findings.some(({ level }) => level === 'error')) process.exitCode = 1;
}

async function collect(options: StatusOptions): Promise<ClusterStatus> {
  const problems = await dataProblems();
  try {
    const target = options.target();
    const machineProblems = target.keeper || problems.length === 0 ? undefined : problems;
    return await collectStatus(target, { machineProblems, hasObjects: true });
  } catch (cause) {
    // A machine without its data has no credentials to ask the cluster.
    throw problems.length > 0 ? new CodedError('data-missing', problems.join('\n'), { cause }) : cause;
  }
}
