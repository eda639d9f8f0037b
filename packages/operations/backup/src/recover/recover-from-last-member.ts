import { cpSync, existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { dataDirectoryOf, hasSystemd, serviceFiles, systemctl } from '@trireme/adapter-installation';
import { isPeerListening } from '@trireme/adapter-peer';
import { timeInName } from '@trireme/adapter-system';
import { CodedError, invariant, messageOf } from '@trireme/base';
import { homeOf, type LocalCluster, transportTo, withStoppedCluster } from '@trireme/dev-cluster';
import { type ListedMember, membersPath, peerCaBundle } from '@trireme/membership';
import { probe, readMemberRecord, readSecrets } from '@trireme/membership/node';
import type { Clock } from '@trireme/ports';
import type { RecoveryPlan } from '@trireme/store';
import { hasNothingToDo, recoverCluster, recoverServer, recoveryText, requireOwnStore } from './recover-data.ts';

export interface RecoveryDialog {
  print(text: string): void;
  /** Throws unless the user agrees. */
  confirm(): Promise<void>;
}

export interface Recovery {
  /** The members that were given up, by name. */
  readonly givenUp: readonly string[];
  /** The server is a service, and was started again. */
  readonly isStarted: boolean;
}

const askMs = 3000;

/**
 * Makes the member on this machine the only one of its cluster, after it has shown the plan and asked. Undefined if there is
 * nothing to do. `ordinal` chooses the member of a cluster of `up`.
 */
export async function recoverFromLastMember(
  clock: Pick<Clock, 'now'>,
  cluster: LocalCluster,
  ordinal: number | undefined,
  dialog: RecoveryDialog,
): Promise<Recovery | undefined> {
  if (cluster.by === 'up') {
    const change = { clusterName: cluster.clusterName, command: 'recover', onWait: dialog.print };
    return withStoppedCluster(change, () => recoverOfUp(clock, cluster, ordinal, dialog));
  }
  if (ordinal !== undefined)
    throw new CodedError(
      'bad-flag',
      'recover: --member is for clusters of up. Leave it out, and run this on the server to keep',
    );
  const { dataDir } = cluster;
  requireOwnStore(readMemberRecord(dataDir));
  if (existsSync(cluster.adminKubeconfig)) await requireNoMajority(cluster);
  const { unitName, unit } = serviceFiles('server');
  const isService = hasSystemd() && existsSync(unit) && dataDir === dataDirectoryOf('server');
  if (isService) systemctl('stop', unitName);
  try {
    const givenUp = await recoverStopped(clock, dataDir, dialog);
    return givenUp && { givenUp, isStarted: isService };
  } finally {
    if (isService) systemctl('start', unitName);
  }
}

/** The list of members needs a majority. This spares a healthy member its restart. */
async function requireNoMajority(cluster: LocalCluster): Promise<void> {
  const transport = transportTo(cluster);
  const members = await probe<readonly ListedMember[]>(transport, membersPath, askMs);
  await transport.close?.();
  if (members)
    throw new CodedError(
      'has-majority',
      'recover: the cluster has a majority, and needs no recovery. To give up a lost member: ./trireme member remove NAME',
    );
}

async function recoverStopped(
  clock: Pick<Clock, 'now'>,
  dataDir: string,
  dialog: RecoveryDialog,
): Promise<readonly string[] | undefined> {
  const record = readMemberRecord(dataDir);
  invariant(record, 'the cluster was found by its record');
  const secrets = readSecrets(join(dataDir, 'pki'));
  if (!secrets)
    throw new CodedError(
      'no-secrets',
      `recover: ${dataDir} has lost its keys. Restore a backup: ./trireme backup restore`,
    );
  const plan = await recoverServer(dataDir, record, { dryRun: true });
  const requireSilence = async (): Promise<void> => {
    const running = await runningAmong(plan, peerCaBundle(secrets));
    if (running.length === 0) return;
    throw new CodedError(
      'others-answer',
      `recover: other members still run: ${running.join(', ')}. If they are a majority with this one, start it, and nothing is lost. If not, stop them first`,
    );
  };
  await requireSilence();
  dialog.print(recoveryText(`the member ${record.name} in ${dataDir}`, plan, { dryRun: true }));
  if (hasNothingToDo(plan)) return undefined;
  await dialog.confirm();
  // The question can stay open for long.
  await requireSilence();
  const kept = keepCopy(dataDir, clock.now());
  await recoverServer(dataDir, record, { dryRun: false });
  dialog.print(`Recovered. The former data is kept in ${kept}.`);
  return plan.addresses.map(({ name }) => name).filter(Boolean);
}

async function runningAmong({ addresses }: RecoveryPlan, ca: string): Promise<readonly string[]> {
  const answers = addresses.flatMap(({ id, name, peerUrls }) =>
    peerUrls.map(async (url) => ((await isPeerListening(ca, BigInt(id), url, askMs)) ? [`${name} (${url})`] : [])),
  );
  return (await Promise.all(answers)).flat();
}

async function recoverOfUp(
  clock: Pick<Clock, 'now'>,
  { clusterName, spec }: Extract<LocalCluster, { readonly by: 'up' }>,
  given: number | undefined,
  dialog: RecoveryDialog,
): Promise<Recovery | undefined> {
  const { memberDirectory } = homeOf(clusterName);
  const left = spec.members.map(({ ordinal }) => ordinal).filter((each) => readMemberRecord(memberDirectory(each)));
  const ordinal = given ?? (left.length === 1 ? left[0] : undefined);
  if (ordinal === undefined)
    throw new CodedError(
      'bad-flag',
      left.length === 0
        ? `recover ${clusterName}: no member has data. Restore a backup: ./trireme backup restore`
        : `recover ${clusterName}: the members ${left.join(', ')} have data. If ./trireme up does not start them, choose one with --member`,
    );
  const { plan, memberName } = await recoverCluster(clock, clusterName, ordinal, { dryRun: true });
  dialog.print(recoveryText(`member ${memberName} of ${clusterName}`, plan, { dryRun: true }));
  if (hasNothingToDo(plan)) return undefined;
  await dialog.confirm();
  const kept = keepCopy(memberDirectory(ordinal), clock.now());
  await recoverCluster(clock, clusterName, ordinal, { dryRun: false });
  dialog.print(`Recovered. The former data is kept in ${kept}.`);
  return { givenUp: [], isStarted: false };
}

function keepCopy(dataDir: string, nowMs: number): string {
  const kept = join(dataDir, `before-recover-${timeInName(nowMs)}`);
  try {
    for (const name of ['member.json', 'pki', 'log', 'state'].filter((each) => existsSync(join(dataDir, each))))
      cpSync(join(dataDir, name), join(kept, name), { recursive: true });
    return kept;
  } catch (cause) {
    rmSync(kept, { recursive: true, force: true });
    throw new CodedError('cannot-write', `keep a copy of the data: ${messageOf(cause)}. Nothing was changed`, {
      cause,
    });
  }
}
