import { Readable } from 'node:stream';
import { listLoadedImages, loadImages, type NodePaths, removeLoadedImages } from '@trireme/adapter-containerd';
import {
  answerLogRequest,
  type LogSource,
  logFileIn,
  type NodePart,
  nodeLogsRoot,
  ownLog,
} from '@trireme/adapter-installation/logs';
import { utf8 } from '@trireme/base';
import type { HttpRequest, HttpResponse } from '@trireme/ports';
import { imagesRoot } from './agent-options.ts';
import { type NodeRuntime, simulatedText } from './node-runtime.ts';

type Route = (request: HttpRequest) => Promise<HttpResponse>;

/** The agent's additions to the kubelet's API. The kubelet authorizes their requests, and turns errors into status 500. */
export function nodeRoutes(
  paths: NodePaths,
  { imageStore }: NodeRuntime,
  ending: AbortSignal,
): ReadonlyMap<string, Route> {
  const isSimulated = imageStore === simulatedText;
  const logOf = (part: Exclude<NodePart, 'agent'>): LogSource =>
    isSimulated ? { type: 'none', why: simulatedText } : logFileIn(paths.root, part);
  const logs: Record<NodePart, LogSource> = {
    agent: ownLog(),
    proxy: logOf('proxy'),
    'http-proxy': logOf('http-proxy'),
    containerd: logOf('containerd'),
  };
  const readLog: Route = async (request) =>
    request.method === 'GET' ? answerLogRequest(logs, `/${nodeLogsRoot}/`, request, ending) : text(405, 'use GET');
  const images: Route = async ({ method, path, body }) => {
    if (!['GET', 'POST', 'DELETE'].includes(method)) return text(405, 'use GET, POST or DELETE');
    if (typeof imageStore === 'string') return text(409, imageStore);
    const names = new URLSearchParams(path.split('?')[1]).getAll('name');
    if (method === 'GET') {
      const items = await listLoadedImages(imageStore);
      return { status: 200, headers: { 'content-type': 'application/json' }, body: utf8(JSON.stringify({ items })) };
    }
    if (method === 'DELETE') return removeLoadedImages(imageStore, names).then(() => text(200, 'ok'));
    if (!body || names.length === 0) return text(400, 'send a tar archive, and each of its images as ?name=');
    await loadImages(
      imageStore,
      Readable.from(body instanceof Uint8Array ? [body] : body, { objectMode: false }),
      names,
    );
    return text(200, 'ok');
  };
  return new Map([
    [nodeLogsRoot, readLog],
    [imagesRoot, images],
  ]);
}

function text(status: number, message: string): HttpResponse {
  return { status, headers: { 'content-type': 'text/plain; charset=utf-8' }, body: utf8(`${message}\n`) };
}
