import {
  checkData,
  dataDirectoryOf,
  hasRecordFile,
  isNewToken,
  readDataRecord,
  type ServicePart,
} from '@trireme/adapter-installation';
import { expiryProblem, nodeData } from '@trireme/agent';
import { CodedError } from '@trireme/base';
import { readNextStart } from '@trireme/membership/node';
import { memberData } from '@trireme/server';
import { findEarlierStart } from './machine-parts.ts';
import type { MachinePlan } from './plan-machine.ts';
import type { FlagReader } from './setup-request.ts';

const dataOf = { server: memberData, agent: nodeData };

/** Why the server or the agent of this machine does not run, each with its remedy. Needs no running process. */
export async function dataProblems(): Promise<readonly string[]> {
  // Other users cannot tell a missing file from one that they may not read.
  if (process.getuid?.() !== 0) return [];
  const problems: string[] = [];
  for (const part of ['server', 'agent'] as const) {
    const record = readDataRecord(part);
    if (!record) continue;
    const flags = findEarlierStart(part, record.directory)?.flags ?? [];
    // The configuration file does not know the flags of `service install`.
    const dataDir = flags.some((flag) => /^--(data-dir|config|no-config)\b/.test(flag))
      ? record.directory
      : dataDirectoryOf(part);
    const verdict = await checkData(dataOf[part]({ dataDir, join: [] }));
    const problem =
      verdict.type === 'wait'
        ? verdict.problem
        : (record.refusal?.message ??
          (part === 'agent' ? expiryProblem(`${dataDir}/nodes/${record.name}`, Date.now()) : ''));
    if (problem) problems.push(problem);
  }
  return problems;
}

/** Throws 'data-missing' if `setup` would start a part that has run before without its data, and was not asked for a new one. */
export async function refuseMissingData(flags: FlagReader, { config, withServer, tokens }: MachinePlan): Promise<void> {
  const [server, agent] = [flags.optionsOf('server', config), flags.optionsOf('agent', config)];
  const refuse = async (part: ServicePart, token: string | undefined): Promise<void> => {
    if (!hasRecordFile(part)) return;
    const { dataDir, join } = part === 'server' ? server : agent;
    const verdict = await checkData({ ...dataOf[part]({ dataDir, join }), token });
    if (verdict.type === 'wait') throw new CodedError('data-missing', `${verdict.problem} Nothing was changed.`);
  };
  if (withServer) await refuse('server', server.join.length > 0 ? tokens.server : undefined);
  const [member, node] = [readDataRecord('server'), readDataRecord('agent')];
  // The node beside a member that was restored or has joined again gets a token from that member.
  const isInvited =
    withServer &&
    (isNewToken(member, tokens.server) ||
      readNextStart(server.dataDir)?.type === 'restored' ||
      (node?.memberId !== undefined && node.memberId !== member?.id));
  await refuse('agent', isInvited ? '-' : tokens.agent);
}
