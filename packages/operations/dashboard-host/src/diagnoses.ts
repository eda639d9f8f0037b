import { urlAt } from '@trireme/async';
import { type ClusterSnapshot, checkResilience, takeSnapshot, whatIf } from '@trireme/cluster/node';
import { type HttpRequest, type HttpResponse, type HttpTransport, readBody, type Time } from '@trireme/ports';
import { askWhy } from '@trireme/why/host';
import { failure, json, readField } from './answers.ts';
import { proxyApi } from './api-proxy.ts';

interface Deps {
  readonly transport: HttpTransport;
  readonly time: Time;
}

const objectPath = /^\/(?:api|apis\/([^/]+))\/([^/]+)\/(?:namespaces\/([^/]+)\/)?([^/]+)\/([^/]+)$/;

/** Asks the subresource `why`, and computes the same answer here if the server has none. `request.path`: that of the object. */
export async function explainObject(deps: Deps, request: HttpRequest): Promise<HttpResponse> {
  const { pathname, search, searchParams } = urlAt('http://host', request.path);
  const [, group, version, namespace = '', resource, name] = objectPath.exec(pathname) ?? [];
  if (name === undefined) return failure(400, `explain ${pathname}: it is not the path of an object`);
  const served = await proxyApi(deps.transport, deps.time, { ...request, path: `${pathname}/why${search}` });
  const isPast = searchParams.has('at') || searchParams.has('atRevision');
  // RBAC of another Kubernetes refuses an unknown subresource before the server can miss it.
  if (isPast || (served.status !== 404 && served.status !== 403)) return served;
  await readBody(served.body, 0);
  const kind = group ? `${resource}.${version}.${group}` : `${resource}`;
  return json(await askWhy(deps, { kind, name: decodeURIComponent(name), namespace }));
}

/** Trials in a copy of the cluster. One runs at a time, because each holds the whole cluster in memory. */
export function createTrials() {
  let isRunning = false;
  const attempt = async (deps: Deps, trial: (snapshot: ClusterSnapshot) => Promise<object>): Promise<HttpResponse> => {
    if (isRunning) return failure(429, 'try a change: another trial is running. Try again in a moment');
    isRunning = true;
    try {
      return json(await trial(await takeSnapshot(deps)));
    } finally {
      isRunning = false;
    }
  };
  return {
    async drain(deps: Deps, request: HttpRequest): Promise<HttpResponse> {
      const node = await readField(request, 'node');
      if (!node) return failure(400, 'try a drain: send {"node": "NAME"}');
      return await attempt(deps, (snapshot) => whatIf(snapshot, { drain: [node] }));
    },
    resilience: (deps: Deps): Promise<HttpResponse> => attempt(deps, checkResilience),
  };
}
