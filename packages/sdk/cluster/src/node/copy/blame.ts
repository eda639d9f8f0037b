import { isStatus, StatusError, selectorOf } from '@trireme/api-machinery';
import { hasCode } from '@trireme/base';
import type { Blame } from '@trireme/blame';
import { type BlameOptions, type BlameSubject, findBlame, revertInCopy, type Trial } from '@trireme/blame/host';
import { createApiClient, createDiscovery, findResource } from '@trireme/client';
import { type HttpTransport, silentLogger, sleep, type Time } from '@trireme/ports';
import { daemonsets, deployments, pods, statefulsets } from '@trireme/schema/resources';
import type { DaemonSet, Deployment, StatefulSet } from '@trireme/schema/types/apps/v1';
import { type ClusterSnapshot, creationRetryMs } from '@trireme/what-if';
import { observeCopy, takeSnapshot } from '@trireme/what-if/host';
import type { Explanation } from '@trireme/why';
import { askWhy } from '@trireme/why/host';
import { createCluster, type SimulatedCluster } from '../create-cluster.ts';
import { calmStore } from './copy-options.ts';

interface Source {
  readonly transport: HttpTransport;
  readonly time: Time;
  /** For a source on a virtual clock: makes its time pass while it is read. */
  readonly run?: <T>(work: Promise<T>) => Promise<T>;
}

/**
 * Finds the write that broke an object, as `trireme blame` does: `blame(cluster, { kind: 'deploy', name: 'web', namespace: 'shop' })`.
 * It changes nothing in the source. Each suspect is reverted in a copy of its own.
 */
export async function blame(source: Source, subject: BlameSubject, options: BlameOptions = {}): Promise<Blame> {
  const { time, run = (work) => work } = source;
  const transport: HttpTransport = { request: (request) => run(source.transport.request(request)) };
  let snapshot: Promise<ClusterSnapshot> | undefined;
  const tryWithout = async (trial: Trial, asked: BlameSubject): Promise<Explanation | undefined> => {
    snapshot ??= takeSnapshot({ transport, time });
    await using copy = await createCluster({ from: await snapshot, time: 'virtual', store: calmStore });
    if (!(await copy.run(settle(copy, trial, asked)))) return undefined;
    // The clock of the copy would let the time limits of these reads expire while the source answers.
    const deps = {
      transport: { request: (request) => copy.run(copy.transport.request(request)) } satisfies HttpTransport,
      time: copy.time,
    };
    return await askWhy({ ...deps, nodeTransport: transport }, asked).catch((error: unknown) => {
      if (isStatus(error, 'NotFound')) return undefined;
      throw error;
    });
  };
  return await findBlame({ ...options, transport, time, tryWithout }, subject);
}

/** False if the copy refuses the revert. */
async function settle(
  copy: SimulatedCluster,
  { without, replacesPods }: Trial,
  subject: BlameSubject,
): Promise<boolean> {
  const { transport, time, random } = copy;
  const client = createApiClient(transport, { time });
  try {
    if (without) await revertInCopy(client, without);
  } catch (error) {
    if (error instanceof StatusError || hasCode(error, 'not-reverted')) return false;
    throw error;
  }
  const observer = await observeCopy({ client, time, random, logger: silentLogger });
  await observer.untilRest();
  if (replacesPods && (await deletePods(copy, subject))) await observer.untilRest();
  const retryMs = creationRetryMs(observer.snapshot());
  if (retryMs > 0) await sleep(time, retryMs).then(() => observer.untilRest());
  observer.stop();
  return true;
}

/** False unless the subject is a workload that replaces its pods. */
async function deletePods(
  { transport, time }: SimulatedCluster,
  { kind, name, namespace }: BlameSubject,
): Promise<boolean> {
  const client = createApiClient(transport, { time });
  const { resource } = findResource(await createDiscovery(client).read(), kind);
  const ref = [deployments, statefulsets, daemonsets].find((each) => each.resource === resource);
  const workload = await (
    ref && client.resource<Deployment | StatefulSet | DaemonSet>(ref).get({ name, namespace })
  )?.catch(() => undefined);
  if (!workload) return false;
  const labelSelector = selectorOf(workload.spec.selector).toString();
  await client.resource(pods).deleteCollection({ namespace, labelSelector, gracePeriodSeconds: 0 });
  return true;
}
