import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { dataDirectoryOf, serviceFiles } from '@trireme/adapter-installation';
import { type LogSource, logFileIn, type MemberPart, type NodePart } from '@trireme/adapter-installation/logs';
import { namesIfReadable } from '@trireme/adapter-system';
import { CodedError } from '@trireme/base';
import { type ClusterSpec, givenAuditLog, homeOf } from '@trireme/dev-cluster';
import { readMemberRecord } from '@trireme/membership/node';
import type { LogsOptions } from './command-options.ts';
import { pick } from './pick.ts';

// Logs of this machine are read directly, because they are needed most when the API is down.

export function logOfUp(spec: ClusterSpec, part: MemberPart | NodePart | 'up', options: LogsOptions): LogSource {
  const home = homeOf(spec.name);
  const kept = (name: string): LogSource => ({ type: 'file', path: join(home.logs, `${name}.log`) });
  if (spec.runtime === 'simulated' && ['proxy', 'http-proxy', 'containerd'].includes(part))
    throw new CodedError(
      'no-log',
      `logs ${part}: the nodes of ${spec.name} are simulated and have no such process. See ./trireme logs kubelet --name ${spec.name}`,
    );
  if (part === 'up') return kept('up');
  if (part === 'server' || part === 'audit' || part === 'controllers') {
    const member = pick(spec.members, options.member, 'member');
    const path = part === 'audit' ? givenAuditLog(spec, member) : undefined;
    if (part === 'server' || path === '-') return kept(`server-${member.ordinal}`);
    return path ? { type: 'file', path } : logFileIn(home.memberDirectory(member.ordinal), part);
  }
  const node = pick(spec.nodes, options.node, 'node');
  return part === 'agent'
    ? kept(`agent-${spec.nodes.indexOf(node) + 1}`)
    : logFileIn(home.nodeDirectory(node.name), part);
}

/** Undefined if another member is wanted, or if only the running member knows where the log is. */
export function logOfOwnMember(dataDir: string, part: MemberPart, { member }: LogsOptions): LogSource | undefined {
  if (member !== undefined && member !== readMemberRecord(dataDir)?.name) return undefined;
  if (part === 'server') return dataDir === dataDirectoryOf('server') ? journalOf('server') : undefined;
  return part === 'controllers' ? logFileIn(dataDir, part) : undefined;
}

/** The node of this machine, unless another is wanted. `source` is undefined if only its agent knows where the log is. */
export function logOfOwnNode(
  part: NodePart,
  { node }: LogsOptions,
): { readonly name: string; readonly source: LogSource | undefined } | undefined {
  const nodes = join(dataDirectoryOf('agent'), 'nodes');
  const names = namesIfReadable(nodes);
  const name = names.find((each) => (node === undefined ? names.length === 1 : each === node));
  if (name === undefined) return undefined;
  return { name, source: part === 'agent' ? journalOf('agent') : logFileIn(join(nodes, name), part) };
}

function journalOf(service: 'server' | 'agent'): LogSource | undefined {
  const { unit, unitName } = serviceFiles(service);
  return existsSync(unit) ? { type: 'journal', unit: unitName } : undefined;
}
