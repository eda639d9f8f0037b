import { messageOf } from '@trireme/base';
import { createApiClient } from '@trireme/client';
import { releaseType } from '@trireme/helm-releases';
import { changedFields, diffObjects, formatField } from '@trireme/history-client';
import { type PastDeps, readChanges, withObjects } from '@trireme/history-client/host';
import type { Change } from '@trireme/history-client/wire';
import { podReferences } from '@trireme/rules/pods';
import { pods } from '@trireme/schema/resources';
import type { Pod } from '@trireme/schema/types/core/v1';
import type { Explanation } from '@trireme/why';
import { mainCause } from '@trireme/why/problems';
import type { Blame, BlamedWrite } from '../blame.ts';
import { complaintOf, complaintsOf, involvesProgram, isCured, needsOperator } from '../complaint.ts';
import { changesProgram, type Distance, isAccused, isWorkloadOf, mayMatter, nearMs } from '../suspects.ts';
import type { Onset } from './find-onset.ts';
import { routeSuspects } from './route-suspects.ts';

export interface BlameSubject {
  /** Any name of the kind in kubectl, or 'release'. */
  readonly kind: string;
  readonly name: string;
  readonly namespace: string;
  /** Blames a connection from the object to this destination, written as for `why --to`. */
  readonly to?: string | undefined;
}

export interface Trial {
  /** With its objects. Absent: the copy stays as it is. */
  readonly without?: Change | undefined;
  /** Replace the pods of the object, so that a revert that only returns to old pods is no cure. */
  readonly replacesPods: boolean;
}

export interface BlameOptions {
  /** Called before each step with a line for people: 'Trying a copy without revision 12 (service/web deleted)'. Throw to stop. */
  readonly onProgress?: ((step: string) => void) | undefined;
}

export interface BlameDeps extends PastDeps, BlameOptions {
  /** What `why` says in a copy of the present cluster. Undefined if the write cannot be reverted, or if the object is gone then. */
  tryWithout(trial: Trial, subject: BlameSubject): Promise<Explanation | undefined>;
}

export interface Suspect {
  readonly change: Change;
  readonly distance: Distance;
}

type Verdict = Pick<Blame, 'verdict' | 'write' | 'others' | 'notes'>;

const maxInputs = 4;
const maxSuspects = 200;
const maxTrials = 12;

/** Chooses among the writes before the onset: by trials if a copy has the trouble, otherwise by their objects and their times. */
export async function judge(
  deps: BlameDeps & { readonly subject: BlameSubject },
  explanation: Explanation,
  suspects: readonly Suspect[],
  onset: Onset | undefined,
): Promise<Verdict> {
  const complaint = complaintOf(explanation);
  if (complaint === 'program') return await byInputs(deps, explanation, suspects, onset);
  const writes = suspects.map(({ change }) => change);
  const ofRoute = onset ? undefined : await routeSuspects(deps.transport, explanation, writes);
  if (ofRoute) {
    const near = ofRoute.map((change): Suspect => ({ change, distance: 0 }));
    return await byTime(deps, near, onset, 'Only the nodes show this fault, so the write was not tried.');
  }
  if (needsOperator(explanation))
    return await byTime(deps, suspects, onset, 'A copy has no controller for this kind, so the write was not tried.');
  if (explanation.object.apiVersion === releaseType.apiVersion)
    return await byTime(deps, suspects, onset, "A copy lacks Helm's records, so the write was not tried.");
  const replacesPods = !involvesProgram(explanation);
  deps.onProgress?.('Checking that a copy of the cluster has the trouble');
  const control = await deps.tryWithout({ replacesPods }, deps.subject).catch(messageOf);
  if (typeof control === 'string') return await byTime(deps, suspects, onset, `No copy could be made: ${control}`);
  if (!control || !complaintsOf(control).includes(complaint))
    return await byTime(
      deps,
      suspects,
      onset,
      'A copy of the cluster does not have the trouble, so the write was not tried.',
    );
  return await byTrials(deps, { explanation, control }, suspects, onset);
}

/** `control`: what `why` says in a copy without any revert. */
async function byTrials(
  deps: BlameDeps & { readonly subject: BlameSubject },
  { explanation, control }: Readonly<Record<'explanation' | 'control', Explanation>>,
  suspects: readonly Suspect[],
  onset: Onset | undefined,
): Promise<Verdict> {
  const [complaint, isProgram] = [complaintOf(explanation), involvesProgram(explanation)];
  // New pods have no log in a copy, so any change of their template would look like a cure.
  const triable = suspects.filter(({ change }) => !isProgram || !isWorkloadOf(change, explanation));
  const others: Blame['others'][number][] = [];
  let cure: BlamedWrite | undefined;
  let partial: BlamedWrite | undefined;
  for (const { change, distance } of triable.toSorted((a, b) => a.distance - b.distance).slice(0, maxSuspects)) {
    if (others.length >= maxTrials || (partial && !cure && distance > 0)) break;
    // Many writes fill a node together. The last one has caused the trouble.
    if (cure && (complaint !== 'Unschedulable' || distance > 1 || change.revision < cure.revision)) continue;
    const without = await withObjects(deps.transport, change);
    if (!mayMatter(without, explanation)) continue;
    const { revision, kind, name, type } = change;
    deps.onProgress?.(`Trying a copy without revision ${revision} (${kind.toLowerCase()}/${name} ${type})`);
    const trial = await deps.tryWithout({ without, replacesPods: !isProgram }, deps.subject);
    // A prune or an upgrade makes several faults at once. Deleting a new object only trades one fault for another.
    if (trial && distance === 0 && type !== 'created' && !complaintsOf(trial).includes(complaint))
      partial ??= described(without);
    if (!trial || !isCured(trial, control, complaint))
      others.push({ ...described(without), outcome: trial ? 'cleared' : 'untested' });
    else {
      if (cure) others.push({ ...cure, outcome: 'cures' });
      cure = described(without);
    }
  }
  if (cure) return { verdict: 'confirmed', write: cure, others, notes: [] };
  if (partial) {
    const notes = ['A copy without it loses this fault, but shows another one. Run blame again after the revert.'];
    return {
      verdict: 'likely',
      write: partial,
      others: others.filter(({ revision }) => revision !== partial.revision),
      notes,
    };
  }
  if (isProgram) return await byInputs(deps, explanation, suspects, onset);
  return await byCreation(deps, suspects, onset, others);
}

/** After trials of which none has helped. */
async function byCreation(
  deps: PastDeps,
  suspects: readonly Suspect[],
  onset: Onset | undefined,
  others: Blame['others'],
): Promise<Verdict> {
  const created = suspects.filter(
    ({ change, distance }) => !onset?.wasFine && distance === 0 && change.type === 'created',
  );
  const born = await byTime(
    deps,
    created,
    onset,
    'No revert helps in a copy: the trouble began when this object was created.',
  );
  const notes = born.write
    ? born.notes
    : ['No single write of a user explains it. A failure of a machine or a program leaves no write.'];
  return { ...born, others: others.filter(({ revision }) => revision !== born.write?.revision), notes };
}

/** For a failing program: the last write to its template or its settings before the first failing pod got them. */
async function byInputs(
  deps: BlameDeps,
  explanation: Explanation,
  suspects: readonly Suspect[],
  onset: Onset | undefined,
): Promise<Verdict> {
  const { object } = mainCause(onset?.explanation ?? explanation);
  const { namespace, name } = object;
  const client = createApiClient(deps.transport, { time: deps.time });
  let born: Change | undefined;
  for await (const change of readChanges(deps.transport, {
    resource: 'pods',
    namespace,
    name,
    hideStatus: true,
    objects: true,
  }))
    if (change.type === 'created' && change.revision <= (onset?.revision ?? change.revision)) born ??= change;
  const pod =
    (born?.after as Pod | undefined) ??
    (await client
      .resource(pods)
      .get({ namespace, name })
      .catch(() => undefined));
  const used = pod ? podReferences(pod) : [];
  const inputs: Suspect[] = [];
  let starts = 0;
  for (const { change } of suspects) {
    const isUsed =
      change.namespace === namespace &&
      used.some((each) => each.resource === change.resource && each.name === change.name);
    const isOwn = isWorkloadOf(change, explanation) || (change.resource === 'pods' && change.name === name);
    const hasReached =
      isUsed || (isOwn && (change.resource === 'pods' || change.revision <= (born?.revision ?? change.revision)));
    // Pods have worked with a setting that is older than the rollout before the failing one.
    if (isOwn && hasReached) starts += change.type === 'created' ? 2 : Number(change.mark === 'rollout');
    const distance = starts < 2 && isAccused(change, explanation) ? 0 : 1;
    if (
      hasReached &&
      (distance === 0 || inputs.length < maxInputs) &&
      changesProgram(await withObjects(deps.transport, change))
    )
      inputs.push({ change, distance });
    if (inputs.length >= maxInputs * 2) break;
  }
  // A setting can wait long for the restart that reads it.
  const isNewPod = born && onset && Date.parse(onset.time) - Date.parse(born.time) < nearMs;
  const changed = inputs.some(({ distance }) => distance === 0)
    ? 'the object that the explanation names'
    : 'what the failing pod runs';
  const note = `A copy runs no programs, so the write was not tried. It is the last one that changed ${changed}.`;
  return await byTime(deps, inputs, isNewPod ? undefined : onset, note);
}

async function byTime(
  { transport }: PastDeps,
  suspects: readonly Suspect[],
  onset: Onset | undefined,
  note: string,
): Promise<Verdict> {
  const near = suspects
    .filter(
      ({ change, distance }) => distance < 2 && (!onset || Date.parse(onset.time) - Date.parse(change.time) < nearMs),
    )
    .slice(0, maxInputs * 4);
  // The write at which the complaint begins needs no further ranking.
  const rank = ({ change, distance }: Suspect): number => (change.revision === onset?.revision ? -1 : distance);
  const ranked = near.toSorted((a, b) => rank(a) - rank(b)).slice(0, maxInputs);
  const all = await Promise.all(ranked.map(async ({ change }) => described(await withObjects(transport, change))));
  // A repair can end with a write to kubectl's annotation alone.
  const [write, ...others] = all.filter(({ part, fields }) => part === 'spec' || fields.length > 0);
  if (!write)
    return {
      verdict: 'unknown',
      others: [],
      notes: ['No user wrote to the objects in question shortly before the trouble began.'],
    };
  return { verdict: 'likely', write, others: others.map((each) => ({ ...each, outcome: 'untested' })), notes: [note] };
}

function described({ before, after, ...change }: Change): BlamedWrite {
  return {
    ...change,
    fields: before && after ? changedFields(before, after).map(formatField) : [],
    diff: diffObjects(before, after),
  };
}
