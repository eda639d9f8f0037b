import { hasFinalizer, isConditionTrue, isStatus, objectKey, semanticEqual } from '@trireme/api-machinery';
import { fromBase64, fromUtf8, messageOf } from '@trireme/base';
import type { ClientDeps, EventRecorder } from '@trireme/client';
import { isPending, type Revision, recordResources, recordSelector, releasesOf } from '@trireme/helm-releases';
import type { CancelSignal } from '@trireme/ports';
import { configmaps, customresourcedefinitions, secrets } from '@trireme/schema/resources';
import {
  type ChartStatus,
  chartDefinition,
  fieldsOfJob,
  type HelmChart,
  helmchartconfigs,
  helmcharts,
  type ReleasePlace,
  removalFinalizer,
} from '../helm/helm-kinds.ts';
import {
  type ChartInputs,
  type HelmJob,
  limitMsOf,
  placeOf,
  planInstall,
  timeoutMsOf,
  wantedState,
} from '../helm/plan-install.ts';

/** The program helm, with an administrator's access to the cluster. */
export interface Helm {
  /** Why this server cannot run helm now, with the remedy. */
  obstacle(): string | undefined;
  /** Resolves with the output of the last command, or rejects with helm's message. Settles only after helm has ended. */
  run(job: HelmJob, signal: CancelSignal): Promise<string>;
}

export interface ChartDeps extends ClientDeps {
  readonly helm: Helm;
  readonly events: EventRecorder;
  readonly hasEgress: boolean;
  hash(text: string): string;
}

/** For `catch`: a missing object or resource becomes undefined. */
export function unlessMissing(error: unknown): undefined {
  if (!isStatus(error, 'NotFound')) throw error;
}

/** Makes the release match the HelmChart. Throws after it has put the cause into the status. */
export async function syncChart(deps: ChartDeps, chart: HelmChart, signal: CancelSignal): Promise<void> {
  const isManaged = chart.metadata.annotations?.['helmcharts.helm.cattle.io/unmanaged'] === undefined;
  try {
    if (chart.metadata.deletionTimestamp) {
      if (isManaged && hasFinalizer(chart, removalFinalizer)) await uninstall(deps, chart, signal);
      await setFinalizer(deps, chart, false);
    } else if (isManaged) await install(deps, chart, signal);
  } catch (error) {
    if (!signal.aborted) await report(deps, chart, 'Failed', messageOf(error));
    throw error;
  }
}

async function install(deps: ChartDeps, chart: HelmChart, signal: CancelSignal): Promise<void> {
  const { helm, hasEgress } = deps;
  const { metadata, spec = {}, status = {} } = chart;
  const place = placeOf(chart);
  const inputs = await readInputs(deps, chart);
  const digest = deps.hash(wantedState(inputs));
  const unused = fieldsOfJob.filter((field) => field in spec).join(', ');
  const success = `deployed in ${place.namespace}${unused && `. No effect, because helm runs in no pod: ${unused}`}`;
  if (status.digest === `aborted ${digest}`) return;
  if (status.digest === digest) {
    await setFinalizer(deps, chart, true);
    const isReported =
      isConditionTrue(status.conditions, 'Ready') && status.conditions?.[0]?.observedGeneration === metadata.generation;
    return isReported ? undefined : report(deps, chart, 'Deployed', success);
  }
  let job = planInstall(inputs, { hasEgress });
  const revisions = await revisionsOf(deps, chart, place);
  await checkPlace(deps, chart, revisions.length > 0);
  await clearInterrupted(deps, chart, revisions);
  // Taking a release over must not bring the newest version of its chart.
  if (status.digest === undefined && !spec.version && revisions.some((each) => each.status === 'deployed')) {
    const commands = [['get', 'metadata', '--output=json', '--', metadata.name]];
    const { version } = JSON.parse(await helm.run({ ...job, commands }, signal));
    job = planInstall(inputs, { hasEgress, defaultVersion: version });
  }
  await report(deps, chart, 'Running', 'helm is running', { release: place, ...(status.digest && { digest: '' }) });
  await setFinalizer(deps, chart, true);
  try {
    await helm.run(job, signal);
  } catch (error) {
    const aborts = (inputs.config?.spec?.failurePolicy ?? spec.failurePolicy) === 'abort';
    const isNew = ({ record: { uid } }: Revision) => !revisions.some((each) => each.record.uid === uid);
    // A download that fails leaves the release as it was, and is always tried again.
    if (signal.aborted || !aborts || !(await revisionsOf(deps, chart, place)).some(isNew)) throw error;
    return report(deps, chart, 'Aborted', messageOf(error), { digest: `aborted ${digest}` });
  }
  await report(deps, chart, 'Deployed', success, { digest });
}

async function uninstall(deps: ChartDeps, chart: HelmChart, signal: CancelSignal): Promise<void> {
  const place = chart.status?.release ?? placeOf(chart);
  const definition = await deps.client.resource(customresourcedefinitions).get(chartDefinition.metadata);
  // Deleting the kind must not delete every application.
  if (definition.metadata.deletionTimestamp || (await revisionsOf(deps, chart, place)).length === 0) return;
  const commands = [['uninstall', `--timeout=${timeoutMsOf(chart)}ms`, '--', chart.metadata.name]];
  await deps.helm.run({ place, commands, limitMs: limitMsOf(chart) }, signal);
  deps.events.event(chart, 'Normal', 'Uninstalled', `removed the release from ${place.namespace}`);
}

async function readInputs({ client }: ChartDeps, chart: HelmChart): Promise<ChartInputs> {
  const { metadata, spec = {} } = chart;
  const { namespace } = metadata;
  const config = await client.resource(helmchartconfigs).get(metadata).catch(unlessMissing);
  const named = [spec.authSecret, spec.dockerRegistrySecret, spec.valuesSecrets, config?.spec?.valuesSecrets].flat();
  const found = new Map<string, { uid: string; data: Record<string, string> }>();
  for (const name of new Set(named.flatMap((each) => each?.name || []))) {
    const secret = await client.resource(secrets).get({ namespace, name }).catch(unlessMissing);
    const entries = Object.entries(secret?.data ?? {}).map(([key, value]) => [
      key,
      fromUtf8(fromBase64(value) ?? new Uint8Array()),
    ]);
    if (secret) found.set(name, { uid: secret.metadata.uid ?? '', data: Object.fromEntries(entries) });
  }
  const name = spec.repoCAConfigMap?.name;
  const cas = name ? Object.values((await client.resource(configmaps).get({ namespace, name })).data ?? {}) : [];
  return { chart, config, secrets: found, cas };
}

/** helm's records of the release, the newest first. */
async function revisionsOf(
  { client }: ChartDeps,
  { metadata }: HelmChart,
  place: ReleasePlace,
): Promise<readonly Revision[]> {
  const ref = recordResources[place.driver === 'configmap' ? 'configmap' : 'secret'];
  const { items } = await client
    .resource(ref)
    .list({ namespace: place.namespace, labelSelector: recordSelector(metadata.name) });
  return releasesOf(items.map((item) => ({ ...item, kind: ref.kind })))[0]?.revisions ?? [];
}

/** Throws if helm would make a second copy of the application, or change the release of another HelmChart. */
async function checkPlace(deps: ChartDeps, chart: HelmChart, exists: boolean): Promise<void> {
  const [place, before] = [placeOf(chart), chart.status?.release];
  if (semanticEqual(place, before)) return;
  if (before && (await revisionsOf(deps, chart, before)).length > 0)
    throw new Error(
      `the release is in ${before.namespace} with the driver ${before.driver}, and cannot move. Undo the change, or delete the HelmChart first`,
    );
  if (!before && !exists && hasFinalizer(chart, removalFinalizer))
    throw new Error(
      `the HelmChart is from another cluster, and its release is not in ${place.namespace}. Copy helm's Secrets too, or remove the finalizer to install it anew`,
    );
  const { items } = await deps.client
    .resource(helmcharts)
    .list({ fieldSelector: `metadata.name=${chart.metadata.name}` });
  const owner = items.find(
    ({ metadata, status }) => metadata.uid !== chart.metadata.uid && status?.release?.namespace === place.namespace,
  );
  if (owner) throw new Error(`the release belongs to the HelmChart ${objectKey(owner)}. Choose another name`);
}

/** A pending revision is helm's lock, and a server that dies leaves it for ever. */
async function clearInterrupted(
  { client, time }: ChartDeps,
  chart: HelmChart,
  [last]: readonly Revision[],
): Promise<void> {
  if (!last || !isPending(last)) return;
  const { name, uid, resourceVersion, creationTimestamp = '' } = last.record;
  const untilMs = Date.parse(creationTimestamp) + limitMsOf(chart);
  if (time.now() < untilMs)
    throw new Error(
      `another helm runs, or was interrupted. Wait until ${new Date(untilMs).toISOString()}, or delete its record ${name}`,
    );
  await client.resource(recordResources[last.driver]).delete(last.record, { uid, resourceVersion });
}

async function setFinalizer({ client }: ChartDeps, chart: HelmChart, isWanted: boolean): Promise<void> {
  if (hasFinalizer(chart, removalFinalizer) === isWanted) return;
  const resource = client.resource(helmcharts);
  const { resourceVersion = '', finalizers: present = [] } = (await resource.get(chart.metadata)).metadata;
  const finalizers = [...present.filter((each) => each !== removalFinalizer), ...(isWanted ? [removalFinalizer] : [])];
  const metadata = { uid: chart.metadata.uid ?? '', resourceVersion, finalizers };
  await resource.patch(chart.metadata, { type: 'merge', body: { metadata } });
}

async function report(
  { client, events }: ChartDeps,
  chart: HelmChart,
  reason: 'Running' | 'Deployed' | 'Failed' | 'Aborted',
  message: string,
  more: ChartStatus = {},
): Promise<void> {
  const { uid = '', generation: observedGeneration = 0 } = chart.metadata;
  const status = reason === 'Running' ? 'Unknown' : reason === 'Deployed' ? 'True' : 'False';
  const conditions = [{ type: 'Ready', status, reason, message, observedGeneration }];
  const body = { metadata: { uid }, status: { ...more, conditions } };
  await client.resource(helmcharts).patch(chart.metadata, { type: 'merge', body }, { subresource: 'status' });
  if (reason !== 'Running') events.event(chart, status === 'True' ? 'Normal' : 'Warning', reason, message);
}
