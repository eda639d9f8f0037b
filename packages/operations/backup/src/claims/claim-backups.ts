import { createSystemTime } from '@trireme/adapter-system';
import { isStatus } from '@trireme/api-machinery';
import { CodedError, messageOf } from '@trireme/base';
import { type ApiClient, createApiClient, requestJson } from '@trireme/client';
import {
  restoreOnNodeAnnotation,
  type VolumeCommand,
  type VolumeCommandAnswer,
  volumeCommandPath,
} from '@trireme/membership';
import type { HttpTransport } from '@trireme/ports';
import { bindingAnnotations, type ClaimCopy, chooseClaimCopy, copiesOfClaim } from '@trireme/rules/volumes';
import { nodes, persistentvolumeclaims, persistentvolumes, pods, storageclasses } from '@trireme/schema/resources';
import type { Node, PersistentVolume, Pod } from '@trireme/schema/types/core/v1';
import { backupPaths, type CopyList } from '@trireme/server';
import { type ClaimFacts, keyOf, movedVolume, nodeOfClaim, planClaimRestore } from './plan-claim-restore.ts';

export interface ClaimName {
  readonly namespace: string;
  readonly name: string;
}

export interface RestoredClaim extends VolumeCommandAnswer {
  readonly snapshot: ClaimCopy;
  readonly nodeName: string;
}

/** The copies that "latest" can mean, the newest first. */
export interface CopyQuestion {
  readonly type: 'ask';
  /** NAMESPACE/NAME. */
  readonly claim: string;
  readonly why: string;
  readonly candidates: readonly ClaimCopy[];
  readonly presentVolume: string | undefined;
}

/** The cluster's snapshots in its repository. A server lists them, so this machine needs neither restic nor the credentials. */
export function listCopies(transport: HttpTransport): Promise<CopyList> {
  return requestJson(transport, { what: 'list the repository', method: 'GET', path: backupPaths.copies });
}

/** Lets the node of a claim copy its data to the repository now. */
export async function saveClaim(
  transport: HttpTransport,
  target: ClaimName,
): Promise<VolumeCommandAnswer & { readonly nodeName: string }> {
  await requireCopies(transport);
  const facts = await readClaim(createApiClient(transport, { time: createSystemTime() }), target);
  const claim = keyOf(facts.claim);
  const node = nodeOfClaim(facts);
  if (!node) throw new CodedError('no-volume', `save ${claim}: no node has data of it`);
  return { ...(await command(transport, node, { claim })), nodeName: node.metadata.name };
}

/** The copy with the beginning of an id, or the latest whole one. Throws if there is none. */
export async function findClaimCopy(
  transport: HttpTransport,
  target: ClaimName,
  wanted = 'latest',
): Promise<{ readonly type: 'copy'; readonly copy: ClaimCopy } | CopyQuestion> {
  const { snapshots, incomplete = [], intervalMs } = await requireCopies(transport);
  const claim = `${target.namespace}/${target.name}`;
  const choice = chooseClaimCopy(copiesOfClaim([...snapshots, ...incomplete], claim, intervalMs, Date.now()), wanted);
  if (choice.type === 'copy') return choice;
  const facts = await readClaim(createApiClient(transport, { time: createSystemTime() }), target);
  if (choice.type === 'ask') return { ...choice, claim, presentVolume: facts.claim.spec.volumeName };
  // Throws for other storage, which is the better reason.
  nodeOfClaim(facts);
  throw new CodedError('no-snapshot', `restore ${claim}: ${choice.why}. See ./trireme backup list`);
}

/** Replaces the data of a claim by a snapshot: on its node, or on another if that is gone or `node` says so. */
export async function restoreClaim(
  transport: HttpTransport,
  target: ClaimName,
  options: { readonly snapshot?: string | undefined; readonly node?: string | undefined },
): Promise<RestoredClaim> {
  const client = createApiClient(transport, { time: createSystemTime() });
  const found = await findClaimCopy(transport, target, options.snapshot);
  const facts = await readClaim(client, target);
  const claim = keyOf(facts.claim);
  if (found.type === 'ask')
    throw new CodedError(
      'which-copy',
      `restore ${claim}: ${found.why}. Give --snapshot with an id of ./trireme backup list`,
    );
  const order = { claim, snapshotId: found.copy.id, isLatest: (options.snapshot ?? 'latest') === 'latest' };
  const { node, next } = planClaimRestore(facts, options.node);
  const nodeName = node.metadata.name;
  const annotate = (key: string, value: string | null) =>
    client
      .resource(persistentvolumeclaims)
      .patch(target, { type: 'merge', body: { metadata: { annotations: { [key]: value } } } });
  if (next !== 'nothing') await annotate(restoreOnNodeAnnotation, nodeName);
  try {
    const { kept, snapshot = found.copy } = await command(transport, node, order);
    // A pod may have started elsewhere during the download.
    const later = await readClaim(client, target);
    const plan = next === 'nothing' ? undefined : planClaimRestore(later, nodeName);
    if (plan && plan.next !== next)
      throw new CodedError('cannot-restore', `restore ${claim}: it got another volume in the meantime. Repeat this`);
    if (next === 'provision') await annotate(bindingAnnotations.selectedNode, nodeName);
    if (next === 'move' && later.volume) await moveVolume(client, later.volume, node);
    for (const pod of plan?.orphans ?? []) await deleteOrphan(client, pod);
    return { snapshot, nodeName, kept };
  } finally {
    if (next !== 'nothing') await annotate(restoreOnNodeAnnotation, null);
  }
}

async function requireCopies(transport: HttpTransport): Promise<CopyList> {
  const list = await listCopies(transport);
  if (list.url !== undefined) return list;
  throw new CodedError(
    'no-repository',
    'the data of claims needs a repository. Set one: ./trireme backup repository set URL',
  );
}

async function readClaim(client: ApiClient, target: ClaimName): Promise<ClaimFacts> {
  const ifFound = <T>(read: Promise<T>): Promise<T | undefined> =>
    read.catch((error: unknown) => (isStatus(error, 'NotFound') ? undefined : Promise.reject(error)));
  const claim = await ifFound(client.resource(persistentvolumeclaims).get(target));
  if (!claim)
    throw new CodedError(
      'no-claim',
      `there is no claim ${target.namespace}/${target.name}. To restore a deleted one, create it again first`,
    );
  const name = claim.spec.volumeName;
  const className = name ? undefined : claim.spec.storageClassName;
  const storageClass = className ? await ifFound(client.resource(storageclasses).get({ name: className })) : undefined;
  return {
    claim,
    provisioner: storageClass?.provisioner,
    volume: name ? await ifFound(client.resource(persistentvolumes).get({ name })) : undefined,
    pods: (await client.resource(pods).listAll({ namespace: target.namespace })).items,
    nodes: (await client.resource(nodes).listAll()).items,
  };
}

function command(
  transport: HttpTransport,
  { metadata: { name } }: Node,
  body: VolumeCommand,
): Promise<VolumeCommandAnswer> {
  const what = `${body.snapshotId ? 'restore' : 'save'} ${body.claim} on ${name}`;
  return requestJson(transport, {
    what,
    method: 'POST',
    path: `/api/v1/nodes/${name}/proxy${volumeCommandPath}`,
    body,
  });
}

/** No kubelet is there to end the pod, so it goes at once. The garbage collector may have been faster. */
async function deleteOrphan(client: ApiClient, { metadata: { namespace, name, uid } }: Pod): Promise<void> {
  await client
    .resource(pods)
    .delete({ namespace, name }, { gracePeriodSeconds: 0, uid })
    .catch((error: unknown) => {
      if (!isStatus(error, 'NotFound') && !isStatus(error, 'Conflict')) throw error;
    });
}

/** The node of a volume cannot change, so the volume is created again. Its claim is Lost for a moment, and then binds again. */
async function moveVolume(client: ApiClient, volume: PersistentVolume, node: Node): Promise<void> {
  const volumes = client.resource(persistentvolumes);
  const { name } = volume.metadata;
  await volumes.delete({ name });
  await volumes.patch({ name }, { type: 'merge', body: { metadata: { finalizers: null } } });
  await volumes.create(movedVolume(volume, node)).catch((cause: unknown) => {
    const next = 'Delete the claim, create it again, and repeat this';
    throw new CodedError('cannot-restore', `create the volume ${name} again: ${messageOf(cause)}. ${next}`, { cause });
  });
}
