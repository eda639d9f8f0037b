import { resolve } from 'node:path';
import { createSystemTime } from '@trireme/adapter-system';
import { withCommandName } from '@trireme/adapter-terminal';
import { flagsOf, formatReport, planAdoption, type Report } from '@trireme/adoption';
import { readCluster, rehearse } from '@trireme/adoption/host';
import { checkUndo, finalize, findOldInstallation, moveIn, undo } from '@trireme/adoption/node';
import { type AdoptionRecord, readRecord, refusal, withLock } from '@trireme/adoption/record';
import { escapeControls } from '@trireme/base';
import { createCluster } from '@trireme/cluster/node';
import type { FlagReader, SetupRequest } from '@trireme/machine';
import { formatJson } from '@trireme/schema';
import { contextTarget, withTransport } from '@trireme/target';
import { confirm } from '../../terminal/confirm.ts';

export interface AdoptOptions {
  readonly from?: string;
  readonly undo?: boolean;
  readonly finalize?: boolean;
  readonly yes?: boolean;
  readonly force?: boolean;
  readonly dryRun?: boolean;
  readonly output?: 'json';
}

export async function runAdopt(flagReader: FlagReader, options: AdoptOptions, request: SetupRequest): Promise<void> {
  const oldKubeconfig = (): string => resolve(options.from ?? findOldInstallation().kubeconfig);
  if (options.dryRun && !options.undo) {
    if (!(await dryRun(oldKubeconfig(), options, request))) process.exitCode = 1;
    return;
  }
  await withLock(async () => {
    const record = readRecord();
    if (options.undo || options.finalize) {
      if (!record) throw refusal('this machine is not in a move, or its move is final');
      if (options.undo) return goBack(flagReader, record, options);
      await requireYes(options, `Give up the way back to ${record.old.name}?`);
      return finalize(record);
    }
    const from = record || request.token ? undefined : oldKubeconfig();
    if (from && !options.yes) {
      if (!(await dryRun(from, options, request))) throw refusal('nothing was changed');
      await requireYes(options, 'Stop the old cluster and the pods of this machine, and start them in Trireme?');
    }
    await moveIn(flagReader, request, from);
  });
}

async function goBack(flagReader: FlagReader, record: AdoptionRecord, options: AdoptOptions): Promise<void> {
  const { changes, doubt } = await checkUndo(record);
  const heading = `${record.old.name} will not have these changes:`;
  if (changes.length > 0) console.log(escapeControls([heading, ...changes].join('\n  '), '\n'));
  if (options.dryRun) return console.log(withCommandName(`${doubt ?? 'This machine can go back'}.`));
  if (doubt && !options.force)
    throw refusal(`${doubt}. Add --force on a node, or on the server if no other machine runs Trireme`);
  await requireYes(options, `Stop the pods of this machine, and return to ${record.old.name}?`);
  await undo(flagReader, record);
}

async function requireYes({ yes }: AdoptOptions, question: string): Promise<void> {
  if (!yes && !(await confirm(question))) throw refusal('nothing was changed. To go on without a question, add --yes');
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
