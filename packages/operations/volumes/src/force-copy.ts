import { isStatus, timeText } from '@trireme/api-machinery';
import { equalJson } from '@trireme/base';
import type { ApiClient } from '@trireme/client';
import type { Clock } from '@trireme/ports';
import { isNodeReady } from '@trireme/rules/nodes';
import {
  isOutdated,
  type Replica,
  type Replicas,
  replicaHealth,
  replicasOf,
  withForcedCopy,
  withReplicas,
} from '@trireme/rules/volumes';
import { persistentvolumes } from '@trireme/schema/resources';
import type { PersistentVolume } from '@trireme/schema/types/core/v1';
import { type ClaimFacts, named, readClaims, refusal } from './read-claims.ts';

interface ForceRequest {
  readonly namespace: string;
  readonly name: string;
  readonly node: string;
}

interface ForcePlan {
  readonly volume: PersistentVolume;
  readonly record: Replicas;
  readonly copy: Replica;
  /** Sentences for the person who decides. */
  readonly losses: readonly string[];
}

/** Throws if the copy cannot serve, or need not be forced. */
export function planForce({ claims, volumes, nodes }: ClaimFacts, { namespace, name, node }: ForceRequest): ForcePlan {
  const refuse = (why: string): Error => refusal(`force the copy of ${namespace}/${name} on ${node}: ${why}`);
  const claim = named(claims, name);
  if (!claim) throw refuse('there is no such claim. See ./trireme volume list -A');
  const volume = named(volumes, claim.spec.volumeName);
  const record = volume && replicasOf(volume);
  if (!record || volume.spec.claimRef?.namespace !== namespace || volume.spec.claimRef.name !== name)
    throw refuse('the claim has no replicated volume with a record of its copies');
  const health = replicaHealth(volume, nodes)?.copies ?? [];
  const good = health.find(({ state }) => state === 'good');
  if (good) throw refuse(`the copy on ${good.node} is good, and pods can use it`);
  const all = [...record.copies, ...record.retired.toReversed()].filter(({ order }) => order !== 'create');
  const copy = all.find((each) => each.node === node);
  if (!copy || record.copies.length === 0) throw refuse('that node has no copy. See ./trireme volume list -A');
  if (copy.order === 'force' && record.copies.includes(copy) && !record.confirmedBy)
    throw refuse('it was forced already');
  const machine = named(nodes, node);
  if (!machine || !isNodeReady(machine)) throw refuse('the node is not ready, so the state of its copy is unknown');
  const flaw = flawOf(record, copy);
  if (flaw !== undefined) throw refuse(flaw);
  const starting = record.copies.find(
    (each) => !isOutdated(each) && health.some((one) => one.node === each.node && one.state === 'starting'),
  );
  if (starting) throw refuse(`the copy on ${starting.node} is starting, and may have every write. Wait for it`);
  return { volume, record, copy, losses: lossesOf(record, copy) };
}

function flawOf({ phase, confirmedBy, copies }: Replicas, copy: Replica): string | undefined {
  const condition = copy.state?.condition;
  const backup = 'Start the other machine, or create the claim again and restore it from a backup';
  if (condition === 'Incomplete' || phase === 'blank') return `the copy is incomplete. ${backup}`;
  if (condition === 'Missing') return `the copy is missing. ${backup}`;
  if (condition === 'Failed') return `its disk has failed. ${backup}`;
  // The node of a retired copy does not start its device, so such a copy can stay 'Starting'.
  const isUnheard = copies.includes(copy) && (condition === 'Starting' || confirmedBy?.includes(copy.node) === false);
  return condition === undefined || isUnheard ? 'its node has not reported its state. Try again soon' : undefined;
}

function lossesOf({ copies, confirmedBy }: Replicas, copy: Replica): readonly string[] {
  const others = copies.filter(({ node }) => node !== copy.node);
  const newer = others.filter((each) => confirmedBy || !isOutdated(each));
  const names = (list: readonly Replica[]): string => list.map(({ node }) => node).join(' and ') || 'another node';
  const cause = confirmedBy ? 'The cluster was restored' : `The copy on ${copy.node} has not met the other copy`;
  return [
    copy.outdatedSinceMs !== undefined && !confirmedBy
      ? `All writes since ${timeText(copy.outdatedSinceMs)} will be lost. They are only on ${names(newer)}.`
      : `${cause}, so it is unknown whether and since when ${names(newer)} has written alone. Any such writes will be lost.`,
    ...(copies.includes(copy)
      ? []
      : [
          `The copy on ${copy.node} was replaced and does not run, so it may be incomplete. Then no pod starts, and no other copy is deleted.`,
        ]),
    ...others.map(
      ({ node }) =>
        `The copy on ${node} will be deleted. That machine must stay off until it can reach the servers again: a pod there could go on writing.`,
    ),
  ];
}

/** Writes the record only if the person has agreed to the present one. */
export async function forceCopy(client: ApiClient, time: Clock, request: ForceRequest, agreed: ForcePlan) {
  const changed = refusal('the copies have changed in the meantime, so nothing was forced. Repeat the command');
  const { volume, record, copy, losses } = planForce(await readClaims(client, request.namespace), request);
  if (!equalJson([record.serial, losses], [agreed.record.serial, agreed.losses])) throw changed;
  await client
    .resource(persistentvolumes)
    .update(withReplicas(volume, withForcedCopy(record, copy, time.now())))
    .catch((error: unknown) => Promise.reject(isStatus(error, 'Conflict') ? changed : error));
}
