import { isStatus, StatusError, setCondition, statusErrors, timeText } from '@trireme/api-machinery';
import { isPodTerminal } from '@trireme/rules/pods';
import type { ApiObject } from '@trireme/schema';
import { poddisruptionbudgets, pods } from '@trireme/schema/resources';
import type { Pod, PodCondition } from '@trireme/schema/types/core/v1';
import type { DeleteOptions, Preconditions } from '@trireme/schema/types/meta/v1';
import type { Eviction, PodDisruptionBudget } from '@trireme/schema/types/policy/v1';
import { bootstrapContext } from '../../bootstrap/bootstrap.ts';
import type { Target, WriteContext } from '../../registry/write-request.ts';
import type { ServerCore } from '../../server-core.ts';
import { resourcePrefix } from '../../store/keys.ts';
import { actionEndpoint, successStatus } from '../action-endpoint.ts';
import type { Endpoint } from '../endpoint.ts';
import { writeContextOf } from '../write-context.ts';
import { budgetBusy, budgetsOf, ignoresBudgets, isFreeToEvict, spendDisruption } from './disruption-budgets.ts';
import { guardVolumes } from './guard-volumes.ts';

type EvictionDeps = Pick<ServerCore, 'catalogue' | 'feed' | 'registry' | 'store' | 'time' | 'types'>;

const disrupted: PodCondition = {
  type: 'DisruptionTarget',
  status: 'True',
  reason: 'EvictionByEvictionAPI',
  message: 'Eviction API: evicting',
};

/** The subresource `eviction`: deletes a pod if its PodDisruptionBudget allows it, and records the reason in its status. */
export function evictionEndpoint(core: EvictionDeps): Endpoint {
  return actionEndpoint<Eviction>(core, {
    group: '',
    version: 'v1',
    resource: 'pods',
    subresource: 'eviction',
    gvk: { group: 'policy', version: 'v1', kind: 'Eviction' },
    namespaced: true,
    check({ metadata }, { info }) {
      if (metadata?.name !== info.name)
        throw statusErrors.badRequest('name in URL does not match name in Eviction object');
    },
    async perform(eviction, context, writeOptions) {
      const { namespace, name } = context.info;
      const kind = core.catalogue.find(pods);
      if (!kind) throw statusErrors.notFound(pods, name);
      const options = eviction.deleteOptions ?? {};
      const dryRun = writeOptions.dryRun || (options.dryRun ?? []).length > 0;
      await evict(
        { core, target: { kind, namespace, name }, write: writeContextOf(context, { ...writeOptions, dryRun }) },
        options,
      );
      return successStatus;
    },
  });
}

interface Request {
  readonly core: EvictionDeps;
  readonly target: Target;
  readonly write: WriteContext;
}

/** How often the eviction of a pod without a budget starts again because the pod has changed. */
const maxAttempts = 20;

async function evict(request: Request, options: DeleteOptions): Promise<void> {
  const { core, target } = request;
  const isGuarded = options.preconditions?.resourceVersion !== undefined;
  for (let attempt = 1; ; attempt++) {
    const stored = await core.store.read(pods, target.namespace, target.name);
    if (!stored) throw statusErrors.notFound(pods, target.name);
    const pod = stored.object as Pod;
    const warnings = await guardVolumes(core, pod);
    if (attempt === 1) request.write.warnings.push(...warnings);
    if (!ignoresBudgets(pod)) return await evictWithinBudget(request, pod, options);
    // A pending pod may become ready in the meantime, and then a budget counts.
    const mayStart = !isPodTerminal(pod) && pod.metadata.deletionTimestamp === undefined;
    try {
      return await markAndDelete(request, mayStart && !isGuarded ? onlyAsSeen(options, pod) : options);
    } catch (error) {
      if (isGuarded || !isStatus(error, 'Conflict') || attempt >= maxAttempts) throw error;
    }
  }
}

async function evictWithinBudget(request: Request, pod: Pod, options: DeleteOptions): Promise<void> {
  const [budget, ...others] = budgetsOf(pod, await readBudgets(request));
  if (others.length > 0) throw severalBudgets();
  if (!budget) return await markAndDelete(request, options);
  if (!isFreeToEvict(pod, budget)) {
    await spend(request, budget);
    return await markAndDelete(request, options);
  }
  const isGuarded = options.preconditions?.resourceVersion !== undefined;
  try {
    await markAndDelete(request, onlyAsSeen(options, pod));
  } catch (error) {
    // The pod may have become ready.
    throw isStatus(error, 'Conflict') && !isGuarded ? budgetBusy(budget.metadata.name ?? '') : error;
  }
}

/** Upstream's answer has no reason. */
function severalBudgets(): StatusError {
  const message = 'This pod has more than one PodDisruptionBudget, which the eviction subresource does not support.';
  return new StatusError({ apiVersion: 'v1', kind: 'Status', metadata: {}, status: 'Failure', message, code: 500 });
}

/** The budgets of the pod's namespace, with every write before this request. */
async function readBudgets({ core, target }: Request): Promise<readonly PodDisruptionBudget[]> {
  await core.feed.whenCurrent();
  const place = `${resourcePrefix(poddisruptionbudgets)}${target.namespace}/`;
  return core.feed
    .cache(poddisruptionbudgets)
    .list(place)
    .map(({ object }) => object as PodDisruptionBudget);
}

async function spend({ core, target, write }: Request, { metadata }: PodDisruptionBudget): Promise<void> {
  const { name = '' } = metadata;
  const kind = core.catalogue.find(poddisruptionbudgets);
  if (!kind) throw statusErrors.notFound(poddisruptionbudgets, name);
  await core.registry.update({
    kind,
    namespace: target.namespace,
    name,
    subresource: 'status',
    // The user needs no permission to change the budget.
    context: { ...bootstrapContext(), dryRun: write.dryRun },
    trusted: true,
    change: (current) =>
      spendDisruption(current as PodDisruptionBudget, target.name, core.time.now()) as unknown as ApiObject,
  });
}

function onlyAsSeen(options: DeleteOptions, pod: Pod): DeleteOptions {
  const { resourceVersion } = pod.metadata;
  return { ...options, preconditions: { ...options.preconditions, resourceVersion } };
}

/**
 * Sets a condition with the reason of the deletion, which controllers read when they count failures, and deletes the
 * pod. Preconditions apply to the pod before this condition.
 */
async function markAndDelete({ core, target, write }: Request, options: DeleteOptions): Promise<void> {
  const guarded = write.dryRun
    ? options
    : { ...options, preconditions: await markDisrupted({ core, target, write }, options.preconditions) };
  await core.registry.delete({ ...target, options: guarded, context: write, skipsAdmission: true });
}

async function markDisrupted(
  { core, target, write }: Request,
  preconditions: Preconditions | undefined,
): Promise<Preconditions | undefined> {
  const { after } = await core.registry.update({
    ...target,
    subresource: 'status',
    context: write,
    trusted: true,
    skipsAdmission: 'all',
    change(current) {
      const failed = failedPrecondition(preconditions, current);
      if (failed) throw statusErrors.conflict({ group: '', resource: 'Pod' }, target.name, failed);
      const pod = current as Pod;
      const conditions = setCondition(pod.status?.conditions, disrupted, timeText(core.time.now()));
      return { ...pod, status: { ...pod.status, conditions } } as ApiObject;
    },
  });
  const resourceVersion = after?.object.metadata.resourceVersion;
  return preconditions?.resourceVersion && resourceVersion ? { ...preconditions, resourceVersion } : preconditions;
}

function failedPrecondition(preconditions: Preconditions = {}, { metadata }: ApiObject): string | undefined {
  const { uid, resourceVersion } = preconditions;
  if (uid && uid !== metadata.uid) {
    return `the UID in the precondition (${uid}) does not match the UID in record (${metadata.uid}). The object might have been deleted and then recreated`;
  }
  if (resourceVersion && resourceVersion !== metadata.resourceVersion) {
    return `the ResourceVersion in the precondition (${resourceVersion}) does not match the ResourceVersion in record (${metadata.resourceVersion}). The object might have been modified`;
  }
  return undefined;
}
