import { existsSync } from 'node:fs';
import { dataDirectoryOf, hasSystemd, serviceFiles, systemctl } from '@trireme/adapter-installation';
import { CodedError } from '@trireme/base';
import { readStoreRecord } from '@trireme/etcd-server';
import { membersPath } from '@trireme/membership';
import { probe } from '@trireme/membership/node';
import type { Logger } from '@trireme/ports';
import type { RecoveryPlan } from '@trireme/store';
import { type Target, withTransport } from '@trireme/target';
import { inspectAll, perform, prepareRecovery } from './engine/engine.ts';
import { chooseSurvivor, hasNothingToDo } from './engine/plan-recovery.ts';
import type { Destination, RecoveryRequest, Survivor } from './engine/restore-request.ts';
import { askMs, destinationOf, machinePorts, whileStopped } from './machine-ports.ts';
import { laterVolumes } from './restore-from-snapshot.ts';

interface RecoveryDialog {
  print(text: string): void;
  /** Throws unless the user agrees. */
  confirm(): Promise<void>;
}

/**
 * `recover`: shows the plan, asks, and makes the member on this machine the only one. Undefined if there is nothing to do.
 * `isStarted`: the server is a service, and was started again.
 */
export async function recoverFromLastMember(
  target: Target,
  ordinal: number | undefined,
  dialog: RecoveryDialog,
): Promise<{ readonly givenUp: readonly string[]; readonly isStarted: boolean } | undefined> {
  const ports = machinePorts();
  const request: RecoveryRequest = { destination: destinationOf(target), ordinal, isGuarded: true };
  if (!target.keeper) {
    // These refusals spare a healthy member its restart.
    chooseSurvivor(request, await inspectAll(ports, request.destination));
    if (target.urls.length > 0 && (await withTransport(target, (api) => probe(api, membersPath, askMs))))
      throw new CodedError(
        'has-majority',
        'recover: the cluster has a majority, and needs no recovery. To give up a lost member: ./trireme member remove NAME',
      );
  }
  const { unitName, unit } = serviceFiles('server');
  const isService = target.directory === dataDirectoryOf('server') && hasSystemd() && existsSync(unit);
  if (isService) systemctl('stop', unitName);
  return whileStopped(target, 'recover', async () => {
    const { survivor, log } = await prepareRecovery(ports, request);
    dialog.print(recoveryText(labelOf(request.destination, survivor), log, true));
    if (hasNothingToDo(log)) return undefined;
    await dialog.confirm();
    // The question can stay open for long.
    const plan = await prepareRecovery(ports, request);
    await perform(ports, plan);
    dialog.print(`Recovered. The former data is kept in ${plan.kept}.\n${laterVolumes}`);
    return { givenUp: log.addresses.map(({ name }) => name).filter(Boolean), isStarted: isService };
  }).finally(() => isService && systemctl('start', unitName));
}

/** `store recover`. Returns the text for the user. `place`: a cluster, or the data directory of `store serve`. */
export function recoverStore(
  place: Target | string,
  { member, bumpRevision, forceNewCluster: isForced }: RecoverOptions,
): Promise<string> {
  const ports = machinePorts();
  const destination = typeof place === 'string' ? storeIn(place) : destinationOf(place);
  return whileStopped(typeof place === 'string' ? undefined : place, 'store recover', async () => {
    const plan = await prepareRecovery(ports, {
      destination,
      ordinal: destination.type === 'cluster' ? member : undefined,
      bumpRevision,
      isGuarded: false,
    });
    const text = recoveryText(labelOf(destination, plan.survivor), plan.log, !isForced);
    if (!isForced)
      return hasNothingToDo(plan.log) ? text : `${text}\nNothing was changed. Say --force-new-cluster to do it.`;
    await perform(ports, plan);
    return `${text}\n${nextText(destination, plan.kept)}`;
  });
}

export interface RecoverOptions {
  readonly dataDir?: string;
  readonly cluster?: string;
  readonly member?: number;
  readonly bumpRevision?: number;
  readonly forceNewCluster?: boolean;
}

/** `store serve --force-new-cluster`. The flag may stay in a unit file, because a member that is alone stays as it is. */
export async function forceNewCluster(logger: Logger, dataDir: string, logDirectory: string): Promise<void> {
  const ports = machinePorts();
  const plan = await prepareRecovery(ports, { destination: { ...storeIn(dataDir), logDirectory }, isGuarded: false });
  await perform(ports, plan);
  const { removed, lastIndex, uncertainEntries } = plan.log;
  if (removed.length === 0)
    return logger.log('info', '--force-new-cluster: this member is the only one of its cluster already');
  logger.log(
    'warn',
    '--force-new-cluster: this member is the only one now; the others must never start with their old data',
    {
      removed: removed.map((id) => id.toString(16)).join(' '),
      kept: `up to entry ${lastIndex}, of which ${uncertainEntries} may not have been acknowledged`,
    },
  );
}

function storeIn(directory: string): Extract<Destination, { readonly type: 'store' }> {
  const record = readStoreRecord(directory);
  if (record) return { type: 'store', directory, record };
  throw new CodedError(
    'no-member',
    `recover ${directory}: it contains no member. Give the data directory of a member.`,
  );
}

function labelOf(destination: Destination, { name, directory }: Survivor): string {
  return destination.type === 'cluster'
    ? `member ${name} of ${destination.name}`
    : `the member ${name} in ${directory}`;
}

function nextText(destination: Destination, kept: string | undefined): string {
  if (destination.type === 'server')
    return 'Start it as before: ./trireme server. Other servers then join on empty directories, with the first line of ./trireme token.';
  return destination.type === 'cluster'
    ? `The old data of the other members is kept beside their directories as ${kept}.\n` +
        `Now start the cluster: ./trireme up --name ${destination.name}. The other members join again.`
    : `Start it as before: ./trireme store serve --name ${destination.record.name} --data-dir ${destination.directory} ...\n` +
        'Then add others, on empty directories: etcdctl member add NAME --peer-urls URL, and start each with --initial-cluster-state existing.';
}

/** What a recovery keeps and loses. `what` names the member. */
function recoveryText(what: string, plan: RecoveryPlan, dryRun: boolean): string {
  if (hasNothingToDo(plan)) return `Nothing to do: ${what} is the only one of its cluster already.`;
  const others = plan.removed.map(
    (id) => plan.addresses.find((each) => BigInt(each.id) === id)?.name || id.toString(16),
  );
  const kept = plan.isLogLost
    ? [
        `  Kept: its state, up to entry ${plan.lastIndex}.`,
        '  Lost: its log, and so every later write. Prefer a member that has its log, or a newer snapshot.',
      ]
    : [
        `  Kept: everything in its log, up to entry ${plan.lastIndex}. Of the last ${plan.uncertainEntries} of it, it has not heard whether`,
        '    they were acknowledged; they are kept, since they may have been.',
        '  Lost: what the others acknowledged and this one never received. Choose the member with the highest entry.',
      ];
  const text = [`${dryRun ? 'This would recover' : 'Recovered'} ${what}:`, ...kept];
  if (others.length > 0)
    text.push(`  Given up: the members ${others.join(', ')}. They must never start again with their data: delete it.`);
  return text.join('\n');
}
