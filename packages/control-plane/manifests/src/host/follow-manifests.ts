import type { JsonObject } from '@trireme/base';
import { messageOf } from '@trireme/base';
import type { Metrics } from '@trireme/base/metrics';
import {
  type ApiClient,
  createDiscovery,
  createEventRecorder,
  type Discovery,
  type EventRecorder,
} from '@trireme/client';
import { type CancelSignal, sleep, type World } from '@trireme/ports';
import { type ApiObject, apiVersionOf } from '@trireme/schema';
import { helmcharts } from '../helm/helm-kinds.ts';
import { type Ledger, noteFiles, noteWrites } from '../ledger.ts';
import { ensureHelmKinds } from './follow-charts.ts';
import { changeLedger, ledgerReference } from './ledger-store.ts';
import { type LocalFile, type ManifestDirectory, readFiles } from './local-files.ts';

const fieldManager = 'trireme-manifests';

/** Kinds that other objects need, in their order. */
const firstKinds = ['Namespace', 'CustomResourceDefinition'];
/** Kinds that can refuse other objects until their own pods run. */
const lastKinds = ['MutatingWebhookConfiguration', 'ValidatingWebhookConfiguration'];

export type { ManifestDirectory };

export interface ManifestDeps extends World {
  readonly metrics: Metrics;
  readonly directory: ManifestDirectory;
  /** Whether a HelmChart in a file makes the cluster serve that kind. */
  readonly servesCharts?: boolean;
  /** An administrator's client. Called when the first file appears. */
  connect(): Promise<ApiClient>;
}

const states = { applied: 'ManifestApplied', failed: 'ManifestFailed', differs: 'ManifestDiffers' } as const;
type State = keyof typeof states;

/** The last try to apply a file. */
interface Attempt {
  readonly version: string;
  readonly generation: number;
  readonly failures: number;
  readonly retryAtMs: number;
}

interface Session extends ManifestDeps {
  readonly server: string;
  readonly client: ApiClient;
  readonly discovery: Discovery;
  readonly events: EventRecorder;
  readonly attempts: Map<string, Attempt>;
  readonly reports: Map<string, { readonly state: State; readonly message: string }>;
  /** Versions that were written since the ledger was last read. */
  readonly written: Map<string, string>;
}

const everyMs = 2000;
const longestRetryMs = 60_000;

/** Applies the files of the directory, and each file again when it changes, until the signal aborts. Deletes no object. */
export async function followManifests(deps: ManifestDeps, server: string, signal: CancelSignal): Promise<void> {
  const { time, logger, metrics } = deps;
  let session: Session | undefined;
  metrics.reading('trireme_manifest_files', "Files in this server's directory of manifests, by state.", 'gauge', () => {
    const reports = [...(session?.reports.values() ?? [])];
    return Object.keys(states).map((state) => [reports.filter((each) => each.state === state).length, { state }]);
  });
  let files: ReadonlyMap<string, LocalFile> = new Map();
  let lastError = '';
  for (; !signal.aborted; await sleep(time, everyMs, signal)) {
    try {
      files = readFiles(deps.directory, files);
      if (files.size === 0 && !session?.reports.size) continue;
      session ??= await openSession(deps, server);
      await sync(session, files);
      lastError = '';
    } catch (error) {
      if (messageOf(error) !== lastError) logger.log('warn', 'cannot apply the manifests, retrying', { error });
      lastError = messageOf(error);
    }
  }
}

async function openSession(deps: ManifestDeps, server: string): Promise<Session> {
  const client = await deps.connect();
  const events = createEventRecorder({ ...deps, client }, { component: 'trireme-manifests', host: server });
  const discovery = createDiscovery(client);
  return { ...deps, server, client, discovery, events, attempts: new Map(), reports: new Map(), written: new Map() };
}

async function sync(session: Session, files: ReadonlyMap<string, LocalFile>): Promise<void> {
  const { time, logger, client, server, attempts, reports, written } = session;
  const versions = new Map([...files].map(([name, file]) => [name, file.type === 'valid' ? file.version : undefined]));
  const ledger = await changeLedger(client, (stored) => noteFiles(noteWrites(stored, written), server, versions));
  written.clear();
  for (const name of [...reports.keys()].filter((each) => !files.has(each))) {
    logger.log('info', 'a manifest was removed; its objects stay', { file: name });
    reports.delete(name);
    attempts.delete(name);
  }
  const due = [...files].flatMap(([name, file]) =>
    isDue(session, ledger, name, file) && file.type === 'valid' ? [{ name, ...file }] : [],
  );
  if (due.length === 0) return;
  for (const { name, version } of due) written.set(name, version);
  const failed = await applyFiles(session, new Map(due.map(({ name, objects }) => [name, objects])));
  for (const { name, version, objects } of due) {
    const [first, ...more] = failed.get(name) ?? [];
    const before = attempts.get(name);
    const failures = first ? (before?.version === version ? before.failures : 0) + 1 : 0;
    const retryAtMs = first ? time.monotonic() + Math.min(500 * 2 ** failures, longestRetryMs) : Infinity;
    attempts.set(name, { version, generation: ledger.get(name)?.generation ?? 0, failures, retryAtMs });
    if (first)
      report(session, name, 'failed', `${first}${more.length > 0 ? `; ${more.length} more failed` : ''}. Retrying`);
    else report(session, name, 'applied', `applied ${objects.length} object(s) of version ${version}`);
  }
}

/** Also reports the files that cannot be applied. */
function isDue(session: Session, ledger: Ledger, name: string, file: LocalFile): boolean {
  const entry = ledger.get(name);
  if (file.type === 'invalid') report(session, name, 'failed', file.problem);
  if (file.type !== 'valid' || !entry) return false;
  if (entry.current !== file.version) {
    const message = `not applied, because the file was changed on ${entry.from} later. Copy it from there, or edit it here to apply this version`;
    report(session, name, 'differs', message);
    return false;
  }
  const last = session.attempts.get(name);
  // A file that was invalid for a while has its old version again.
  const isReportOld = last?.failures === 0 && session.reports.get(name)?.state !== 'applied';
  return (
    last?.version !== file.version ||
    last.generation !== entry.generation ||
    isReportOld ||
    session.time.monotonic() >= last.retryAtMs
  );
}

/** Logs and records each result once. */
function report({ reports, logger, events, server }: Session, name: string, state: State, message: string): void {
  if (reports.get(name)?.message === message) return;
  reports.set(name, { state, message });
  logger.log(state === 'applied' ? 'info' : 'warn', `manifest ${state}`, { file: name, result: message });
  events.event(
    ledgerReference,
    state === 'applied' ? 'Normal' : 'Warning',
    states[state],
    `${name} on ${server}: ${message}`,
  );
}

/** Applies the objects of all files, and goes on after a failure. Returns the failures of each file that had any. */
async function applyFiles(
  { client, discovery, servesCharts }: Session,
  files: ReadonlyMap<string, readonly ApiObject[]>,
): Promise<ReadonlyMap<string, readonly string[]>> {
  const all = [...files].flatMap(([file, objects]) => objects.map((object) => ({ file, object })));
  const failures = new Map<string, readonly string[]>();
  let resources = await discovery.read();
  for (const { file, object } of all.toSorted((a, b) => rankOf(a.object) - rankOf(b.object))) {
    const { apiVersion, kind, metadata } = object;
    const find = () => resources.find(({ ref }) => ref.kind === kind && apiVersionOf(ref) === apiVersion)?.ref;
    try {
      if (servesCharts && apiVersion === apiVersionOf(helmcharts)) await ensureHelmKinds(client);
      if (!find()) resources = await discovery.read();
      const ref = find();
      if (!ref) throw new Error(`the cluster does not serve this kind in ${apiVersion}`);
      const target = { name: metadata.name, namespace: ref.namespaced ? metadata.namespace || 'default' : undefined };
      const patch = { type: 'apply', body: object as unknown as JsonObject } as const;
      await client.resource(ref).patch(target, patch, { fieldManager, force: true });
    } catch (error) {
      failures.set(file, [...(failures.get(file) ?? []), `${kind} ${metadata.name}: ${messageOf(error)}`]);
    }
  }
  return failures;
}

function rankOf({ kind = '' }: ApiObject): number {
  if (lastKinds.includes(kind)) return 1;
  return firstKinds.includes(kind) ? firstKinds.indexOf(kind) - firstKinds.length : 0;
}
