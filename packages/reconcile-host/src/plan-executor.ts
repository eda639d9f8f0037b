import { isStatus, StatusError, type StatusReason } from '@trireme/api-machinery';
import { invariant, messageOf } from '@trireme/base';
import type { ApiClient, EventRecorder } from '@trireme/client';
import type { Action, Failure, Plan } from '@trireme/controllers';
import type { Logger } from '@trireme/ports';
import type { ApiObject } from '@trireme/schema';
import { askServer } from './ask-server.ts';
import type { CloudCaller } from './cloud-caller.ts';
import { resourceKey } from './informer-view.ts';
import type { OwnWrite } from './own-writes.ts';
import { performWrite, type WriteAction } from './perform-write.ts';
import type { ServedResources } from './served-resources.ts';

export interface PlanOutcome {
  readonly writes: readonly OwnWrite[];
  /** The refused actions. Later actions of the plan were not performed. */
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
  readonly recorder: EventRecorder;
  readonly logger: Logger;
  readonly fieldManager: string;
}

const maxConcurrentDeletes = 100;

/** A plan in progress. `versions` are the resourceVersions that its own writes produced. */
interface Run {
  readonly writes: OwnWrite[];
  readonly failures: Failure[];
  readonly versions: Map<string, string>;
  conflict: boolean;
  performed: number;
}

export function createPlanExecutor(deps: PlanExecutorDeps): PlanExecutor {
  const { recorder, logger } = deps;

  const one = async (run: Run, action: WriteAction): Promise<boolean> => {
    try {
      const answer = await performWrite(deps, withOwnVersion(action, run.versions));
      run.performed++;
      remember(run, action, answer);
      const followers = followersOf(action, answer);
      return followers.length === 0 || (await sequence(run, followers));
    } catch (error) {
      if (isHarmless(action, error)) return true;
      if (isOutdated(action, error)) run.conflict = true;
      else run.failures.push({ action, reason: reasonOf(error), message: messageOf(error) });
      logger.log('debug', 'an action failed', { action: describe(action), error: messageOf(error) });
      return false;
    }
  };

  /** Sends growing batches (1, 2, 4, ...), so that a refusal of the first create stops the others. */
  const creates = async (run: Run, actions: readonly WriteAction[]): Promise<boolean> => {
    for (let from = 0, size = 1; from < actions.length; from += size, size *= 2) {
      const results = await Promise.all(actions.slice(from, from + size).map((action) => one(run, action)));
      if (results.includes(false)) return false;
    }
    return true;
  };

  const deletes = async (run: Run, actions: readonly WriteAction[]): Promise<boolean> => {
    let good = true;
    for (let from = 0; from < actions.length; from += maxConcurrentDeletes) {
      const batch = actions.slice(from, from + maxConcurrentDeletes);
      const results = await Promise.all(batch.map((action) => one(run, action)));
      good = good && !results.includes(false);
    }
    return good;
  };

  const sequence = async (run: Run, actions: readonly Action[]): Promise<boolean> => {
    for (const group of groupRuns(actions)) {
      const [first] = group;
      if (!first) continue;
      if (first.type === 'event') recorder.event(first.regarding, first.eventType, first.reason, first.message);
      else if (first.type === 'ask') {
        const answers = await Promise.all(first.requests.map((request) => askServer(deps, request)));
        if (!(await sequence(run, first.onAnswers(answers)))) return false;
      } else if (first.type === 'call-cloud') {
        if (!(await sequence(run, await callHook(deps, run, first)))) return false;
      } else {
        const writes = group as readonly WriteAction[];
        const perform = first.type === 'create' ? creates : deletes;
        if (!(await perform(run, writes))) return false;
      }
    }
    return true;
  };

  return {
    async perform(plan) {
      const run: Run = { writes: [], failures: [], versions: new Map(), conflict: false, performed: 0 };
      await sequence(run, plan.actions);
      if (run.failures.length > 0 && plan.onFailure) {
        const { failures } = run;
        // Failures of these actions are only logged. They must not add to the failures of the plan.
        await sequence({ ...run, failures: [] }, plan.onFailure(failures));
      }
      return run;
    },
  };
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

/** Groups neighbouring creates and neighbouring deletes. Every other action is a group of its own. */
function groupRuns(actions: readonly Action[]): readonly (readonly Action[])[] {
  const groups: Action[][] = [];
  for (const action of actions) {
    const last = groups.at(-1);
    const concurrent = action.type === 'create' || action.type === 'delete';
    if (concurrent && last?.[0]?.type === action.type) last.push(action);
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
