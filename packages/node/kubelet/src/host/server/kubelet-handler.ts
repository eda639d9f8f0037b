import { isStatus } from '@trireme/api-machinery';
import { hasCode, messageOf } from '@trireme/base';
import type { HttpHandler, HttpRequest, HttpResponse } from '@trireme/ports';
import { acceptVolumeRoute } from '@trireme/rules/volumes';
import { nodeEvidenceRoute, nodeLogsRoute, nodeUsageRoute } from '@trireme/telemetry/queries';
import type { PodSettings } from '../../sandbox/sandbox-config.ts';
import { sandboxIps } from '../../sync/observed.ts';
import type { LocalNode } from '../node/local-node.ts';
import type { PodManager } from '../pods/pod-manager.ts';
import type { PodWorker } from '../pods/pod-worker.ts';
import type { NodeRecords } from '../records/node-records.ts';
import type { CheckAccess } from './client-access.ts';
import { HttpRefusal, isPort, jsonAnswer, notFound, parsePath, textAnswer } from './http-answers.ts';
import { answerListeners } from './listeners-request.ts';
import { answerLogFiles } from './log-files.ts';
import { answerLogs, type LogDeps } from './log-request.ts';
import { answerStream, runningSandbox, type StreamDeps, type StreamKind } from './stream-request.ts';
import { answerMetrics, answerStats, type UsageDeps } from './usage-request.ts';
import { acceptVolume, removeVolume, type VolumeRequestDeps } from './volume-requests.ts';

interface TunnelDeps extends StreamDeps {
  readonly node: Pick<LocalNode, 'hostIps'>;
}

export interface HandlerDeps extends LogDeps, StreamDeps, TunnelDeps, UsageDeps, VolumeRequestDeps {
  readonly settings: PodSettings;
  readonly records: Pick<NodeRecords, 'answerUsage' | 'answerLogs' | 'answerEvidence'>;
  readonly routes?: ReadonlyMap<string, (request: HttpRequest) => Promise<HttpResponse>> | undefined;
  /** The settings of the kubelet as upstream's KubeletConfiguration. */
  readonly configuration: Readonly<Record<string, unknown>>;
}

/** The API of the kubelet. The API server calls it, for example for `kubectl logs`, `exec` and `port-forward`. */
export function createKubeletHandler(deps: HandlerDeps, checkAccess: CheckAccess): HttpHandler {
  return async (request, peer) => {
    try {
      const refusal = await checkAccess(request, peer);
      if (refusal) return refusal;
      return await route(deps, request);
    } catch (error) {
      if (error instanceof HttpRefusal) return textAnswer(error.status, `${error.message}\n`);
      if (isStatus(error, 'BadRequest')) return textAnswer(400, `${messageOf(error)}\n`);
      const status = hasCode(error, 'not-found') ? 404 : 500;
      return textAnswer(status, `${messageOf(error)}\n`);
    }
  };
}

async function route(deps: HandlerDeps, request: HttpRequest): Promise<HttpResponse> {
  const { pods } = deps;
  const { segments, query } = parsePath(request);
  const [root, ...rest] = segments;
  switch (root) {
    case 'healthz':
      return textAnswer(200, 'ok');
    case 'configz':
      return jsonAnswer({ kubeletconfig: deps.configuration });
    case 'pods':
      return jsonAnswer({ apiVersion: 'v1', kind: 'PodList', metadata: {}, items: pods.list().map(podOf) });
    case 'metrics':
      return answerMetrics(deps, rest);
    case 'logs':
      return answerLogFiles(deps, rest, request);
    case 'stats':
      return answerStats(deps, rest, query);
    case 'containerLogs': {
      const [namespace = '', name = '', container = ''] = rest;
      return answerLogs(deps, findPod(pods, namespace, name), container, query, request);
    }
    case nodeUsageRoute:
      return deps.records.answerUsage(query, request);
    case nodeLogsRoute:
      return deps.records.answerLogs(query, request);
    case nodeEvidenceRoute:
      return deps.records.answerEvidence(query);
    case 'removeVolume':
      return removeVolume(deps, rest, request);
    case acceptVolumeRoute:
      return acceptVolume(deps, rest, query, request);
    case 'exec':
    case 'attach':
    case 'portForward':
      return stream(deps, root, rest, query, request);
    case 'listeners': {
      const [namespace = '', name = ''] = rest;
      return answerListeners(deps, findPod(pods, namespace, name));
    }
    case 'tunnel': {
      const [namespace = '', name = ''] = rest;
      return answerTunnel(deps, findPod(pods, namespace, name), query, request);
    }
    default:
      return deps.routes?.get(root ?? '')?.(request) ?? notFound;
  }
}

/** Handles /exec/{namespace}/{pod}/{container} and /exec/{namespace}/{pod}/{uid}/{container}. */
function stream(
  deps: HandlerDeps,
  kind: StreamKind,
  rest: readonly string[],
  query: URLSearchParams,
  request: HttpRequest,
): Promise<HttpResponse> {
  const [namespace = '', name = '', ...more] = rest;
  const container = kind === 'portForward' ? undefined : more.at(-1);
  const uid = kind === 'portForward' ? more[0] : more.length > 1 ? more[0] : undefined;
  return answerStream(deps, findPod(deps.pods, namespace, name, uid), kind, container, query, request);
}

function findPod(pods: PodManager, namespace: string, name: string, uid?: string): PodWorker {
  const worker = pods.find(namespace, name, uid);
  if (!worker) throw new HttpRefusal(404, `pod "${name}" not found`);
  return worker;
}

function podOf(worker: PodWorker) {
  return worker.status ? { ...worker.pod, status: worker.status } : worker.pod;
}

/**
 * Handles POST /tunnel/{namespace}/{pod}?ip=&port=, by which an API server without a route to pods connects to one. The runtime
 * must confirm the address, because other clients can write the status of a pod, and Endpoints can be stale.
 */
async function answerTunnel(
  { runtime, view, node }: TunnelDeps,
  worker: PodWorker,
  query: URLSearchParams,
  request: HttpRequest,
): Promise<HttpResponse> {
  if (!runtime.tunnel) return notFound;
  if (request.method !== 'POST') throw new HttpRefusal(405, 'use POST');
  if (request.headers.upgrade !== 'tcp') throw new HttpRefusal(400, 'use the header Upgrade: tcp');
  const ip = query.get('ip') ?? '';
  const port = query.get('port') ?? '';
  if (!isPort(port)) throw new HttpRefusal(400, `invalid port "${port}"`);
  const { pod } = worker;
  const sandbox = runningSandbox(worker, await view.observe(worker.uid));
  if (!sandboxIps(pod, sandbox.ips, node.hostIps).includes(ip)) {
    throw new HttpRefusal(403, `pod ${pod.metadata.name} does not have the address "${ip}"`);
  }
  return await runtime.tunnel({ sandboxId: sandbox.id, ip, port: Number(port) }, request);
}
