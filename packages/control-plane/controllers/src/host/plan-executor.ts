import { isStatus, StatusError, type StatusReason } from '@trireme/api-machinery';
import { fromUtf8, invariant, type JsonObject, messageOf, utf8 } from '@trireme/base';
import type { ApiClient, EventRecorder } from '@trireme/client';
import { errorOfResponse } from '@trireme/client';
import type { CancelSignal, Logger } from '@trireme/ports';
import { readBody } from '@trireme/ports';
import type { ApiObject } from '@trireme/schema';
import type { Action, ActionTarget, ApiAnswer, ApiRequest, Failure, Plan } from '../controller.ts';
import type { CloudCaller } from './cloud-caller.ts';
import { resourceKey } from './informer-view.ts';
import type { OwnWrite } from './own-writes.ts';
import { performWrite, type WriteAction } from './perform-write.ts';
import type { ServedResources } from './served-resources.ts';

const maxAnswerBytes = 64 << 20;

export interface PlanOutcome {
  readonly writes: readonly OwnWrite[];
  /** The actions that the server refused or did not answer. */
  readonly failures: readonly Failure[];
  /** Another client has changed an object since the view showed it. The key must be reconciled again. */
  readonly conflict: boolean;
  readonly performed: number;
}

export interface PlanExecutor {
  /** Performs the plan. Never throws: errors are part of the outcome. */
  perform(plan: Plan): Promise<PlanOutcome>;
}

export interface PlanExecutorDeps {
  readonly client: ApiClient;
  /** Needed to finalize namespaces. */
  readonly served?: Pick<ServedResources, 'missingFrom'> | undefined;
  /** Needed for the controllers of a cloud. */
  readonly cloud?: CloudCaller | undefined;
  /** Needed for actions of the type 'call'. */
  readonly signal?: CancelSignal | undefined;
  readonly recorder: EventRecorder;
  readonly logger: Logger;
  readonly fieldManager: string;
}

const maxConcurrentDeletes = 100;
/** If a whole batch of this size is refused, the cause is hardly a single object, and the remaining creates are not sent. */
const hopelessBatchSize = 8;
/** A server that has left this many requests without an answer is not asked further. */
const maxUnanswered = 3;
/** The HTTP codes of admission and authorization that a retry does not change. */
const denialCodes: readonly number[] = [400, 403, 422];

/** A plan in progress. `versions` are the resourceVersions that its own writes produced. */
interface Run {
  readonly writes: OwnWrite[];
  readonly failures: Failure[];
  readonly versions: Map<string, string>;
  readonly succeeded: Set<Action>;
  /** The objects with a failed or skipped write, by `subjectOf`. */
  readonly blocked: Set<unknown>;
  conflict: boolean;
  performed: number;
  unanswered: number;
  denied: number;
}

function createRun(versions = new Map<string, string>(), writes: OwnWrite[] = []): Run {
  const counts = { performed: 0, unanswered: 0, denied: 0 };
  return { writes, versions, failures: [], succeeded: new Set(), blocked: new Set(), conflict: false, ...counts };
}

export function createPlanExecutor(deps: PlanExecutorDeps): PlanExecutor {
  const perform = async (plan: Plan, { versions, writes }: Partial<Run> = {}): Promise<PlanOutcome> => {
    const run = createRun(versions, writes);
    await performAll(deps, run, plan.actions);
    if (run.failures.length === 0) return run;
    // Failures of these actions are only logged. They must not add to the failures of the plan.
    if (plan.onFailure) await performAll(deps, createRun(run.versions, run.writes), plan.onFailure(run.failures));
    if (!plan.fallback || run.denied < plan.actions.length) return run;
    const rest = await perform(plan.fallback, run);
    return { ...rest, failures: [...run.failures, ...rest.failures] };
  };
  return { perform: (plan) => perform(plan) };
}

/** Resolves to true if all actions have succeeded. */
async function performAll(deps: PlanExecutorDeps, run: Run, actions: readonly Action[]): Promise<boolean> {
  for (const group of groupRuns(actions)) {
    const isCreation = group[0]?.type === 'create';
    for (let from = 0, size = isCreation ? 1 : maxConcurrentDeletes; from < group.length; ) {
      if (run.conflict || run.unanswered >= maxUnanswered) return false;
      const batch = group.slice(from, from + size);
      await Promise.all(batch.map((action) => performIfDue(deps, run, action)));
      if (isCreation && size >= hopelessBatchSize && !batch.some((action) => run.succeeded.has(action))) break;
      from += size;
      if (isCreation) size *= 2;
    }
  }
  return actions.every((action) => run.succeeded.has(action));
}

async function performIfDue(deps: PlanExecutorDeps, run: Run, action: Action): Promise<void> {
  const subject = subjectOf(action);
  const isDue = !run.blocked.has(subject) && (action.needs ?? []).every((needed) => run.succeeded.has(needed));
  if (isDue && (await performOne(deps, run, action))) run.succeeded.add(action);
  else if (action.type !== 'event') run.blocked.add(subject);
}

/** Resolves to true if the action and those that follow from it have succeeded. */
async function performOne(deps: PlanExecutorDeps, run: Run, action: Action): Promise<boolean> {
  if (action.type === 'event') {
    deps.recorder.event(action.regarding, action.eventType, action.reason, action.message);
    return true;
  }
  if (action.type === 'ask') {
    const answers = await Promise.all(action.requests.map((request) => askServer(deps, request)));
    return performAll(deps, run, action.onAnswers(answers));
  }
  if (action.type === 'call') {
    invariant(deps.signal, 'a call needs a host that can stop it');
    return performAll(deps, run, await action.run(deps.signal));
  }
  if (action.type === 'call-cloud') return performAll(deps, run, await callHook(deps, run, action));
  try {
    const answer = await performWrite(deps, withOwnVersion(action, run.versions));
    run.performed++;
    remember(run, action, answer);
    return await performAll(deps, run, followersOf(action, answer));
  } catch (error) {
    if (isHarmless(action, error)) return true;
    if (isOutdated(action, error)) run.conflict = true;
    else run.failures.push({ action, reason: reasonOf(error), message: messageOf(error) });
    if (!(error instanceof StatusError)) run.unanswered++;
    else if (denialCodes.includes(error.status.code ?? 0)) run.denied++;
    deps.logger.log('debug', 'an action failed', { action: describe(action), error: messageOf(error) });
    return false;
  }
}

/** Equal for actions on the same object. An object that has no name yet is known by its identity. */
function subjectOf(action: Action): unknown {
  const nameOf = (kind: string, { name, namespace = '' }: ActionTarget): string => `${kind}/${namespace}/${name}`;
  if (action.type === 'event') return nameOf(action.regarding.kind, action.regarding.metadata);
  if ('target' in action) return nameOf(action.ref.kind, action.target);
  if (!('object' in action)) return action;
  const { object } = action;
  return object.metadata.name ? nameOf('ref' in action ? action.ref.kind : object.kind, object.metadata) : object;
}

/** Returns the actions that follow. The cloud is the code of a user, so an output that cannot be used is its error too. */
async function callHook(
  { cloud }: PlanExecutorDeps,
  run: Run,
  action: Extract<Action, { type: 'call-cloud' }>,
): Promise<readonly Action[]> {
  invariant(cloud, 'the controllers of a cloud need a host with that cloud');
  try {
    return action.onDone(await cloud.call(action.hook, action.input));
  } catch (error) {
    run.failures.push({ action, reason: 'Unknown', message: `${action.hook}: ${messageOf(error)}` });
    return action.onError(messageOf(error));
  }
}

/** Groups neighbouring creates and neighbouring deletes that do not need each other. Every other action is a group of its own. */
function groupRuns(actions: readonly Action[]): readonly (readonly Action[])[] {
  const groups: Action[][] = [];
  for (const action of actions) {
    const last = groups.at(-1);
    const concurrent = action.type === 'create' || action.type === 'delete';
    const fits = concurrent && last?.[0]?.type === action.type && !action.needs?.some((each) => last.includes(each));
    if (fits) last.push(action);
    else groups.push([action]);
  }
  return groups;
}

function followersOf(action: WriteAction, answer: ApiObject | undefined): readonly Action[] {
  if (action.type === 'create' || action.type === 'create-subresource') {
    return answer ? (action.onDone?.(answer) ?? []) : [];
  }
  return action.type === 'delete' ? (action.onDone?.() ?? []) : [];
}

/** Guards an action by the version that an earlier action of the plan produced. */
function withOwnVersion(action: WriteAction, versions: ReadonlyMap<string, string>): WriteAction {
  if (action.type === 'update' || action.type === 'update-status') {
    const resourceVersion = versions.get(placeOf(action, action.object.metadata));
    if (!resourceVersion) return action;
    return { ...action, object: { ...action.object, metadata: { ...action.object.metadata, resourceVersion } } };
  }
  if (action.type === 'patch' || action.type === 'delete') {
    const resourceVersion = versions.get(placeOf(action, action.target));
    if (!resourceVersion || action.target.resourceVersion === undefined) return action;
    return { ...action, target: { ...action.target, resourceVersion } };
  }
  return action;
}

function placeOf(
  action: Extract<WriteAction, { readonly ref: unknown }>,
  target: { readonly name: string; readonly namespace?: string | undefined },
): string {
  return `${resourceKey(action.ref)}/${target.namespace ?? ''}/${target.name}`;
}

function remember(run: Run, action: WriteAction, answer: ApiObject | undefined): void {
  if (!changesKnownObject(action)) return;
  const version = answer?.metadata.resourceVersion;
  if (action.type === 'delete') {
    const { name, namespace, uid } = action.target;
    if (uid) run.writes.push({ type: 'gone', ref: action.ref, name, namespace, uid });
    return;
  }
  if (!answer || !version) return;
  run.versions.set(placeOf(action, answer.metadata), version);
  run.writes.push({ type: 'version', ref: action.ref, resourceVersion: Number(version) });
}

type ObjectAction = Exclude<
  WriteAction,
  { readonly type: 'delete-collection' | 'finalize-namespace' | 'create-subresource' }
>;

function changesKnownObject(action: WriteAction): action is ObjectAction {
  return !['delete-collection', 'finalize-namespace', 'create-subresource'].includes(action.type);
}

/** True if another client has changed or deleted the object since the view showed it. */
function isOutdated(action: WriteAction, error: unknown): boolean {
  return isStatus(error, 'Conflict') || (action.type !== 'create' && isStatus(error, 'NotFound'));
}

function reasonOf(error: unknown): StatusReason {
  return error instanceof StatusError ? error.code : 'Unknown';
}

/** True if the object is already deleted or created as wanted, or if its namespace is being deleted. */
function isHarmless(action: WriteAction, error: unknown): boolean {
  if (action.type === 'delete' && isStatus(error, 'NotFound')) return true;
  if (action.type !== 'create') return false;
  if (action.ignoreExists && isStatus(error, 'AlreadyExists')) return true;
  const causes = error instanceof StatusError ? (error.status.details?.causes ?? []) : [];
  return causes.some(({ reason }) => reason === 'NamespaceTerminating');
}

function describe(action: WriteAction): string {
  if (action.type === 'finalize-namespace') return `finalize namespace ${action.object.metadata.name}`;
  if (action.type === 'delete-collection') return `delete all ${action.ref.resource} in ${action.namespace}`;
  const { name, namespace } = 'object' in action ? action.object.metadata : action.target;
  return `${action.type} ${action.ref.resource} ${namespace ? `${namespace}/` : ''}${name}`;
}

/** Sends a request of a plan. Never throws: errors are answers. */
async function askServer(
  { client, fieldManager }: { readonly client: ApiClient; readonly fieldManager: string },
  { path, put, patch }: ApiRequest,
): Promise<ApiAnswer> {
  const content = put ?? patch;
  const request = content
    ? {
        method: put ? 'PUT' : 'PATCH',
        path: `${path}?fieldManager=${encodeURIComponent(fieldManager)}`,
        headers: {
          accept: 'application/json',
          'content-type': put ? 'application/json' : 'application/merge-patch+json',
        },
        body: utf8(JSON.stringify(content)),
      }
    : { method: 'GET', path, headers: { accept: 'application/json' } };
  try {
    const response = await client.raw(request);
    const body = (await readBody(response.body, maxAnswerBytes)) ?? new Uint8Array();
    if (response.status >= 400) throw errorOfResponse(response.status, body, request);
    return { ok: true, body: JSON.parse(fromUtf8(body)) as JsonObject };
  } catch (error) {
    return { ok: false, reason: error instanceof StatusError ? error.code : 'Unknown', message: messageOf(error) };
  }
}
