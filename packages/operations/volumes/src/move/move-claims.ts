import { isStatus } from '@trireme/api-machinery';
import { mebibyte, messageOf } from '@trireme/base';
import type { ApiClient } from '@trireme/client';
import { randomUuid } from '@trireme/ports';
import {
  isReplicated,
  type MeasuredVolume,
  nextSerial,
  replicaSizeBytes,
  replicasOf,
  withReplicas,
} from '@trireme/rules/volumes';
import {
  configmaps,
  persistentvolumeclaims,
  persistentvolumes,
  pods,
  replicasets,
  resourcequotas,
  statefulsets,
  storageclasses,
} from '@trireme/schema/resources';
import { boundClaim, listOf, readClaims, refusal } from '../read-claims.ts';
import { askNode } from './copy-files.ts';
import { claimAgain } from './move-objects.ts';
import { claimKeysOf, commandOf, hasClaim, type Move, type MovePart, readMoves, recordOf } from './move-record.ts';
import { nextCopyStep } from './next-copy-step.ts';
import { nextStep, release, save } from './next-step.ts';
import { changesClass, type MoveFacts, type MoveRequest, planMove, type StartFacts } from './plan-move.ts';
import { type MoveDeps, perform, requireData, runSteps } from './run-steps.ts';

/** The share of a replicated volume that ext4 leaves for files, roughly. */
const usableShare = 0.9;

/** Starts or continues a move. Resolves to its record, or to undefined if no files had to be copied. */
export async function moveClaims(deps: MoveDeps, request: MoveRequest): Promise<Move | undefined> {
  const { client, time } = deps;
  const { namespace, names, node, className, from } = request;
  const begun = await findMove(client, request);
  if (begun) {
    if (begun.isAborted || (node ?? begun.node) !== begun.node || className !== begun.className)
      throw refusal(`another move is not finished. Take it back with --abort, or continue it: ${commandOf(begun)}`);
    await takeOver(deps, begun, {});
    const others = names.filter((name) => !hasClaim(begun, namespace, name));
    const later = others.length > 0 ? await moveClaims(deps, { ...request, names: others }) : undefined;
    return { ...begun, parts: [...begun.parts, ...(later?.parts ?? [])] };
  }
  const facts = await readStartFacts(client, namespace);
  const plan = planMove(request, facts, randomUuid(deps.random));
  const copies = names
    .filter((name) => isReplicated(boundClaim(facts, name).volume) && !(plan && hasClaim(plan, namespace, name)))
    .flatMap((name) => (node === undefined ? [] : { name, to: node, from }));
  if (from !== undefined && copies.length === 0) throw refusal('--from is only for a claim that stays replicated');
  // All refusals come before the first change.
  for (const copy of copies) nextCopyStep(copy, facts, time.now());
  const move = plan && { ...plan, parts: await deps.stage('check the nodes', () => measureParts(deps, plan)) };
  if (move && facts.quotas.length === 0) await requireAdmission(client, move);
  for (const copy of copies)
    await runSteps(deps, async () => nextCopyStep(copy, await readClaims(client, namespace), time.now()));
  if (!move) return undefined;
  await client.resource(configmaps).create(recordOf(move));
  await drive(deps, move);
  return move;
}

/**
 * 'abort' returns to the old data, and 'finish' deletes it without a ready pod. `agree` throws unless the person accepts the loss.
 * Resolves to undefined if it has cancelled the move of a copy.
 */
export async function endMove(
  deps: MoveDeps,
  request: MoveRequest,
  how: 'abort' | 'finish',
  agree: (loss: string) => Promise<void>,
): Promise<Move | undefined> {
  const move = await findMove(deps.client, request);
  if (!move && how === 'abort' && (await cancelCopyMoves(deps, request))) return undefined;
  if (!move) throw refusal('no move of its files is under way');
  const claims = claimKeysOf(move).join(' and ');
  if (how === 'finish') {
    if (move.isAborted || (move.phase !== 'starting' && move.phase !== 'finishing'))
      throw refusal(`the claim is not on the new volume. Continue the move: ${commandOf(move)}`);
    for (const { to } of move.parts) await requireData(deps, to);
    await agree(`The old data of ${claims} will be deleted, although no pod was seen ready on the new volume.`);
    return takeOver(deps, move, { phase: 'finishing' });
  }
  if (move.isAborted) return takeOver(deps, move, {});
  if (move.phase === 'finishing') throw refusal(`the old data is being deleted. Continue: ${commandOf(move)}`);
  for (const { from } of move.isCopied ? move.parts : []) await requireData(deps, from);
  if (move.phase === 'starting')
    await agree(`All writes to ${claims} since the switch to the new volume will be lost.`);
  return takeOver(deps, move, { isAborted: true, phase: move.isCopied ? 'holding' : 'finishing' });
}

/** Such a move waits in the volume's record for as long as its target cannot take the copy. */
async function cancelCopyMoves({ client, time }: MoveDeps, { namespace, names }: MoveRequest): Promise<boolean> {
  const facts = await readClaims(client, namespace);
  const changed = names.flatMap((name) => {
    const { volume } = boundClaim(facts, name);
    const record = replicasOf(volume);
    return record?.move
      ? withReplicas(volume, { ...record, serial: nextSerial(record, time.now()), move: undefined })
      : [];
  });
  for (const volume of changed) await client.resource(persistentvolumes).update(volume);
  return changed.length > 0;
}

async function findMove(client: ApiClient, { namespace, names }: MoveRequest): Promise<Move | undefined> {
  return (await readMoves(client)).find((move) => names.some((name) => hasClaim(move, namespace, name)));
}

async function readFacts(client: ApiClient, namespace: string): Promise<MoveFacts> {
  return { ...(await readClaims(client, namespace)), pods: await listOf(client, pods, namespace) };
}

async function readStartFacts(client: ApiClient, namespace: string): Promise<StartFacts> {
  return {
    ...(await readFacts(client, namespace)),
    classes: await listOf(client, storageclasses),
    quotas: await listOf(client, resourcequotas, namespace),
    workloads: [...(await listOf(client, replicasets, namespace)), ...(await listOf(client, statefulsets, namespace))],
  };
}

/** Throws unless the target has room. rsync writes a changed file beside its former version, so the largest file counts twice. */
async function measureParts({ transport }: MoveDeps, { parts }: Move): Promise<readonly MovePart[]> {
  const text = (bytes: number): string => `${Math.ceil(bytes / mebibyte)}Mi`;
  let takenBytes = 0;
  const measured: MovePart[] = [];
  for (const part of parts) {
    const { claim, from, to } = part;
    const site = { ...to, volume: to.volume || from.volume };
    const { freeBytes = 0 } = await askNode<{ freeBytes?: number }>(transport, site, 'room');
    const { usedBytes, largestFileBytes, generation } = await askNode<MeasuredVolume>(transport, from, 'measure');
    const sizeBytes = replicaSizeBytes(claim.spec.resources?.requests) * usableShare;
    const [roomBytes, remedy] = to.isReplicated
      ? [sizeBytes, 'in a replicated volume of its size. Grow the claim first']
      : [freeBytes - takenBytes, `on ${to.node}. Free some space there`];
    const neededBytes = usedBytes + largestFileBytes;
    if (neededBytes > roomBytes)
      throw refusal(`${claim.metadata.name} needs ${text(neededBytes)}, but ${text(roomBytes)} are free ${remedy}`);
    takenBytes += usedBytes;
    measured.push(changesClass(part) ? part : { ...part, to: { ...to, generation } });
  }
  return measured;
}

/** Asks webhooks, policies and LimitRanges about the new claims. A quota would count them twice. */
async function requireAdmission(client: ApiClient, move: Move): Promise<void> {
  for (const part of move.parts.filter(changesClass))
    await client
      .resource(persistentvolumeclaims)
      .create(claimAgain(part, part.from, move.className), { dryRun: true })
      .catch((error: unknown) => {
        if (!isStatus(error, 'AlreadyExists')) throw refusal(`the new claim would be refused: ${messageOf(error)}`);
      });
}

async function takeOver(deps: MoveDeps, begun: Move, change: Partial<Move>): Promise<Move> {
  const move = { ...begun, ...change, driver: randomUuid(deps.random) };
  await perform(deps, save(move, {}));
  await drive(deps, move);
  return move;
}

async function drive(deps: MoveDeps, first: Move): Promise<void> {
  const { client } = deps;
  let last = first;
  /** The record comes last, so that no command plans with the effects of its successor. */
  const read = async () => {
    const facts = await readFacts(client, first.namespace);
    const move = (await readMoves(client)).find(({ name }) => name === first.name);
    if (move ? move.driver !== first.driver : last.phase !== 'finishing')
      throw refusal('another command has taken over the move');
    last = move ?? last;
    return move && { move, facts };
  };
  /** A failure before the switch must not keep the pods stopped. */
  const restartStep = async () => {
    const { move, facts } = (await read()) ?? {};
    if (!move || !facts || move.isCopied || move.isAborted) return undefined;
    const actions = move.phase === 'copying' ? release(move, facts, 'from') : [save(move, { phase: 'copying' })];
    return actions.length > 0 ? { title: 'let the pods run on the old volume', actions } : undefined;
  };
  try {
    await runSteps(deps, () => read().then((state) => state && nextStep(state.move, state.facts)));
  } catch (error) {
    const isKnown = await runSteps(deps, restartStep).then(
      () => true,
      () => false,
    );
    throw refusal(
      `${messageOf(error)}\n${isKnown ? adviceOf(last) : `See ./trireme volume list -n ${last.namespace}`}`,
    );
  }
}

function adviceOf(move: Move): string {
  const { phase, isAborted } = move;
  const again = `To continue: ${commandOf(move)}`;
  if (phase === 'finishing' || isAborted) return again;
  const state = {
    copying: 'Pods use the old volume.',
    starting: 'The claim has the new volume. The old data is kept.',
  };
  return [
    phase === 'copying' || phase === 'starting' ? state[phase] : 'The pods stay stopped.',
    again,
    `To go back: ${commandOf({ ...move, isAborted: true })}`,
  ].join('\n');
}
