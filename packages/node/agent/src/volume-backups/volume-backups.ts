import { KeyedMutex } from '@trireme/async';
import { CodedError, messageOf } from '@trireme/base';
import type { Metrics } from '@trireme/base/metrics';
import type { ApiClient } from '@trireme/client';
import type { VolumeKeeper, VolumeSource } from '@trireme/kubelet/host';
import type { BackedUpVolume, VolumeBackupWork, VolumeCommand, VolumeCommandAnswer } from '@trireme/membership';
import { type HttpTransport, sleep, type World } from '@trireme/ports';
import { claimNamesOf, isPodTerminal } from '@trireme/rules/pods';
import { pods } from '@trireme/schema/resources';
import { createMissingVolumes } from './missing-volumes.ts';
import { createVolumeCopies, type VolumeCopies, type VolumePlace } from './volume-copies.ts';
import { createVolumeWork, type VolumeWork } from './volume-work.ts';

/** The backups of the volumes of the built-in provisioner on one node. Without a repository, they do nothing. */
export interface VolumeBackups {
  /** For the kubelet. It fetches missing volumes from these backups. Undefined on a simulated node. */
  readonly keeper: VolumeKeeper | undefined;
  /** Saves each volume at the cluster's interval, until the signal aborts. */
  keep(): Promise<void>;
  /** Does what an administrator asks for. */
  perform(command: VolumeCommand): Promise<VolumeCommandAnswer>;
}

export interface VolumeBackupDeps extends World {
  readonly transport: HttpTransport;
  readonly client: ApiClient;
  readonly metrics: Metrics;
  /** Absent on a simulated node, whose volumes have no identity. */
  readonly keeperOf?: ((copies: VolumeSource) => VolumeKeeper) | undefined;
}

interface Parts extends VolumeBackupDeps {
  readonly nodeName: string;
  readonly work: VolumeWork;
  readonly copies: VolumeCopies;
  readonly keeper: VolumeKeeper | undefined;
  /** By the name of the volume. */
  readonly mutex: KeyedMutex;
  countFailure(): void;
}

/** Also the pause after a failure. */
const longestPauseMs = 300_000;

export function createVolumeBackups(
  deps: VolumeBackupDeps,
  place: VolumePlace & { readonly nodeName: string },
  signal: AbortSignal,
): VolumeBackups {
  const { time, random, transport, metrics } = deps;
  const { nodeName } = place;
  const copies = createVolumeCopies(time, place, signal);
  const work = createVolumeWork(time, transport);
  const failures = metrics
    .counter('trireme_volume_backup_failures_total', 'Backups and restores of volumes that failed.')
    .of();
  metrics.reading(
    'trireme_volume_backup_last_success_timestamp_seconds',
    'When the data of a claim was last copied to the repository; 0 if never.',
    'gauge',
    () =>
      (work.last().work?.volumes ?? [])
        .filter(copies.hasData)
        .map((volume) => [(copies.savedAtMs(volume) ?? 0) / 1000, { claim: volume.claim }]),
  );
  const shared = { ...deps, nodeName, work, copies, mutex: new KeyedMutex(), countFailure: () => failures.add(1) };
  const parts = { ...shared, keeper: deps.keeperOf?.(createMissingVolumes(shared)) };
  return {
    keeper: parts.keeper,
    async keep() {
      await work.ask().catch(() => undefined);
      for (;;) {
        const pauseMs = Math.min(work.last().intervalMs ?? longestPauseMs, longestPauseMs);
        await sleep(time, pauseMs * (1 - random.float() / 4), signal);
        if (signal.aborted) return;
        await saveAll(parts, signal);
      }
    },
    perform: (command) => perform(parts, command),
  };
}

/** A failure with one volume does not stop the others. */
async function saveAll(parts: Parts, signal: AbortSignal): Promise<void> {
  const { work, intervalMs } = (await parts.work.ask().catch(() => undefined)) ?? {};
  if (!work || !intervalMs) return;
  for (const volume of work.volumes)
    await parts.mutex
      .run(volume.name, () => saveIfDue(parts, work, volume, intervalMs))
      .catch((error: unknown) => {
        if (signal.aborted) return;
        parts.countFailure();
        parts.logger.log('error', 'cannot save a volume', { claim: volume.claim, error: messageOf(error) });
      });
}

async function saveIfDue(
  { time, logger, copies, keeper }: Parts,
  work: VolumeBackupWork,
  volume: BackedUpVolume,
  intervalMs: number,
): Promise<void> {
  const savedAtMs = copies.savedAtMs(volume);
  if (!copies.hasData(volume) || Math.abs(time.now() - (savedAtMs ?? 0)) < intervalMs) return;
  await keeper?.requireIntact(volume.name);
  // Backups of a new, empty directory would push out those with the data.
  if (savedAtMs === undefined && (await copies.newest(work, volume)))
    throw new CodedError(
      'not-restored',
      `its directory is new, and the repository has its former data. Bring that back with trireme backup restore-claim ${volume.claim}, or go on without it with trireme backup save-claim ${volume.claim}`,
    );
  await copies.save(work, volume);
  logger.log('info', 'saved a volume', { claim: volume.claim });
}

async function perform(parts: Parts, { claim, snapshotId }: VolumeCommand): Promise<VolumeCommandAnswer> {
  const { client, nodeName, copies, keeper, mutex } = parts;
  const { work } = await parts.work.ask();
  const volume = work?.volumes.find((each) => each.claim === claim);
  if (!work || !volume) throw new CodedError('no-volume', `the node ${nodeName} backs up no volume of ${claim}`);
  return mutex.run(volume.name, async () => {
    if (snapshotId === undefined) {
      if (!copies.hasData(volume)) throw new CodedError('no-volume', `${claim} has no data on ${nodeName}`);
      await keeper?.requireIntact(volume.name);
      await copies.save(work, volume);
      return {};
    }
    if (!(await copies.snapshots(work, volume)).some(({ id }) => id === snapshotId))
      throw new CodedError('no-snapshot', `${snapshotId} is no snapshot of ${claim}`);
    const beforeSwap = async (downloaded: string): Promise<void> => {
      await requireUnused(client, nodeName, claim);
      await keeper?.expectRestored(volume.name, downloaded);
    };
    return { kept: await copies.restore(work, volume, snapshotId, beforeSwap) };
  });
}

/** The command has checked this too, but a download can take hours. */
async function requireUnused(client: ApiClient, nodeName: string, claim: string): Promise<void> {
  const { items } = await client.resource(pods).listAll({ fieldSelector: `spec.nodeName=${nodeName}` });
  const user = items.find(
    (pod) => !isPodTerminal(pod) && claimNamesOf(pod).some((name) => `${pod.metadata.namespace}/${name}` === claim),
  );
  if (user)
    throw new CodedError('in-use', `the pod ${user.metadata.name} has begun to use ${claim}. Nothing was changed`);
}
