import { CodedError } from '@trireme/base';
import type { RecoveryPlan } from '@trireme/store';
import { nextRevision } from './next-revision.ts';
import type {
  DataPlace,
  DirectoryFacts,
  Names,
  Plan,
  RecoveryFacts,
  RecoveryRequest,
  Step,
  Survivor,
} from './restore-request.ts';

export const dataIn = (directory: string): DataPlace => ({ log: `${directory}/log`, state: `${directory}/state` });

/** The member that continues alone, or the refusal. Needs no member's data, so the member may still run. */
export function chooseSurvivor({ destination, ordinal }: RecoveryRequest, all: readonly DirectoryFacts[]): Survivor {
  if (destination.type === 'store') {
    const { directory, logDirectory, record } = destination;
    const { log, state } = dataIn(`${directory}/member`);
    const ids = { id: BigInt(record.id), clusterId: BigInt(record.clusterId) };
    return { ...ids, name: record.name, directory, data: { log: logDirectory ?? log, state } };
  }
  if (destination.type === 'server' && ordinal !== undefined)
    throw new CodedError(
      'bad-flag',
      'recover: --member is for clusters of up. Leave it out, and run this on the server to keep',
    );
  const { directory = '', record } =
    (destination.type === 'server' ? all[0] : chooseMember(destination, ordinal, all)) ?? {};
  if (!record)
    throw new CodedError(
      'no-member',
      `recover ${directory}: it contains no member. Give the data directory of a member.`,
    );
  if (record.usesEtcd)
    throw new CodedError(
      'uses-etcd',
      'recover: this cluster keeps its data in an etcd. Restore that with etcdctl snapshot restore, then restart the servers',
    );
  return { id: BigInt(record.id), name: record.name, directory, data: dataIn(directory) };
}

function chooseMember(
  { name, members }: Extract<RecoveryRequest['destination'], { readonly type: 'cluster' }>,
  given: number | undefined,
  all: readonly DirectoryFacts[],
): DirectoryFacts {
  const left = members.filter((_, at) => all[at]?.record).map(({ ordinal }) => ordinal);
  const ordinal = given ?? (left.length === 1 ? left[0] : undefined);
  if (ordinal === undefined)
    throw new CodedError(
      'bad-flag',
      left.length === 0
        ? `recover ${name}: no member has data. Restore a backup: ./trireme backup restore`
        : `recover ${name}: the members ${left.join(', ')} have data. If ./trireme up does not start them, choose one with --member`,
    );
  const chosen = all[members.findIndex((member) => member.ordinal === ordinal)];
  if (chosen?.record && chosen.secrets) return chosen;
  const where = chosen ? `its data is not in ${chosen.directory}` : 'there is no such member';
  throw new CodedError('no-member', `recover member ${ordinal} of ${name}: ${where}. Choose another.`);
}

export function hasNothingToDo({ removed, isLogLost }: RecoveryPlan): boolean {
  return removed.length === 0 && !isLogLost;
}

/** Decides how one member becomes the only one of its cluster, or throws the refusal. */
export function planRecovery(request: RecoveryRequest, facts: RecoveryFacts, names: Names): Plan {
  const { destination, bumpRevision, isGuarded } = request;
  const { directories, nowMs, running } = facts;
  const survivor = chooseSurvivor(request, directories);
  const { directory } = survivor;
  const raise = bumpRevision === undefined ? { raiseTo: nextRevision(facts.revision ?? 0, nowMs) } : { bumpRevision };
  const recover: Step = { type: 'recover', survivor, raise };
  const alone = <T extends { readonly id: string; readonly peers: readonly { readonly id: string }[] }>(
    record: T,
  ): T => ({
    ...record,
    peers: record.peers.filter(({ id }) => id === record.id),
  });
  if (destination.type === 'store')
    return {
      steps: [recover, { type: 'store-record', directory, record: alone(destination.record) }],
      kept: undefined,
    };
  const { record, secrets } = directories.find((each) => each.directory === directory) ?? {};
  if (!record || (isGuarded && !secrets))
    throw new CodedError(
      'no-secrets',
      `recover: ${directory} has lost its keys. Restore a backup: ./trireme backup restore`,
    );
  if (running.length > 0)
    throw new CodedError(
      'others-answer',
      `recover: other members still run: ${running.join(', ')}. If they are a majority with this one, start it, and nothing is lost. If not, stop them first`,
    );
  const [copy, suffix] = [`${directory}/before-recover-${names.ofTime(nowMs)}`, `.lost-${names.ofTime(nowMs)}`];
  const others = directories.filter((each) => each.directory !== directory && !each.isEmpty);
  const steps: readonly Step[] = [
    ...(isGuarded ? [{ type: 'copy', from: directory, to: copy } as const] : []),
    recover,
    { type: 'record', directory, record: alone(record) },
    { type: 'note', directory, note: undefined },
    // The other members of `up` join again as new ones, without their former votes.
    ...others.map((other): Step => ({ type: 'rename', from: other.directory, to: `${other.directory}${suffix}` })),
  ];
  return { steps, kept: isGuarded ? copy : `*${suffix}` };
}
