import { isStatus } from '@trireme/api-machinery';
import { withTimeout } from '@trireme/async';
import { CodedError, emptyBytes, fromUtf8 } from '@trireme/base';
import {
  createApiClient,
  createDiscovery,
  type DiscoveredResource,
  errorOfResponse,
  objectPath,
  type Target,
} from '@trireme/client';
import { type CancelSignal, type HttpTransport, readBody, type Time } from '@trireme/ports';
import type { PodListener, PodListenerList } from '@trireme/rules/pods';
import { type ApiObject, apiVersionOf, type ResourceRef } from '@trireme/schema';
import { pods, secrets } from '@trireme/schema/resources';
import { type Evidence, evidencePath, type LogItem, logsPath } from '@trireme/telemetry';
import type { EvidenceRead, KeptLogRead, ListRead, LogRead } from '../reads.ts';

export interface ReaderDeps {
  readonly transport: HttpTransport;
  readonly time: Time;
  /** Reads logs and sockets, if `transport` leads to the past or to a copy, which have none. */
  readonly nodeTransport?: HttpTransport | undefined;
  /** Set if `transport` leads to the past. Reads the logs that nodes have kept of that time. */
  readonly presentTransport?: HttpTransport | undefined;
}

/** Reads with a time limit. Of Secrets it requests only the metadata. */
export interface ClusterReader {
  get(ref: ResourceRef<ApiObject>, target: Target): Promise<ApiObject>;
  list(read: Omit<ListRead, 'type'>): Promise<readonly ApiObject[]>;
  log(read: LogRead): Promise<string>;
  keptLog(read: Omit<KeptLogRead, 'type'>): Promise<string>;
  evidence(read: EvidenceRead): Promise<Evidence>;
  listeners(pod: Target): Promise<readonly PodListener[]>;
  resources(): Promise<readonly DiscoveredResource[]>;
}

const clientOptions = { userAgent: 'trireme-why', maxRetries: 2 };
const readTimeoutMs = 30_000;
/** Logs come from a node, which may be the very thing that is broken. */
const logTimeoutMs = 5000;
/** The server waits five seconds for a node, and then answers with the records of the others. */
const recordsTimeoutMs = 8000;
const maxAnswerBytes = 4 * 2 ** 20;
const logLines = 40;
const logBytes = 64 * 1024;
/** Small enough to be parsed in a few milliseconds. */
const pageSize = 200;

export function createClusterReader(deps: ReaderDeps): ClusterReader {
  const { transport, time } = deps;
  const options = { ...clientOptions, time };
  const client = createApiClient(transport, options);
  const discovery = createDiscovery(client);
  const clientOf = (ref: ResourceRef<ApiObject>, metadataKind: string, isMetadata = false) => {
    if (!isMetadata && (ref.group !== secrets.group || ref.resource !== secrets.resource)) return client.resource(ref);
    const accept = `application/json;as=${metadataKind};g=meta.k8s.io;v=v1`;
    const request: HttpTransport['request'] = (sent) =>
      transport.request({ ...sent, headers: { ...sent.headers, accept } });
    return createApiClient({ request }, options).resource(ref);
  };
  return {
    ...createNodeReader(deps),
    get: (ref, target) =>
      limited(time, readTimeoutMs, async (signal) =>
        withKind(ref, await clientOf(ref, 'PartialObjectMetadata').get(target, { signal })),
      ),
    list: ({ ref, part, namespace, labelSelector, fieldSelector }) =>
      limited(time, readTimeoutMs, async (signal) => {
        const { items } = await clientOf(ref, 'PartialObjectMetadataList', part !== undefined).listAll({
          namespace,
          labelSelector,
          fieldSelector,
          limit: pageSize,
          signal,
        });
        return items.map((item) => withKind(ref, item));
      }),
    resources: () => limited(time, readTimeoutMs, (signal) => discovery.read(signal)),
  };
}

function createNodeReader(deps: ReaderDeps): Pick<ClusterReader, 'log' | 'keptLog' | 'evidence' | 'listeners'> {
  const { transport, time, nodeTransport = transport, presentTransport } = deps;
  const ask = (path: string, over = nodeTransport, limitMs = logTimeoutMs): Promise<string> =>
    limited(time, limitMs, async (signal) => {
      const request = { method: 'GET', path, headers: {}, signal };
      const response = await createApiClient(over, { ...clientOptions, time }).raw(request);
      const body = await readBody(response.body, maxAnswerBytes);
      if (response.status !== 200) throw errorOfResponse(response.status, body ?? emptyBytes, request);
      if (!body) throw new CodedError('too-large', 'the answer is too large');
      return fromUtf8(body);
    });
  const askRecords = (path: string): Promise<string> =>
    ask(path, presentTransport ?? transport, recordsTimeoutMs).catch((error: unknown) => {
      throw isStatus(error, 'NotFound') ? new CodedError('not-served', 'this API server does not collect them') : error;
    });
  const keptLog: ClusterReader['keptLog'] = async ({ namespace, query }) => {
    const until = query.until ?? (presentTransport && new Date(time.now()).toISOString());
    const text = await askRecords(logsPath(namespace, { ...query, until, tail: logLines }));
    const items = text.split('\n').flatMap((line) => (line ? (JSON.parse(line) as LogItem) : []));
    const lines = items.flatMap((item) => ('text' in item ? item.text : []));
    if (lines.length > 0) return lines.join('\n');
    const [gap] = items.flatMap((item) => ('unread' in item ? `${item.unread.node}: ${item.unread.message}` : []));
    throw new CodedError('not-kept', gap ?? 'the nodes have no lines of that time');
  };
  return {
    keptLog,
    log({ name, namespace = '', container, previous, run }) {
      if (presentTransport) return keptLog({ namespace, query: { pod: name, container, ...run } });
      const query = `container=${container}&previous=${previous}&tailLines=${logLines}&limitBytes=${logBytes}`;
      return ask(`${objectPath(pods, { name, namespace }, 'log')}?${query}`);
    },
    async evidence({ namespace, kind, name }) {
      if (presentTransport || deps.nodeTransport) throw new CodedError('not-kept', 'nodes tell only the present');
      return JSON.parse(await askRecords(evidencePath(namespace, kind, name))) as Evidence;
    },
    listeners: async (pod) => (JSON.parse(await ask(objectPath(pods, pod, 'listeners'))) as PodListenerList).items,
  };
}

function limited<T>(time: Time, limitMs: number, read: (signal: CancelSignal) => Promise<T>): Promise<T> {
  return withTimeout(time, limitMs, read, () => {
    throw new CodedError('timeout', `no answer within ${limitMs / 1000} s`);
  });
}

/** Items of lists and bare metadata do not name their kind. */
function withKind(ref: ResourceRef<ApiObject>, object: ApiObject): ApiObject {
  return { ...object, apiVersion: apiVersionOf(ref), kind: ref.kind };
}
