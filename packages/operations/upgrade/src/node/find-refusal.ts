import { isStatus } from '@trireme/api-machinery';
import { messageOf } from '@trireme/base';
import { isRefusal, requestJson } from '@trireme/client';
import { statusPath } from '@trireme/membership';
import type { HttpTransport } from '@trireme/ports';
import type { Goal } from '@trireme/upgrade-api';
import { type ClusterView, unlistedNodes } from '../cluster-view.ts';
import type { Outcome } from '../host/drive.ts';
import { timed } from './api-requests.ts';
import { writeRecord } from './driver/upgrade-record.ts';
import { configMaps, probe } from './job/part-checks.ts';

const dryRun = '?dryRun=All';

export function unchanged(why: string): Outcome {
  return { isSuccess: false, text: `Nothing was changed: ${why}` };
}

function unknownNodeText({ parts, foreignNodes = [] }: ClusterView, names: readonly string[] = []): string | undefined {
  if (parts.some(({ id }) => id === unlistedNodes)) return undefined;
  const known = [...foreignNodes, ...parts.flatMap(({ role, name }) => (role === 'node' ? [name] : []))];
  const unknown = names.find((name) => !known.includes(name));
  return unknown && `--skip-node: the cluster has no node ${unknown}. See ./trireme status`;
}

/** Checks the caller, and the names of `--skip-node`. */
export async function findFirstRefusal(
  api: HttpTransport | undefined,
  view: ClusterView,
  skipped: readonly string[] | undefined,
): Promise<string | undefined> {
  const isSilent = view.parts.every(({ role, problem }) => role !== 'member' || problem);
  return (api && isSilent && (await findRefusedCaller(api))) || unknownNodeText(view, skipped);
}

/** Members seem to be silent if they refuse the caller. Returns the refusal with its remedy. */
export function findRefusedCaller(api: HttpTransport): Promise<string | undefined> {
  return requestJson(api, timed('GET', statusPath)).then(
    () => undefined,
    (error) =>
      isRefusal(error) && !isStatus(error, 'NotFound')
        ? `${messageOf(error)}. This command needs an administrator's certificate: ./trireme kubeconfig`
        : undefined,
  );
}

/**
 * Tries the writes of an upgrade without storing them, since a driver that may not write cannot report that in the cluster either.
 * Returns the answer of the policy, webhook or quota with its remedy. Outages are left to the driver, which waits for their end.
 */
export async function findRefusedWrite(
  api: HttpTransport,
  { id, replaces }: Pick<Goal, 'id' | 'replaces'>,
): Promise<string | undefined> {
  try {
    await writeRecord(api, { id, machine: '', beat: 0, lines: [] }, replaces, dryRun);
    await requestJson(api, timed('POST', configMaps + dryRun, probe));
    return undefined;
  } catch (error) {
    const isRace = isStatus(error, 'Conflict') || isStatus(error, 'AlreadyExists');
    // A webhook that does not answer is an internal error.
    if (isRace || !(isRefusal(error) || isStatus(error, 'InternalError'))) return undefined;
    return `${messageOf(error)}. This command must be able to write two ConfigMaps in kube-system, whose names begin with trireme-upgrade. Exempt them, and run the command again`;
  }
}
