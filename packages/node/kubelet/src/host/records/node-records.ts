import type { Bytes } from '@trireme/base';
import { type CancelSignal, createPace, type HttpRequest, type HttpResponse, type Time } from '@trireme/ports';
import { maxUsagePoints } from '@trireme/telemetry';
import { jsonLines, readLogFilter, readPodFilter, readUsageLevel, type UsageGrid } from '@trireme/telemetry/queries';
import { recordsDirectory } from '../../pod-paths.ts';
import type { KubeletOptions, NodePorts } from '../kubelet-options.ts';
import type { NodeParts, PodParts, VolumeParts } from '../kubelet-parts.ts';
import { HttpRefusal, integer } from '../server/http-answers.ts';
import { searchLogs } from './log-search.ts';
import { createNodeEvidence } from './node-evidence.ts';
import { createUsageSampler } from './usage-sampler.ts';
import { createUsageSeries } from './usage-series.ts';
import { createUsageStore } from './usage-store.ts';

/** The past usage, the logs and the evidence of a node, for the API server to merge. */
export interface NodeRecords {
  /** Call it before the workers of the pods start. */
  start(): void;
  /** Samples the usage for the kubelet's rates, and records it. */
  sample(): Promise<void>;
  measureVolumes(): Promise<void>;
  answerUsage(query: URLSearchParams, request: HttpRequest): HttpResponse;
  answerLogs(query: URLSearchParams, request: HttpRequest): HttpResponse;
  answerEvidence(query: URLSearchParams): Promise<HttpResponse>;
  /** Ends the answers in progress. */
  stop(): Promise<void>;
}

const defaultUsageMaxBytes = 64 * 2 ** 20;
/** How long searches hold the event loop, all together. */
const holdMs = 5;
const heartbeatMs = 2000;

export function createNodeRecords(
  { files, time }: NodePorts,
  { nodeName: node, facts, askNeighbour, usageMaxBytes = defaultUsageMaxBytes }: KubeletOptions,
  { settings, view, usage, keptLogs, apiPods, notes }: NodeParts,
  { volumeUsage, volumeGauge }: VolumeParts,
  { pods }: PodParts,
): NodeRecords {
  const directory = `${recordsDirectory(settings)}/usage`;
  const store = usageMaxBytes > 0 ? createUsageStore(files, directory, usageMaxBytes) : undefined;
  const sampler = createUsageSampler({ files, time, settings, facts, volumeUsage });
  const evidence = createNodeEvidence({ files, time, settings, view, pods, volumeGauge, node, askNeighbour, notes });
  const pause = createPace(time, holdMs);
  const usageSeries = createUsageSeries();
  const answers = new Set<AbortController>();
  let isSampled = false;

  const answer = (
    request: HttpRequest,
    batches: (signal: CancelSignal) => AsyncIterable<readonly unknown[]>,
  ): HttpResponse => {
    async function* body(): AsyncGenerator<Bytes> {
      const ending = new AbortController();
      const end = (): void => ending.abort();
      if (request.signal?.aborted) return;
      request.signal?.addEventListener('abort', end);
      answers.add(ending);
      try {
        yield* withHeartbeats(time, batches(ending.signal), ending.signal, pause);
      } finally {
        answers.delete(ending);
        request.signal?.removeEventListener('abort', end);
      }
    }
    return { status: 200, headers: { 'content-type': 'application/x-ndjson' }, body: body() };
  };

  return {
    start: () => sampler.adopt(apiPods.lister.list()),
    async sample() {
      await evidence.sample();
      const workers = store ? pods.list() : [];
      const sample = await usage.sample(workers.map(({ uid }) => uid));
      if (store) await store.add(sample.atMs, await sampler.readings(sample, workers));
      else if (!isSampled) await files.remove(directory);
      isSampled = true;
    },
    measureVolumes: () => sampler.measureVolumes(store ? pods.list() : []),
    answerUsage(query, request) {
      if (!store) throw new HttpRefusal(409, 'it records no usage, because its --usage-max-size is 0');
      const wanted = { node, level: readUsageLevel(query), pods: readPodFilter(query), grid: readGrid(query) };
      return answer(request, () => usageSeries(store, wanted));
    },
    answerLogs(query, request) {
      const search = { files, time, settings, view, pods, keptLogs, node, pause };
      const [filter, podFilter] = [readLogFilter(query), readPodFilter(query)];
      return answer(request, (signal) => searchLogs({ ...search, filter, podFilter, signal }));
    },
    async answerEvidence(query) {
      const [namespace = '', kind = '', name = ''] = ['namespace', 'kind', 'name'].map((key) => query.get(key) ?? '');
      const body = jsonLines([await evidence.of(namespace, kind, name)]);
      return { status: 200, headers: { 'content-type': 'application/json' }, body };
    },
    async stop() {
      for (const ending of answers) ending.abort();
      await store?.flush();
    },
  };
}

function readGrid(query: URLSearchParams): UsageGrid {
  const startSeconds = integer(query, 'startSeconds', Number.MIN_SAFE_INTEGER);
  const [stepSeconds, count] = [integer(query, 'stepSeconds', 1), integer(query, 'count', 1)];
  if (startSeconds === undefined || !stepSeconds || !count || count > 2 * maxUsagePoints)
    throw new HttpRefusal(400, 'give startSeconds, stepSeconds and count');
  return { startSeconds, stepSeconds, count };
}

async function* withHeartbeats(
  time: Time,
  batches: AsyncIterable<readonly unknown[]>,
  signal: CancelSignal,
  pause: () => Promise<void> | undefined,
): AsyncGenerator<Bytes> {
  let sentMs = time.monotonic();
  for await (const batch of batches) {
    if (signal.aborted) return;
    await pause();
    if (batch.length === 0 && time.monotonic() - sentMs < heartbeatMs) continue;
    yield jsonLines(batch);
    sentMs = time.monotonic();
  }
}
