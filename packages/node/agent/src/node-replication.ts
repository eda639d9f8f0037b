import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { withTimeout } from '@trireme/async';
import { ipFamilyOf, mebibyte, messageOf, parseCidr, rangeOfFamily } from '@trireme/base';
import type { Metrics } from '@trireme/base/metrics';
import { type ApiClient, requestJson } from '@trireme/client';
import { type BuiltInStorage, type HttpTransport, type Logger, type NodeFiles, sleep, type Time } from '@trireme/ports';
import {
  type Arbiter,
  createReplicatedVolumes,
  type ReplicatedVolumes,
  storageDriverOf,
} from '@trireme/replication/host';
import { createPortFilter, DrbdDevices, drbdProblem, freeBytes, releaseDevices } from '@trireme/replication/linux';
import { type ReplicaOffer, replicaOfferAnnotation, replicasPath } from '@trireme/rules/volumes';
import { nodes } from '@trireme/schema/resources';
import { bridgeAddress } from '@trireme/service-proxy';

export interface NodeReplication {
  /** A text says why this node can hold no copies. */
  volumes(): ReplicatedVolumes | string;
  readonly storage: BuiltInStorage;
  /** For the machine's shutdown, after the pods and the agent's tasks have stopped. */
  release(): Promise<void>;
}

interface ReplicationDeps {
  readonly time: Time;
  readonly logger: Logger;
  readonly client: ApiClient;
  readonly transport: HttpTransport;
  readonly files: NodeFiles;
  readonly metrics: Metrics;
  readonly tasks: { start(name: string, task: (signal: AbortSignal) => Promise<unknown>): void };
}

interface ReplicationPlace {
  readonly root: string;
  readonly nodeName: string;
  readonly address: string;
  /** The ranges of the node's pods, if it uses WireGuard. */
  readonly encryptedCidr: string | undefined;
  readonly volumeGroup: string | undefined;
}

const checkMs = 20_000;
/** For a node without DRBD, which most are. */
const idleCheckMs = 60_000;
/** The Node can have been deleted and registered again. */
const repeatMs = 300_000;

/** Starts to keep the node's copies as soon as the machine has DRBD, and tells the cluster whether it has. */
export async function startReplication(deps: ReplicationDeps, place: ReplicationPlace): Promise<NodeReplication> {
  const { time, logger, tasks } = deps;
  const { nodeName: node, volumeGroup: group } = place;
  const directory = join(place.root, 'replicas');
  const offer = addressOf(place);
  let devices: DrbdDevices | undefined;
  let volumes: ReplicatedVolumes | string = '';

  const start = async (): Promise<ReplicatedVolumes | string> => {
    const problem = await drbdProblem();
    if (problem !== undefined) return problem;
    mkdirSync(directory, { recursive: true, mode: 0o700 });
    devices = new DrbdDevices({ directory, group, filterPorts: createPortFilter(logger, offer.address) });
    const [arbiter, workDirectory] = [arbiterAt(deps.transport), join(directory, 'mounts')];
    const started = createReplicatedVolumes({ time, logger, devices, arbiter, node, offer, workDirectory });
    tasks.start('keep the copies of replicated volumes', started.run);
    return started;
  };

  const currentOffer = async (): Promise<ReplicaOffer | string> => {
    if (typeof volumes === 'string') return volumes;
    // Existing copies need the address also while there is no place for new ones.
    const room = await freeBytes(directory, group).then(
      (bytes) => ({ freeBytes: roundedDown(bytes) }),
      (error) => ({ freeBytes: 0, problem: messageOf(error).slice(0, 300) }),
    );
    return { ...offer, ...room };
  };

  // Before the kubelet starts, which unmounts the volumes of pods that have ended meanwhile.
  volumes = await start().catch(messageOf);
  if (group !== undefined && typeof volumes === 'string')
    logger.log('warn', '--volume-group has no effect', { problem: volumes });
  reportStrays(deps.metrics, directory, () => volumes);
  const publish = offerPublisher(deps, node);
  const warn = (what: string) => (error: unknown) => logger.log('warn', `${what} failed`, { error: messageOf(error) });
  tasks.start('offer replicated volumes', async (signal) => {
    while (!signal.aborted) {
      await devices?.keepPortsClosed().catch(warn('closing the ports of replicated volumes'));
      const isPublished = await publish(await currentOffer(), signal);
      await sleep(time, devices || !isPublished ? checkMs : idleCheckMs, signal);
      if (!devices && !signal.aborted) volumes = await start().catch(messageOf);
    }
  });
  const release = async (): Promise<void> => {
    for (const problem of devices ? await releaseDevices() : []) warn('stopping a replicated volume')(problem);
  };
  return { release, volumes: () => volumes, storage: storageDriverOf(deps.files, () => volumes) };
}

function reportStrays({ reading }: Metrics, directory: string, current: NodeReplication['volumes']): void {
  reading('trireme_replicated_stray', '1 for a copy with data that no PersistentVolume names.', 'gauge', () => {
    const volumes = current();
    return [...(typeof volumes === 'string' ? [] : volumes.copies())]
      .filter(([, { isStray, id }]) => isStray && id !== undefined)
      .map(([volume]) => [1, { path: join(directory, volume) }] as const);
  });
}

/** WireGuard carries only the addresses of pods, among them that of the node's bridge. */
function addressOf({ address, encryptedCidr }: ReplicationPlace): Pick<ReplicaOffer, 'address' | 'isEncrypted'> {
  if (encryptedCidr === undefined) return { address, isEncrypted: false };
  const range = parseCidr(rangeOfFamily(encryptedCidr, ipFamilyOf(address)) ?? encryptedCidr);
  if (!range) throw new Error(`${encryptedCidr} is no range of addresses`);
  return { address: bridgeAddress(range), isEncrypted: true };
}

function arbiterAt(transport: HttpTransport): Arbiter {
  return {
    versions: (signal) => requestJson(transport, { path: replicasPath, signal }),
    report: (body, signal) => requestJson(transport, { method: 'POST', path: replicasPath, body, signal }),
  };
}

/** By at most a sixteenth, so that the Node seldom changes. */
function roundedDown(bytes: number): number {
  const step = Math.max(mebibyte, 2 ** (Math.floor(Math.log2(Math.max(1, bytes))) - 4));
  return Math.max(0, Math.floor(bytes / step) * step);
}

/** The function resolves to false if no server has taken the offer. The kubelet reports such outages. */
function offerPublisher({ client, time }: ReplicationDeps, name: string) {
  let last: { readonly text: string; readonly atMs: number } | undefined;
  return async (offer: ReplicaOffer | string, parent: AbortSignal): Promise<boolean> => {
    const text = JSON.stringify(offer);
    if (last?.text === text && time.monotonic() - last.atMs < repeatMs) return true;
    const patch = { type: 'merge', body: { metadata: { annotations: { [replicaOfferAnnotation]: text } } } } as const;
    const send = (signal: AbortSignal) =>
      client
        .resource(nodes)
        .patch({ name }, patch, { signal })
        .then(
          () => true,
          () => false,
        );
    const isSent = await withTimeout(time, checkMs, send, () => false, parent);
    last = isSent ? { text, atMs: time.monotonic() } : undefined;
    return isSent;
  };
}
