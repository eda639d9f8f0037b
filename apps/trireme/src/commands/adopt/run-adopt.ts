import { createSystemTime } from '@trireme/adapter-system';
import { flagsOf, formatReport, planAdoption, type Report } from '@trireme/adoption';
import { readCluster, rehearse } from '@trireme/adoption/host';
import { escapeControls } from '@trireme/base';
import { createCluster } from '@trireme/cluster/node';
import type { SetupRequest } from '@trireme/machine';
import { formatJson } from '@trireme/schema';
import { contextTarget, withTransport } from '@trireme/target';

export interface AdoptOptions {
  readonly from: string;
  readonly dryRun?: boolean;
  readonly output?: 'json';
}

export async function runAdopt(options: AdoptOptions, request: SetupRequest): Promise<void> {
  if (!(await dryRun(options.from, options, request))) process.exitCode = 1;
}

/** Prints the report. False if the cluster cannot move. */
async function dryRun(from: string, { output }: AdoptOptions, { given }: SetupRequest): Promise<boolean> {
  const time = createSystemTime();
  const old = await withTransport(contextTarget([from]), (transport) => readCluster({ transport, time }));
  const plan = planAdoption(old, flagsOf(given));
  // The objects have the values of Secrets.
  const { objects: _objects, ...planned } = plan;
  const report: Report = { ...planned, findings: [...plan.findings, ...(await rehearse(createCluster, plan))] };
  console.log(output === 'json' ? formatJson(report, 2) : escapeControls(formatReport(report), '\n'));
  return !report.findings.some(({ effect }) => effect === 'obstacle');
}
