import { createMetrics, exponentialBuckets, type Metrics } from '@trireme/base/metrics';
import { createWorkQueueMetrics } from '@trireme/client';
import type { HttpResponse, Kv, Peer, Time } from '@trireme/ports';
import type { AdmissionPlugin } from '../admission/admission.ts';
import type { UserInfo } from '../auth/user-info.ts';
import type { RequestInfo } from '../request/request-info.ts';
import { respondText } from '../request/respond.ts';
import { measurePlugins } from './admission-metrics.ts';
import { createRequestMetrics, type RequestMetrics } from './request-metrics.ts';

export const metricsType = 'text/plain; version=0.0.4; charset=utf-8';

/** The work for one page of a list. */
interface ListWork {
  readonly source: 'cache' | 'store';
  /** Objects that were read. */
  readonly fetched: number;
  /** Objects that were compared with the selectors. */
  readonly evaluated: number;
  readonly returned: number;
}

type CountList = (ref: { readonly group: string; readonly resource: string }, work: ListWork) => void;

/** The metrics of an API server. They have Kubernetes' names, so its alerts and dashboards work. */
export interface ServerMetrics {
  readonly all: Metrics;
  readonly requests: RequestMetrics;
  readonly listed: CountList;
  /** For the server's own background work. */
  readonly queues: ReturnType<typeof createWorkQueueMetrics>;
  authenticated(startedMs: number, user: UserInfo | undefined, peer: Peer): void;
  requestedDeprecated(info: RequestInfo, removedRelease: string): void;
  /** Flow control has let a request in, or refused it. */
  queued(startedMs: number): void;
  authorized(startedMs: number, allowed: boolean): void;
  /** Wraps the plugins so that their time is measured. */
  measurePlugins(plugins: readonly AdmissionPlugin[]): readonly AdmissionPlugin[];
  /** Returns a function that counts events sent to watches of a resource. */
  watchEvents(ref: {
    readonly group: string;
    readonly version: string;
    readonly resource: string;
  }): (sizeBytes: number) => void;
}

const accessBuckets = exponentialBuckets(0.001, 2, 15);
const filterBuckets = [0.0001, 0.0003, 0.001, 0.003, 0.01, 0.03, 0.1, 0.3, 1, 5, 10, 15, 30];
/** Upstream's, from half an hour to a year. */
const lifetimeBuckets = [0, 0.5, 1, 2, 6, 12, 24, 48, 96, 168, 720, 2160, 4320, 8640].map((hours) => hours * 3600);

export function createServerMetrics(
  { monotonic, now }: Pick<Time, 'monotonic' | 'now'>,
  given?: Metrics,
): ServerMetrics {
  const all = given ?? createMetrics();
  const secondsSince = (startedMs: number): number => (monotonic() - startedMs) / 1000;
  const result = { buckets: accessBuckets, labels: ['result'] };
  const authentication = all.histogram('authentication_duration_seconds', 'Duration of authentication.', result);
  const attempts = all.counter('authentication_attempts', 'Authentication attempts by result.', ['result']);
  const users = all.counter('authenticated_user_requests', 'Authenticated requests by type of user.', ['username']);
  const authorization = all.histogram('authorization_duration_seconds', 'Duration of authorization.', result);
  const verdicts = all.counter('authorization_attempts_total', 'Authorization attempts by result.', ['result']);
  const filters = all.histogram('apiserver_request_filter_duration_seconds', 'Time of each step before a handler.', {
    buckets: filterBuckets,
    labels: ['filter'],
  });
  const [authenticating, queuing, authorizing] = [
    filters.of('authentication'),
    filters.of('priorityandfairness'),
    filters.of('authorization'),
  ];
  const lifetimes = all
    .histogram(
      'apiserver_client_certificate_expiration_seconds',
      'Time until the client certificate of a request ends.',
      {
        buckets: lifetimeBuckets,
      },
    )
    .of();
  const place = ['group', 'version', 'resource'];
  const deprecated = all.gauge(
    'apiserver_requested_deprecated_apis',
    '1 for each deprecated API that a client has used.',
    [...place, 'subresource', 'removed_release'],
  );
  const sent = all.counter('apiserver_watch_events_total', 'Events sent to watches.', place);
  const sizes = all.histogram('apiserver_watch_events_sizes', 'Size of events sent to watches in bytes.', {
    buckets: exponentialBuckets(1024, 2, 8),
    labels: place,
  });
  return {
    all,
    requests: createRequestMetrics(all, monotonic),
    listed: createListMetrics(all),
    queues: createWorkQueueMetrics(all, { monotonic, now }),
    authenticated(startedMs, user, { certificate }) {
      if (certificate?.notAfterMs !== undefined) lifetimes.observe((certificate.notAfterMs - now()) / 1000);
      const outcome = user ? 'success' : 'failure';
      attempts.of(outcome).add(1);
      const seconds = secondsSince(startedMs);
      authentication.of(outcome).observe(seconds);
      authenticating.observe(seconds);
      if (user) users.of(kindOfUser(user)).add(1);
    },
    requestedDeprecated({ group, version, resource, subresource }, removedRelease) {
      deprecated.of(group, version, resource, subresource, removedRelease).set(1);
    },
    queued: (startedMs) => queuing.observe(secondsSince(startedMs)),
    authorized(startedMs, allowed) {
      const outcome = allowed ? 'allowed' : 'no-opinion';
      verdicts.of(outcome).add(1);
      const seconds = secondsSince(startedMs);
      authorization.of(outcome).observe(seconds);
      authorizing.observe(seconds);
    },
    measurePlugins: (plugins) => measurePlugins(all, monotonic, plugins),
    watchEvents({ group, version, resource }) {
      const [count, size] = [sent.of(group, version, resource), sizes.of(group, version, resource)];
      return (sizeBytes) => {
        count.add(1);
        size.observe(sizeBytes);
      };
    },
  };
}

const namedUsers = new Set(['admin', 'client', 'kube_proxy', 'kubelet', 'system:serviceaccount:kube-system:default']);

/** User names are unlimited, so only a few are label values. They are those of Kubernetes. */
function kindOfUser({ name }: UserInfo): string {
  if (namedUsers.has(name)) return name;
  return name.includes('@') ? 'email_id' : 'other';
}

/** Shows expensive lists: those that read many more objects than they return. */
function createListMetrics(metrics: Metrics): CountList {
  const familiesOf = (prefix: string, source: string) => {
    const counter = (name: string, help: string) => metrics.counter(`${prefix}_${name}`, help, ['group', 'resource']);
    return {
      total: counter('total', `Lists that were read from the ${source}.`),
      fetched: counter('fetched_objects_total', `Objects that lists read from the ${source}.`),
      evaluated: counter('evaluated_objects_total', `Objects of the ${source} that were compared with selectors.`),
      returned: counter('returned_objects_total', `Objects of the ${source} that lists returned.`),
    };
  };
  const bySource = {
    cache: familiesOf('apiserver_cache_list', 'cache'),
    store: familiesOf('apiserver_storage_list', 'store'),
  };
  return ({ group, resource }, work) => {
    const families = bySource[work.source];
    families.total.of(group, resource).add(1);
    for (const name of ['fetched', 'evaluated', 'returned'] as const)
      families[name].of(group, resource).add(work[name]);
  };
}

/** Answers /metrics. Asks the store for its size each time. */
export function createMetricsPath(metrics: Metrics, kv: Kv): () => Promise<HttpResponse> {
  let storeBytes: number | undefined;
  metrics.reading('apiserver_storage_size_bytes', 'Size of the store on disk in bytes.', 'gauge', () =>
    storeBytes === undefined ? [] : [[storeBytes, { storage_cluster_id: 'etcd-0' }]],
  );
  return async () => {
    storeBytes = await kv.status().then(
      ({ dbSizeBytes }) => dbSizeBytes,
      () => undefined,
    );
    return respondText(200, metrics.text(), metricsType);
  };
}
