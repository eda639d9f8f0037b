import { formatLabelSelector, isControlledBy, isStatus } from '@trireme/api-machinery';
import { CodedError, hasCode, isJsonObject } from '@trireme/base';
import { createDiscovery, findResource, objectPath } from '@trireme/client';
import type { ApiObject, ResourceRef } from '@trireme/schema';
import type { LogsQuery } from '../logs.ts';
import { type ReaderDeps, readInTime } from './api-reader.ts';

export type PodChoice = Pick<LogsQuery, 'pod' | 'labelSelector' | 'jobs'>;

type Selecting = ApiObject & {
  readonly spec?: { readonly selector?: unknown };
  readonly status?: { readonly selector?: unknown };
};

/** The pods of an object, former ones included. `kind`: any name that kubectl accepts. A pod or Job need not exist any more. */
export async function choosePods(
  deps: ReaderDeps,
  namespace: string,
  { kind, name }: { readonly kind: string; readonly name: string },
): Promise<PodChoice> {
  if (/^(po|pods?)$/i.test(kind)) return { pod: name };
  const ref = await findKind(deps, kind);
  const isBatch = (resource: string): boolean => ref.group === 'batch' && ref.resource === resource;
  const path = objectPath(ref, { namespace, name });
  const object = await readInTime<Selecting>(deps, path).catch((cause: unknown) => {
    if (!isStatus(cause, 'NotFound')) throw cause;
    if (isBatch('jobs') || isBatch('cronjobs')) return undefined;
    const next = 'If it was deleted, choose its pods by their labels, like -l app=web';
    throw new CodedError('not-found', `there is no ${ref.kind} "${name}" in the namespace ${namespace}. ${next}`, {
      cause,
    });
  });
  if (!object) {
    deps.note(`there is no ${ref.kind} "${name}" in the namespace ${namespace}; looking for pods of a deleted one`);
    return { jobs: isBatch('jobs') ? name : `${name}-*` };
  }
  if (isBatch('cronjobs')) return { jobs: [`${name}-*`, ...(await manualRuns(deps, namespace, object))].join() };
  const labelSelector =
    selectorText(object.spec?.selector) ||
    selectorText(object.status?.selector) ||
    // A custom resource names its pods in its scale.
    selectorText((await readInTime<Selecting>(deps, `${path}/scale`).catch(() => undefined))?.status?.selector);
  if (labelSelector) return { labelSelector };
  throw new CodedError(
    'no-selector',
    `the ${ref.kind} "${name}" has no selector of pods. Name a workload, or give labels with -l`,
  );
}

async function findKind({ transport }: ReaderDeps, kind: string): Promise<ResourceRef<ApiObject>> {
  const served = await createDiscovery({ raw: (request) => transport.request(request) }).read();
  try {
    return findResource(served, kind);
  } catch (cause) {
    if (!hasCode(cause, 'unknown-kind')) throw cause;
    throw new CodedError(
      'unknown-kind',
      `the cluster has no kind "${kind}". List its kinds with: kubectl api-resources`,
      { cause },
    );
  }
}

/** The Jobs of `kubectl create job --from`, which have any name. */
async function manualRuns(deps: ReaderDeps, namespace: string, cronJob: ApiObject): Promise<readonly string[]> {
  const { items } = await readInTime<{ items: ApiObject[] }>(
    deps,
    `/apis/batch/v1/namespaces/${encodeURIComponent(namespace)}/jobs`,
  );
  const names = items.filter((job) => isControlledBy(job, cronJob.metadata.uid)).map(({ metadata }) => metadata.name);
  return names.filter((name) => name.replace(/-\d{8,}$/, '') !== cronJob.metadata.name);
}

/** Kinds have their selector as text, as a map of labels, or as a LabelSelector. Empty if it selects by nothing. */
function selectorText(selector: unknown): string {
  if (typeof selector === 'string') return selector;
  if (!isJsonObject(selector)) return '';
  const isMap = Object.values(selector).every((value) => typeof value === 'string');
  const text = formatLabelSelector(
    (isMap ? { matchLabels: selector } : selector) as Parameters<typeof formatLabelSelector>[0],
  );
  return text.startsWith('<') ? '' : text;
}
