import { getOwn, TupleMap } from '@trireme/base';
import type { Counter, Family, Gauge, Histogram, Metrics } from '@trireme/base/metrics';
import { exponentialBuckets } from '@trireme/base/metrics';
import { type Labels, labelsOf, type RequestFacts } from './request-labels.ts';

/** A gauge that also keeps its highest value of the last second. */
interface Peak {
  add(difference: number): void;
  read(): number;
}

/** Measures a request from its arrival to the last byte of its answer. */
export interface MeasuredRequest {
  /** Ends the measurement. Further calls have no effect. */
  end(status: number, sizeBytes: number): void;
}

export interface RequestMetrics {
  start(request: RequestFacts): MeasuredRequest;
  /** Counts a request that the server refused or aborted, with the HTTP status for it. */
  terminated(request: RequestFacts, code: number): void;
}

/** The buckets of Kubernetes, chosen for its service level objectives. */
export const durationBuckets = [
  0.005, 0.025, 0.05, 0.1, 0.2, 0.4, 0.6, 0.8, 1, 1.25, 1.5, 2, 3, 4, 5, 6, 8, 10, 15, 20, 30, 45, 60,
];
const sliBuckets = durationBuckets.slice(2);

const readOnlyMethods = new Set(['GET', 'HEAD', 'OPTIONS']);
const writeVerbs: Readonly<Record<string, string>> = {
  POST: 'create',
  PUT: 'update',
  PATCH: 'patch',
  APPLY: 'patch',
  DELETE: 'delete',
};

/** The series of requests with the same labels, looked up once. */
interface Series {
  readonly duration: Histogram;
  readonly sli: Histogram | undefined;
  readonly sizes: Histogram | undefined;
  /** Only for writes. */
  readonly bodySizes: Histogram | undefined;
  /** Only for long-running requests. */
  readonly active: Gauge | undefined;
  readonly byCode: Map<number, Counter>;
  readonly codeOf: (code: number) => Counter;
}

export function createRequestMetrics(metrics: Metrics, monotonic: () => number): RequestMetrics {
  const families = createFamilies(metrics);
  const known = new TupleMap((labels: Labels) => createSeries(families, labels));
  const inflight = { mutating: createPeak(monotonic), readOnly: createPeak(monotonic) };
  metrics.reading(
    'apiserver_current_inflight_requests',
    'Most requests in flight at once in the last second, without long-running ones.',
    'gauge',
    () => Object.entries(inflight).map(([kind, peak]) => [peak.read(), { request_kind: kind }]),
  );
  return {
    start(request) {
      const series = known.at(labelsOf(request));
      const counted = series.active ?? inflight[readOnlyMethods.has(request.method) ? 'readOnly' : 'mutating'];
      const startedMs = monotonic();
      let ended = false;
      counted.add(1);
      return {
        end(status, sizeBytes) {
          if (ended) return;
          ended = true;
          counted.add(-1);
          const seconds = (monotonic() - startedMs) / 1000;
          series.duration.observe(seconds);
          series.sli?.observe(seconds);
          series.sizes?.observe(sizeBytes);
          // The size in a refused request is only the client's word.
          if (status < 400 && request.bodyBytes > 0) series.bodySizes?.observe(request.bodyBytes);
          (series.byCode.get(status) ?? series.codeOf(status)).add(1);
        },
      };
    },
    terminated(request, code) {
      const [verb, , ...place] = labelsOf(request);
      families.terminations.of(verb, ...place, String(code)).add(1);
    },
  };
}

interface Families {
  readonly total: Family<Counter>;
  readonly duration: Family<Histogram>;
  readonly sli: Family<Histogram>;
  readonly sizes: Family<Histogram>;
  readonly bodySizes: Family<Histogram>;
  readonly active: Family<Gauge>;
  readonly terminations: Family<Counter>;
}

const place = ['group', 'version', 'resource', 'subresource', 'scope', 'component'];

function createFamilies(metrics: Metrics): Families {
  const labels = ['verb', 'dry_run', ...place];
  const plain = ['verb', ...place];
  return {
    total: metrics.counter('apiserver_request_total', 'Requests by resource, verb and HTTP status.', [
      ...labels,
      'code',
    ]),
    duration: metrics.histogram(
      'apiserver_request_duration_seconds',
      'Time from the arrival of a request to the last byte of its answer.',
      { buckets: durationBuckets, labels },
    ),
    sli: metrics.histogram(
      'apiserver_request_sli_duration_seconds',
      'The same for service level indicators, without dry runs.',
      { buckets: sliBuckets, labels: plain },
    ),
    sizes: metrics.histogram('apiserver_response_sizes', 'Size of the answers to GET and LIST in bytes.', {
      buckets: exponentialBuckets(1000, 10, 7),
      labels: plain,
    }),
    bodySizes: metrics.histogram('apiserver_request_body_size_bytes', 'Size of the bodies of accepted writes.', {
      buckets: Array.from({ length: 31 }, (_, i) => 50_000 + i * 100_000),
      labels: ['group', 'resource', 'verb'],
    }),
    active: metrics.gauge(
      'apiserver_longrunning_requests',
      'Open watches, logs, sessions and proxied requests.',
      plain,
    ),
    terminations: metrics.counter('apiserver_request_terminations_total', 'Requests that the server aborted.', [
      ...plain,
      'code',
    ]),
  };
}

function createSeries(families: Families, labels: Labels): Series {
  const [verb, dryRun, ...rest] = labels;
  const [group = '', , resource = ''] = rest;
  const write = resource === '' ? undefined : getOwn(writeVerbs, verb);
  const byCode = new Map<number, Counter>();
  return {
    duration: families.duration.of(...labels),
    sli: dryRun === '' ? families.sli.of(verb, ...rest) : undefined,
    sizes: verb === 'GET' || verb === 'LIST' ? families.sizes.of(verb, ...rest) : undefined,
    bodySizes: write === undefined ? undefined : families.bodySizes.of(group, resource, write),
    active: verb === 'WATCH' || verb === 'CONNECT' ? families.active.of(verb, ...rest) : undefined,
    byCode,
    codeOf(code) {
      const counter = families.total.of(...labels, String(code));
      byCode.set(code, counter);
      return counter;
    },
  };
}

export function createPeak(monotonic: () => number): Peak {
  let value = 0;
  let second = 0;
  let highest = 0;
  let highestBefore = 0;
  const rotate = (): void => {
    const now = Math.floor(monotonic() / 1000);
    if (now === second) return;
    highestBefore = now === second + 1 ? highest : value;
    highest = value;
    second = now;
  };
  return {
    add(difference) {
      rotate();
      value += difference;
      if (value > highest) highest = value;
    },
    read() {
      rotate();
      return Math.max(highest, highestBefore);
    },
  };
}
