import { Semaphore, urlAt } from '@trireme/async';
import { type Bytes, CodedError, createAsyncQueue, messageOf, utf8 } from '@trireme/base';
import { blame, type ClusterSnapshot, checkResilience, takeSnapshot, whatIf } from '@trireme/cluster/node';
import { readAt } from '@trireme/history-client/host';
import { atHeader } from '@trireme/history-client/wire';
import {
  createPace,
  type HttpRequest,
  type HttpResponse,
  type HttpTransport,
  readBody,
  type Time,
} from '@trireme/ports';
import { askWhy, scanForProblems } from '@trireme/why/host';
import { failure, json, readField } from './answers.ts';
import { proxyApi } from './api-proxy.ts';

interface Deps {
  readonly transport: HttpTransport;
  readonly time: Time;
}

const objectPath = /^\/(?:api|apis\/([^/]+))\/([^/]+)\/(?:namespaces\/([^/]+)\/)?([^/]+)\/([^/]+)$/;

function subjectAt(pathname: string) {
  const [, group, version, namespace = '', resource, name] = objectPath.exec(pathname) ?? [];
  const kind = group ? `${resource}.${version}.${group}` : `${resource}`;
  return name === undefined ? undefined : { kind, name: decodeURIComponent(name), namespace };
}

function stopIfGone({ signal }: HttpRequest): void {
  if (signal?.aborted) throw new CodedError('cancelled', 'the browser no longer waits for the answer');
}

/** Asks the subresource `why`, and computes the same answer here if the server has none. `request.path`: that of the object. */
export async function explainObject(deps: Deps, request: HttpRequest): Promise<HttpResponse> {
  const { pathname, search, searchParams } = urlAt('http://host', request.path);
  const subject = subjectAt(pathname);
  if (!subject) return failure(400, `explain ${pathname}: it is not the path of an object`);
  const served = await proxyApi(deps.transport, deps.time, { ...request, path: `${pathname}/why${search}` });
  const isPast = searchParams.has('at') || searchParams.has('atRevision');
  // RBAC of another Kubernetes refuses an unknown subresource before the server can miss it.
  if (isPast || (served.status !== 404 && served.status !== 403)) return served;
  await readBody(served.body, 0);
  return json(await askWhy(deps, subject));
}

/** Searches of the whole cluster. They take turns, because each holds its objects in memory. */
export function createSearches() {
  const [scans, blames] = [new Semaphore(2), new Semaphore(1)];
  return {
    async problems(present: Deps, request: HttpRequest): Promise<HttpResponse> {
      const { namespace, at } = Object.fromEntries(urlAt('http://host', request.path).searchParams);
      if (at && Number.isNaN(Date.parse(at))) return failure(400, `find problems: "${at}" is not a time`);
      const deps = at ? { ...readAt(present, { at }, Date.parse(at)), presentTransport: present.transport } : present;
      const pace = createPace(present.time, 10);
      const pause = async (): Promise<void> => {
        await pace();
        stopIfGone(request);
      };
      const scope = { namespace: namespace || undefined, isBrief: true };
      return json(await scans.run(() => scanForProblems({ ...deps, pause }, scope)), 200, at ? { [atHeader]: at } : {});
    },
    /** `request.path`: that of the object. */
    blame(deps: Deps, request: HttpRequest): HttpResponse {
      const subject = subjectAt(urlAt('http://host', request.path).pathname);
      if (!subject) return failure(400, `blame ${request.path}: it is not the path of an object`);
      const body = createAsyncQueue<Bytes>();
      const send = (item: object): void => void body.push(utf8(`${JSON.stringify(item)}\n`));
      const onProgress = (step: string): void => {
        stopIfGone(request);
        send({ step });
      };
      void blames
        .run(async () => {
          stopIfGone(request);
          return await blame(deps, subject, { onProgress });
        })
        .then(
          (found) => send({ blame: found }),
          (error: unknown) => send({ problem: messageOf(error) }),
        )
        .finally(() => body.end());
      return { ...json({}), body };
    },
  };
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
