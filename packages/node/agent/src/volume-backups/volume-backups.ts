import { KeyedMutex } from '@trireme/async';
import { CodedError } from '@trireme/base';
import type { Metrics } from '@trireme/base/metrics';
import type { ApiClient } from '@trireme/client';
import type { VolumeKeeper, VolumeSource } from '@trireme/kubelet/host';
import type { VolumeCommand, VolumeCommandAnswer } from '@trireme/membership';
import type { HttpTransport, World } from '@trireme/ports';
import { claimNamesOf, isPodTerminal } from '@trireme/rules/pods';
import { lastWholeCopy } from '@trireme/rules/volumes';
import { pods } from '@trireme/schema/resources';
import { addCopyMetrics } from './copy-metrics.ts';
import type { CopyPorts } from './copy-ports.ts';
import type { Instants } from './instant/instants.ts';
import { type CopyKeeper, createCopyKeeper } from './keep-copies.ts';
import { createMissingVolumes, fillerOf } from './missing-volumes.ts';
import type { ReplicatedData, VolumeFiller } from './replicated-data.ts';
import { createVolumeCopies, type VolumeCopies, type VolumePlace } from './volume-copies.ts';
import { createVolumeWork, type VolumeWork } from './volume-work.ts';

/** The backups of the volumes of the built-in classes on one node. Without a repository, they do nothing. */
export interface VolumeBackups {
  /** For the kubelet. It fetches missing volumes from these backups. Undefined on a simulated node. */
  readonly keeper: VolumeKeeper | undefined;
  readonly fill: VolumeFiller;
  readonly series: Pick<VolumeCopies, 'recordOf' | 'continueSeries'>;
  /** Saves each volume at the cluster's interval, until the signal aborts. */
  keep(): Promise<void>;
  /** Does what an administrator asks for. */
  perform(command: VolumeCommand): Promise<VolumeCommandAnswer>;
}

export interface VolumeBackupDeps extends World {
  readonly transport: HttpTransport;
  readonly client: ApiClient;
  readonly metrics: Metrics;
  /** Default: the real disk and restic. */
  readonly copyPorts?: CopyPorts | undefined;
  /** Absent on a simulated node, which has no processes to pause. */
  readonly instants?: Instants | undefined;
  readonly replicated?: ReplicatedData | undefined;
  /** Absent on a simulated node, whose volumes have no identity. */
  readonly keeperOf?: ((copies: VolumeSource) => VolumeKeeper) | undefined;
}

interface Parts extends VolumeBackupDeps {
  readonly nodeName: string;
  readonly work: VolumeWork;
  readonly copies: VolumeCopies;
  readonly keeper: VolumeKeeper | undefined;
  readonly copier: CopyKeeper;
}

export function createVolumeBackups(
  deps: VolumeBackupDeps,
  place: VolumePlace & { readonly nodeName: string },
  signal: AbortSignal,
): VolumeBackups {
  const { time, transport, metrics } = deps;
  const work = createVolumeWork(time, transport);
  const isListed = (name: string): boolean =>
    work.last().work?.volumes.some((each) => each.name === name && each.isReplicated) ?? false;
  const copies = createVolumeCopies(time, place, signal, deps.copyPorts, { ...deps, isListed });
  const shared = {
    ...deps,
    work,
    copies,
    mutex: new KeyedMutex(),
    countFailure: addCopyMetrics(metrics, work, copies),
  };
  const missing = createMissingVolumes(shared);
  const keeper = deps.keeperOf?.(missing);
  metrics.reading('trireme_volume_stray', '1 for a directory with data that no PersistentVolume names.', 'gauge', () =>
    (keeper?.strays() ?? []).map((path) => [1, { path }] as const),
  );
  const copier = createCopyKeeper({ ...shared, requireIntact: async (name) => keeper?.requireIntact(name) }, signal);
  const parts = { ...shared, nodeName: place.nodeName, keeper, copier };
  return {
    keeper,
    series: copies,
    fill: fillerOf(missing),
    keep: copier.keep,
    perform: (command) => perform(parts, command),
  };
}

async function perform(parts: Parts, { claim, snapshotId, isLatest }: VolumeCommand): Promise<VolumeCommandAnswer> {
  const { client, nodeName, copies, keeper, copier } = parts;
  const { work } = await parts.work.ask();
  const volume = work?.volumes.find((each) => each.claim === claim);
  if (!work || !volume) throw new CodedError('no-volume', `the node ${nodeName} backs up no volume of ${claim}`);
  if (snapshotId === undefined) {
    if (!copies.hasData(volume)) throw new CodedError('no-volume', `${claim} has no data on ${nodeName}`);
    await copier.saveNow(work, volume);
    return { outcome: copies.recordOf(volume).outcome };
  }
  const all = await copies.snapshots(work, volume);
  const named = all.find(({ id }) => id === snapshotId);
  const snapshot = isLatest && named?.state === 'incomplete' ? lastWholeCopy(all, named.volume) : named;
  if (!snapshot)
    throw new CodedError('no-snapshot', `${snapshotId} is no ${named ? 'whole ' : ''}snapshot of ${claim}`);
  const beforeSwap = async (downloaded: string): Promise<void> => {
    await requireUnused(client, nodeName, claim);
    if (!volume.isReplicated) await keeper?.expectRestored(volume.name, downloaded);
  };
  return {
    snapshot,
    kept: await copier.interrupt(volume, () => copies.restore(work, volume, snapshot.id, beforeSwap)),
  };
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
