import { peerCaBundle } from '@trireme/membership';
import type { Clock, Random } from '@trireme/ports';
import {
  drawMemberId,
  type RestoreDeps,
  type RestoreReport,
  recoverMember,
  restoreSnapshot,
  snapshotStatus,
} from '@trireme/store';
import { chooseSurvivor, dataIn, planRecovery } from './plan-recovery.ts';
import { planRestore, settingsOf } from './plan-restore.ts';
import type {
  DataPlace,
  Destination,
  DirectoryFacts,
  FileStep,
  Names,
  Plan,
  RecoveryRequest,
  SnapshotFacts,
  SnapshotRequest,
} from './restore-request.ts';
import { recordsOfSnapshot } from './snapshot-records.ts';

// The engine of every restore and recovery: it reads facts, lets a pure plan refuse or list the steps, and performs those.

export interface RestorePorts {
  readonly clock: Pick<Clock, 'now'>;
  readonly random: Random;
  readonly hostName: string;
  readonly names: Names;
  inspect(directory: string): Promise<DirectoryFacts>;
  /** Undefined if the state is missing or damaged. Throws if a member runs on it. */
  revisionIn(state: string): Promise<number | undefined>;
  /** Opens the data of a member, or creates it empty. Throws if the member runs. */
  withData<T>(place: DataPlace, use: (deps: RestoreDeps) => Promise<T>): Promise<T>;
  /** Whether the member with this id, and a certificate of this CA, listens at `peerUrl`. */
  isListening(ca: string, id: bigint, peerUrl: string): Promise<boolean>;
  change(step: FileStep): void;
  restoreSettings?(): void;
}

export function inspectAll(ports: RestorePorts, destination: Destination): Promise<readonly DirectoryFacts[]> {
  const places = destination.type === 'cluster' ? destination.members : [destination];
  return Promise.all(places.map(({ directory }) => ports.inspect(directory)));
}

/** Replaces the data by a snapshot. A refusal, or a snapshot that cannot be restored, leaves the present data as it is. */
export async function restore(ports: RestorePorts, request: SnapshotRequest) {
  const { snapshot } = request;
  const directories = await inspectAll(ports, request.destination);
  const facts: SnapshotFacts = {
    directories,
    revision: await highestRevision(
      ports,
      directories.map(({ directory }) => dataIn(directory)),
    ),
    // Snapshots of etcd do not state their revision.
    newestRevision: snapshot.facts.revision ?? (await snapshotStatus(snapshot)).revision,
    takenAtMs: snapshot.facts.takenAtMs,
    ...(await recordsOfSnapshot(snapshot)),
    hostName: ports.hostName,
    ids: [drawMemberId(ports.random), drawMemberId(ports.random)],
    nowMs: ports.clock.now(),
  };
  const plan = planRestore(request, facts, ports.names);
  const report = (await perform(ports, plan, snapshot)) as RestoreReport;
  return { ...plan, report, keyName: facts.keyName, hasSettings: settingsOf(request, facts) !== undefined };
}

/** Plans a recovery, which `perform` then carries out. Changes nothing. */
export async function prepareRecovery(ports: RestorePorts, request: RecoveryRequest) {
  const directories = await inspectAll(ports, request.destination);
  const survivor = chooseSurvivor(request, directories);
  const log = await ports.withData(survivor.data, (deps) => recoverMember({ ...deps, ...survivor }, { dryRun: true }));
  const revision = await highestRevision(ports, [
    survivor.data,
    ...directories.map(({ directory }) => dataIn(directory)),
  ]);
  const secrets = directories[0]?.secrets;
  const ca = request.isGuarded && request.destination.type === 'server' && secrets && peerCaBundle(secrets);
  const answers = log.addresses.flatMap(({ id, name, peerUrls }) =>
    peerUrls.map(async (url) => (ca && (await ports.isListening(ca, BigInt(id), url)) ? [`${name} (${url})`] : [])),
  );
  const facts = { directories, revision, running: (await Promise.all(answers)).flat(), nowMs: ports.clock.now() };
  return { ...planRecovery(request, facts, ports.names), survivor, log };
}

/** Returns the report of the data that it has built. */
export async function perform(
  ports: RestorePorts,
  { steps }: Plan,
  snapshot?: SnapshotRequest['snapshot'],
): Promise<RestoreReport | undefined> {
  let report: RestoreReport | undefined;
  try {
    for (const step of steps) {
      if (step.type === 'settings') ports.restoreSettings?.();
      else if (step.type === 'recover')
        await ports.withData(step.survivor.data, (deps) => recoverMember({ ...deps, ...step.survivor }, step.raise));
      else if (step.type !== 'build') ports.change(step);
      else if (snapshot)
        report = await ports.withData(dataIn(step.directory), (deps) => restoreSnapshot(deps, snapshot, step.request));
    }
    return report;
  } finally {
    for (const step of steps) if (step.type === 'build') ports.change({ type: 'remove', path: step.directory });
  }
}

async function highestRevision(ports: RestorePorts, places: readonly DataPlace[]): Promise<number | undefined> {
  let highest = 0;
  for (const state of new Set(places.map((place) => place.state)))
    highest = Math.max(highest, (await ports.revisionIn(state)) ?? 0);
  return highest || undefined;
}
