import { isStatus } from '@trireme/api-machinery';
import { toBase64 } from '@trireme/base';
import type { ApiClient } from '@trireme/client';
import type { Clock, Random } from '@trireme/ports';
import { isNodeReady } from '@trireme/rules/nodes';
import {
  atRevision,
  decideReplicas,
  defaultReplicaSettings,
  hexHash,
  isOutdated,
  placeReplica,
  type ReplicaAnswer,
  type ReplicaAssignment,
  type ReplicaRequest,
  type Replicas,
  type ReplicaVersions,
  replicaOfferOf,
  replicaSettingsOf,
  replicaSizeBytes,
  replicaSizes,
  replicasOf,
  replicatedDriver,
  withReplicas,
} from '@trireme/rules/volumes';
import { nodes, persistentvolumes, pods, secrets } from '@trireme/schema/resources';
import type { Node, PersistentVolume } from '@trireme/schema/types/core/v1';

/** Answers the nodes about their copies of replicated volumes. It keeps no state, so every member can answer. */
export interface ReplicaArbiter {
  versions(node: string): Promise<ReplicaVersions>;
  report(node: string, request: ReplicaRequest): Promise<ReplicaAnswer>;
}

export interface ArbiterDeps {
  readonly client: ApiClient;
  readonly time: Clock;
  readonly random: Random;
}

/** The secret of each volume is derived from the key in this Secret. */
const keySecret = { namespace: 'kube-system', name: 'trireme-replication' } as const;
const attempts = 5;

export function createReplicaArbiter(deps: ArbiterDeps): ReplicaArbiter {
  const { client, time } = deps;

  const report = async (node: string, request: ReplicaRequest): Promise<ReplicaAnswer> => {
    const { volumes, revision } = await listVolumes(client);
    const volume = volumes.find(({ metadata }) => metadata.name === request.volume);
    const stored = volume && replicasOf(volume);
    if (!volume || !stored) return {};
    const key = await readKey(deps);
    // After a restore, the record can lack a node that has the newest copy. The secret proves that it has had one.
    if (!names(stored, node) && request.known?.secret !== secretOf(key, volume)) return {};
    const readNode = nodeReader(client);
    const peer = await readNode(peerOf(stored, node));
    const { record, mayWriteAlone } = decideReplicas(atRevision(stored, revision, revisionOf(volume)), {
      nowMs: time.now(),
      node,
      known: request.known?.record,
      report: request.report,
      peerNode: peer ? (isNodeReady(peer) ? 'ready' : 'not-ready') : 'gone',
      candidates: mayNeedNode(stored) ? await candidatesFor(client, volume, node, volumes) : [],
      rebuildAfterMs: settingsOf(volume).rebuildAfterMs,
    });
    await save(client, volume, record);
    if (!names(record, node)) return {};
    return { assignment: assignmentOf(volume, record, key, await readNode(peerOf(record, node))), mayWriteAlone };
  };

  return {
    async versions(node) {
      const { volumes, revision } = await listVolumes(client);
      const readNode = nodeReader(client);
      const versions: [string, string][] = [];
      let key: string | undefined;
      for (const volume of volumes) {
        const stored = replicasOf(volume);
        if (!stored) continue;
        // Also for the volumes of other nodes, which may be away for long.
        const record = atRevision(stored, revision, revisionOf(volume));
        await save(client, volume, record).catch((error) =>
          isStatus(error, 'Conflict') ? undefined : Promise.reject(error),
        );
        if (!names(record, node)) continue;
        key ??= await readKey(deps);
        const { version } = assignmentOf(volume, record, key, await readNode(peerOf(record, node)));
        versions.push([volume.metadata.name, version]);
      }
      return Object.fromEntries(versions);
    },
    async report(node, request) {
      for (let attempt = 1; ; attempt++) {
        try {
          return await report(node, request);
        } catch (error) {
          if (!isStatus(error, 'Conflict') || attempt === attempts) throw error;
        }
      }
    },
  };
}

async function listVolumes(client: ApiClient) {
  const { items, metadata } = await client.resource(persistentvolumes).list({ labelSelector: replicatedDriver });
  return { volumes: items, revision: Number(metadata.resourceVersion) };
}

/** The compare-and-swap that decides between two nodes: it fails if the volume has changed since it was read. */
async function save(client: ApiClient, volume: PersistentVolume, record: Replicas): Promise<void> {
  if (JSON.stringify(record) !== JSON.stringify(replicasOf(volume)))
    await client.resource(persistentvolumes).update(withReplicas(volume, record));
}

const revisionOf = ({ metadata }: PersistentVolume): number => Number(metadata.resourceVersion);

const names = ({ copies, retired }: Replicas, node: string): boolean =>
  [...copies, ...retired].some((copy) => copy.node === node);

const peerOf = ({ copies }: Replicas, node: string): string | undefined =>
  copies.find((copy) => copy.node !== node)?.node;

const unlessFound = (error: unknown) => (isStatus(error, 'NotFound') ? undefined : Promise.reject(error));

/** Reads each Node once. */
function nodeReader(client: ApiClient): (name: string | undefined) => Promise<Node | undefined> {
  const known = new Map<string, Node | undefined>();
  return async (name) => {
    if (name === undefined) return undefined;
    if (!known.has(name)) known.set(name, await client.resource(nodes).get({ name }).catch(unlessFound));
    return known.get(name);
  };
}

function mayNeedNode({ phase, move, copies }: Replicas): boolean {
  return phase === 'blank' || move !== undefined || copies.length < 2 || copies.some(isOutdated);
}

async function candidatesFor(
  client: ApiClient,
  volume: PersistentVolume,
  node: string,
  volumes: readonly PersistentVolume[],
) {
  const namespace = volume.spec.claimRef?.namespace;
  const [allNodes, users] = await Promise.all([
    client.resource(nodes).listAll(),
    namespace ? client.resource(pods).listAll({ namespace }) : { items: [] },
  ]);
  return placeReplica(volume, node, { nodes: allNodes.items, pods: users.items, volumes }).candidates;
}

function settingsOf({ spec }: PersistentVolume) {
  const settings = replicaSettingsOf(spec.csi?.volumeAttributes);
  // The provisioner has refused mistakes, so only a later release can have written these attributes.
  return typeof settings === 'string' ? defaultReplicaSettings : settings;
}

function assignmentOf(
  volume: PersistentVolume,
  record: Replicas,
  key: string,
  peerNode: Node | undefined,
): ReplicaAssignment {
  const offer = peerNode && replicaOfferOf(peerNode);
  // DRBD refuses a new copy that is smaller than the other.
  const sizes = record.copies.map(({ state }) => Math.min(state?.diskBytes ?? 0, replicaSizes.maxBytes));
  const content = {
    record,
    secret: secretOf(key, volume),
    sizeBytes: Math.max(replicaSizeBytes(volume.spec.capacity), ...sizes),
    isBlock: volume.spec.volumeMode === 'Block',
    rebuildBytesPerSecond: settingsOf(volume).rebuildBytesPerSecond,
    peer:
      peerNode && typeof offer === 'object'
        ? { address: offer.address, isEncrypted: offer.isEncrypted, isReady: isNodeReady(peerNode) }
        : undefined,
  };
  return { ...content, version: hexHash(JSON.stringify(content)).slice(0, 16) };
}

/** Half of the hash, which does not allow extending the hashed text. */
function secretOf(key: string, { metadata }: PersistentVolume): string {
  return hexHash(`${key}/${metadata.name}`).slice(0, 32);
}

/** With a new key, the copies only connect again. */
async function readKey({ client, random }: ArbiterDeps): Promise<string> {
  const all = client.resource(secrets);
  const create = () =>
    all
      .create({
        apiVersion: 'v1',
        kind: 'Secret',
        metadata: keySecret,
        immutable: true,
        data: { key: toBase64(random.bytes(32)) },
      })
      .catch((error: unknown) => (isStatus(error, 'AlreadyExists') ? all.get(keySecret) : Promise.reject(error)));
  const { data } = (await all.get(keySecret).catch(unlessFound)) ?? (await create());
  if (!data?.key) throw new Error(`the Secret kube-system/${keySecret.name} has no key. Delete it`);
  return data.key;
}
