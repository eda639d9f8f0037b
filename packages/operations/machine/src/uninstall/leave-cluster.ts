import { isStatus } from '@trireme/api-machinery';
import { CodedError, invariant, messageOf } from '@trireme/base';
import { isRefusal, type JsonRequest, requestJson } from '@trireme/client';
import { type EndpointsAnswer, endpointsPath, type ListedMember, membersPath, nodesPath } from '@trireme/membership';
import { readMemberRecord } from '@trireme/membership/node';
import { type HttpTransport, sleep, type Time } from '@trireme/ports';
import type { ServerOptions } from '@trireme/server';
import { memberTransport, using } from '../readiness.ts';

/** The place of this machine's member in its cluster. */
export type Standing =
  | { readonly type: 'no-member' | 'only-member' }
  | { readonly type: 'unknown'; readonly id: string; readonly why: string }
  /** `others`: the URLs of their APIs. */
  | { readonly type: 'member'; readonly id: string; readonly others: readonly string[]; readonly left: number };

export interface Departure {
  readonly hasLeft: { readonly member: boolean; readonly node: boolean };
  /** Sentences for the user. */
  readonly notes: readonly string[];
}

const answerMs = 15_000;
/** A new leader refuses to remove a member until it has heard from the others. */
const retryForMs = 30_000;

/** `known`: the URLs of members that this machine's node knows, in case its own member does not run. */
export async function readStanding(server: ServerOptions, known: readonly string[]): Promise<Standing> {
  const id = readMemberRecord(server.dataDir)?.id;
  const transport = memberTransport(server, (own) => [...new Set([own, ...known])]);
  if (!id || !transport) return { type: 'no-member' };
  try {
    return await using(transport, async () => {
      const { endpoints } = await requestJson<EndpointsAnswer>(transport, timed('list the servers', endpointsPath));
      const members = await requestJson<readonly ListedMember[]>(transport, timed('list the members', membersPath));
      const left = members.filter((member) => member.id !== id && !member.isLearner).length;
      return left === 0 ? { type: 'only-member' } : { type: 'member', id, others: endpoints, left };
    });
  } catch (error) {
    return { type: 'unknown', id, why: messageOf(error) };
  }
}

/**
 * Removes the nodes and the member from the cluster. The member must still run, because the majority may need its vote.
 * Throws 'cannot-leave' if a working cluster does not let the member go: it could lose its majority when this server stops.
 */
export async function leaveCluster(
  time: Time,
  server: ServerOptions,
  standing: Standing,
  nodes: readonly string[],
): Promise<Departure> {
  const nodeLines = nodes.map((name) => `./trireme node remove ${name}`);
  const stays = (why: string, lines: readonly string[]): Departure => ({
    hasLeft: { member: false, node: false },
    notes:
      lines.length > 0
        ? [`This machine is still listed in its cluster: ${why}. Run on a server:\n  ${lines.join('\n  ')}`]
        : [],
  });
  if (!('id' in standing)) return stays('a node cannot remove itself', standing.type === 'no-member' ? nodeLines : []);
  if (standing.type === 'unknown') {
    const memberLine = `./trireme member remove ${standing.id}`;
    const { hasLeft, notes } = stays(`the cluster does not answer (${standing.why})`, [...nodeLines, memberLine]);
    return {
      hasLeft,
      notes: [...notes, 'If the other servers have no majority without this one, run there: ./trireme recover'],
    };
  }
  // A member cannot remove itself.
  const transport = memberTransport(server, (own) => standing.others.filter((url) => url !== own));
  invariant(transport, 'the standing was read with this kubeconfig');
  await using(transport, () => removeMachine(time, transport, standing.id, nodes));
  const risk = standing.left < 3 ? ' It stops if one more fails.' : '';
  return {
    hasLeft: { member: true, node: true },
    notes: [`This machine has left its cluster, which has ${standing.left} server(s) now.${risk}`],
  };
}

/** Throws 'cannot-leave'. */
export async function removeMachine(
  time: Time,
  transport: HttpTransport,
  memberId: string,
  nodes: readonly string[],
): Promise<void> {
  const deadlineMs = time.monotonic() + retryForMs;
  const remove = async (what: string, path: string): Promise<void> => {
    for (; ; await sleep(time, 1000)) {
      try {
        return await requestJson(transport, { ...timed(`remove ${what}`, path), method: 'DELETE' });
      } catch (cause) {
        if (isStatus(cause, 'NotFound')) return;
        if (!isRefusal(cause) && time.monotonic() < deadlineMs) continue;
        const next =
          'The agent is stopped, but the server still runs, because the cluster may need its vote. Start or remove the members that ./trireme status shows as down, then run uninstall again';
        throw new CodedError('cannot-leave', `${messageOf(cause)}\n${next}`, { cause });
      }
    }
  };
  for (const name of nodes) await remove(`node ${name}`, `${nodesPath}/${name}`);
  await remove('this member', `${membersPath}/${memberId}`);
}

const timed = (what: string, path: string): JsonRequest => ({ what, path, signal: AbortSignal.timeout(answerMs) });
