import { type FieldError, fieldErrors, nonNegativeMessage, statusErrors } from '@trireme/api-machinery';
import { type Bytes, emptyBytes, fromUtf8, toBase64, utf8 } from '@trireme/base';
import { type Body, type Headers, type HttpResponse, readBody } from '@trireme/ports';
import { parseTime } from '@trireme/schema';
import { pods } from '@trireme/schema/resources';
import type { Pod } from '@trireme/schema/types/core/v1';
import { joinStreams, type Message, serveMessages, wantedUpgrade } from '@trireme/streaming';
import { attributesOf, demand } from '../../authz/authorizer.ts';
import type { RequestContext } from '../../request/context.ts';
import { isTrue, wholeNumber } from '../../request/query-values.ts';
import type { RequestInfo } from '../../request/request-info.ts';
import type { ServerCore } from '../../server-core.ts';
import { type AdmitDeps, admitConnection, connectOptionsOf } from '../admit-action.ts';
import type { Endpoint } from '../endpoint.ts';
import { askKubelet } from '../proxy/kubelet.ts';

const passed = ['follow', 'previous', 'sinceSeconds', 'sinceTime', 'timestamps', 'tailLines', 'limitBytes', 'stream'];

const positiveMessage = 'must be greater than 0';

type NodeProxyDeps = AdmitDeps & Pick<ServerCore, 'authorizer' | 'dialNode' | 'store' | 'time'>;

/** Logs, exec, attach and port-forward. The server forwards them to the kubelet of the pod's node. */
export function nodeProxyEndpoints(core: NodeProxyDeps): readonly Endpoint[] {
  return [
    endpoint('log', 'Pod', ['get'], (context) => logs(core, context)),
    connection(core, 'exec', 'PodExecOptions', (context) => stream(core, context, 'exec')),
    connection(core, 'attach', 'PodAttachOptions', (context) => stream(core, context, 'attach')),
    connection(core, 'portforward', 'PodPortForwardOptions', (context) => portForward(core, context)),
  ];
}

/** The sockets that listen in a pod, for `why`. Discovery and OpenAPI do not list it, so they stay equal to upstream's. */
export function createListenersEndpoint(core: NodeProxyDeps): (info: RequestInfo) => Endpoint | undefined {
  const listeners = endpoint('listeners', 'Pod', ['get'], async (context) => {
    const { metadata, spec } = await podOf(core, context);
    if (!spec.nodeName) throw statusErrors.badRequest(`pod ${metadata.name} does not have a host assigned`);
    const path = `/listeners/${metadata.namespace}/${metadata.name}`;
    const { signal } = context.request;
    const response = await askKubelet(core, spec.nodeName, { method: 'GET', path, headers: {}, signal });
    if (response.status !== 200) throw await kubeletError(response);
    return { status: 200, headers: { 'content-type': 'application/json' }, body: response.body };
  });
  return ({ group, version, resource, subresource }) =>
    group === '' && version === 'v1' && resource === 'pods' && subresource === 'listeners' ? listeners : undefined;
}

function connection(core: AdmitDeps, subresource: string, kind: string, handle: Endpoint['handle']): Endpoint {
  return endpoint(subresource, kind, ['create', 'get'], async (context) => {
    const gvk = { group: '', version: 'v1', kind };
    await admitConnection(core, context, gvk, connectOptionsOf(context, kind));
    return await handle(context);
  });
}

function endpoint(subresource: string, kind: string, verbs: readonly string[], handle: Endpoint['handle']): Endpoint {
  return {
    group: '',
    version: 'v1',
    resource: 'pods',
    subresource,
    gvk: { group: '', version: 'v1', kind },
    namespaced: true,
    verbs,
    handle(context) {
      if (!verbs.includes(context.info.verb)) throw statusErrors.methodNotSupported(pods, context.info.verb);
      return handle(context);
    },
  };
}

async function podOf(core: NodeProxyDeps, { info }: RequestContext): Promise<Pod> {
  const stored = await core.store.read(pods, info.namespace, info.name);
  if (!stored) throw statusErrors.notFound(pods, info.name);
  return stored.object as Pod;
}

/** The requested container, or the only one of the pod. */
function containerOf(pod: Pod, container: string | null): string {
  const { containers, initContainers = [], ephemeralContainers = [] } = pod.spec;
  const name = pod.metadata.name;
  if (container) {
    const known = [...containers, ...initContainers, ...ephemeralContainers].some((one) => one.name === container);
    if (!known) throw statusErrors.badRequest(`container ${container} is not valid for pod ${name}`);
    return container;
  }
  const first = containers[0];
  if (containers.length === 1 && first) return first.name;
  const choice = `choose one of: [${containers.map((one) => one.name).join(' ')}]`;
  const init =
    initContainers.length > 0
      ? ` or one of the init containers: [${initContainers.map((one) => one.name).join(' ')}]`
      : '';
  throw statusErrors.badRequest(`a container name must be specified for pod ${name}, ${choice}${init}`);
}

async function logs(core: NodeProxyDeps, context: RequestContext): Promise<HttpResponse> {
  const query = logOptionsOf(context.query, context.info.name);
  const pod = await podOf(core, context);
  const container = containerOf(pod, context.query.get('container'));
  const headers = { 'content-type': 'text/plain', 'cache-control': 'no-cache, private' };
  // A pod without a node has no logs yet.
  if (!pod.spec.nodeName) return { status: 200, headers, body: emptyBytes };
  const { namespace, name } = context.info;
  const path = `/containerLogs/${namespace}/${name}/${container}?${query}`;
  const response = await askKubelet(core, pod.spec.nodeName, {
    method: 'GET',
    path,
    headers: {},
    signal: context.request.signal,
  });
  if (response.status !== 200) throw await kubeletError(response);
  if (wantedUpgrade(context.request.headers) !== 'websocket') return { status: 200, headers, body: response.body };
  return serveMessages(context.request, logProtocols, (protocol) => logMessages(response.body, protocol));
}

const base64Protocol = 'base64.binary.k8s.io';
const logProtocols = ['binary.k8s.io', base64Protocol, ''];

/** Sends a log over a WebSocket, for browsers. An empty first message tells the client that the connection is open. */
async function* logMessages(body: Body, protocol: string): AsyncGenerator<Message> {
  const inText = protocol === base64Protocol;
  const message = (bytes: Bytes): Message =>
    inText ? { kind: 'text', payload: utf8(toBase64(bytes)) } : { kind: 'binary', payload: bytes };
  yield message(emptyBytes);
  if (body instanceof Uint8Array) yield message(body);
  else for await (const bytes of body) yield message(bytes);
}

async function stream(core: NodeProxyDeps, context: RequestContext, what: 'exec' | 'attach'): Promise<HttpResponse> {
  const pod = await podOf(core, context);
  const container = containerOf(pod, context.query.get('container'));
  const { namespace, name } = context.info;
  const clientQuery = context.query;
  const query = new URLSearchParams();
  for (const word of clientQuery.getAll('command')) query.append('command', word);
  const renamed = { stdin: 'input', stdout: 'output', stderr: 'error', tty: 'tty' };
  for (const [from, to] of Object.entries(renamed)) if (isTrue(clientQuery.get(from))) query.set(to, '1');
  return await upgrade(core, context, pod, `/${what}/${namespace}/${name}/${container}?${query}`);
}

async function portForward(core: NodeProxyDeps, context: RequestContext): Promise<HttpResponse> {
  const pod = await podOf(core, context);
  const { namespace, name } = context.info;
  const query = new URLSearchParams();
  const ports = context.query.getAll('ports');
  if (ports.length > 0) query.set('port', ports.join(','));
  const suffix = query.size > 0 ? `?${query}` : '';
  return await upgrade(core, context, pod, `/portForward/${namespace}/${name}${suffix}`);
}

/** The headers of the upgrade. All others, credentials above all, stay on this server. */
function upgradeHeaders(headers: Headers): Headers {
  const kept = Object.entries(headers).filter(
    ([name]) =>
      name === 'connection' || name === 'upgrade' || name.startsWith('sec-websocket-') || name.startsWith('x-stream-'),
  );
  return Object.fromEntries(kept);
}

async function upgrade(core: NodeProxyDeps, context: RequestContext, pod: Pod, path: string): Promise<HttpResponse> {
  const { request, info, user } = context;
  // A WebSocket begins with a GET, but permission to read pods must not allow running commands in them.
  if (info.verb === 'get') await demand(core.authorizer, { ...attributesOf(info, user), verb: 'create' });
  if (!pod.spec.nodeName) throw statusErrors.badRequest(`pod ${pod.metadata.name} does not have a host assigned`);
  if (!wantedUpgrade(request.headers)) throw statusErrors.badRequest('Upgrade request required');
  const forwarded = { method: request.method, path, headers: upgradeHeaders(request.headers), signal: request.signal };
  const response = await askKubelet(core, pod.spec.nodeName, forwarded);
  const far = response.stream;
  if (response.status !== 101 || !far) {
    const body = (await readBody(response.body, 64 * 1024)) ?? emptyBytes;
    return {
      status: response.status,
      headers: { 'content-type': response.headers['content-type'] ?? 'text/plain' },
      body,
    };
  }
  const headers = { ...upgradeHeaders(response.headers), connection: 'Upgrade' };
  return { status: 101, headers, body: emptyBytes, onUpgrade: (near) => joinStreams(near, far, core.time) };
}

async function kubeletError(response: HttpResponse): Promise<Error> {
  const text = fromUtf8((await readBody(response.body, 64 * 1024)) ?? emptyBytes).trim();
  if (response.status === 404) return statusErrors.badRequest(text || 'the kubelet does not know the container');
  if (response.status === 400) return statusErrors.badRequest(text);
  return statusErrors.internalError(text || `the kubelet answered ${response.status}`);
}

/** Converts the log options of a request to those of the kubelet. Throws 400 or 422 if they are invalid. */
function logOptionsOf(query: URLSearchParams, podName: string): URLSearchParams {
  const errors = [...problemsOf(query)];
  if (errors.length > 0) throw statusErrors.invalid({ group: '', kind: 'PodLogOptions' }, podName, errors);
  const options = new URLSearchParams();
  for (const name of passed) {
    const value = query.get(name);
    if (value !== null) options.set(name, value);
  }
  return options;
}

function* problemsOf(query: URLSearchParams): Iterable<FieldError> {
  const numberOf = (name: string): number | undefined => {
    const text = query.get(name);
    return text ? wholeNumber(text) : undefined;
  };
  const [tailLines, limitBytes, sinceSeconds] = ['tailLines', 'limitBytes', 'sinceSeconds'].map(numberOf);
  const sinceTime = query.get('sinceTime');
  const time = sinceTime ? parseTime(sinceTime, 'seconds') : undefined;
  if (time && 'error' in time) throw statusErrors.badRequest(time.error);
  if (tailLines !== undefined && tailLines < 0) yield fieldErrors.invalid('tailLines', tailLines, nonNegativeMessage);
  if (limitBytes !== undefined && limitBytes < 1) yield fieldErrors.invalid('limitBytes', limitBytes, positiveMessage);
  if (sinceSeconds === undefined) return;
  if (sinceTime) yield fieldErrors.forbidden('', 'at most one of `sinceTime` or `sinceSeconds` may be specified');
  else if (sinceSeconds < 1) yield fieldErrors.invalid('sinceSeconds', sinceSeconds, positiveMessage);
}
