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
import type { ListRead, LogRead } from '../reads.ts';

export interface ReaderDeps {
  readonly transport: HttpTransport;
  readonly time: Time;
  /** Reads logs and sockets, if `transport` leads to the past or to a copy, which have none. */
  readonly nodeTransport?: HttpTransport | undefined;
}

/** Reads with a time limit. Of Secrets it requests only the metadata. */
export interface ClusterReader {
  get(ref: ResourceRef<ApiObject>, target: Target): Promise<ApiObject>;
  list(read: Omit<ListRead, 'type'>): Promise<readonly ApiObject[]>;
  log(read: LogRead): Promise<string>;
  listeners(pod: Target): Promise<readonly PodListener[]>;
  resources(): Promise<readonly DiscoveredResource[]>;
}

const readTimeoutMs = 30_000;
/** Logs come from a node, which may be the very thing that is broken. */
const logTimeoutMs = 5000;
const logLines = 40;
const logBytes = 64 * 1024;
/** Small enough to be parsed in a few milliseconds. */
const pageSize = 200;

export function createClusterReader({ transport, time, nodeTransport = transport }: ReaderDeps): ClusterReader {
  const options = { time, userAgent: 'trireme-why', maxRetries: 2 };
  const client = createApiClient(transport, options);
  const discovery = createDiscovery(client);
  const clientOf = (ref: ResourceRef<ApiObject>, metadataKind: string, isMetadata = false) => {
    if (!isMetadata && (ref.group !== secrets.group || ref.resource !== secrets.resource)) return client.resource(ref);
    const accept = `application/json;as=${metadataKind};g=meta.k8s.io;v=v1`;
    const request: HttpTransport['request'] = (sent) =>
      transport.request({ ...sent, headers: { ...sent.headers, accept } });
    return createApiClient({ request }, options).resource(ref);
  };
  const limited = <T>(limitMs: number, read: (signal: CancelSignal) => Promise<T>): Promise<T> =>
    withTimeout(time, limitMs, read, () => {
      throw new CodedError('timeout', `no answer within ${limitMs / 1000} s`);
    });
  const askNode = (path: string): Promise<string> =>
    limited(logTimeoutMs, async (signal) => {
      const request = { method: 'GET', path, headers: {}, signal };
      const response = await createApiClient(nodeTransport, options).raw(request);
      const body = (await readBody(response.body, 2 * logBytes)) ?? emptyBytes;
      if (response.status !== 200) throw errorOfResponse(response.status, body, request);
      return fromUtf8(body);
    });
  return {
    get: (ref, target) =>
      limited(readTimeoutMs, async (signal) =>
        withKind(ref, await clientOf(ref, 'PartialObjectMetadata').get(target, { signal })),
      ),
    list: ({ ref, part, namespace, labelSelector, fieldSelector }) =>
      limited(readTimeoutMs, async (signal) => {
        const { items } = await clientOf(ref, 'PartialObjectMetadataList', part !== undefined).listAll({
          namespace,
          labelSelector,
          fieldSelector,
          limit: pageSize,
          signal,
        });
        return items.map((item) => withKind(ref, item));
      }),
    log: (read) =>
      askNode(
        `${objectPath(pods, read, 'log')}?container=${read.container}&previous=${read.previous}&tailLines=${logLines}&limitBytes=${logBytes}`,
      ),
    listeners: async (pod) => (JSON.parse(await askNode(objectPath(pods, pod, 'listeners'))) as PodListenerList).items,
    resources: () => limited(readTimeoutMs, (signal) => discovery.read(signal)),
  };
}

/** Items of lists and bare metadata do not name their kind. */
function withKind(ref: ResourceRef<ApiObject>, object: ApiObject): ApiObject {
  return { ...object, apiVersion: apiVersionOf(ref), kind: ref.kind };
}
