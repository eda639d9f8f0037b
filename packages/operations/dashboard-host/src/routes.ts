import type { HttpHandler, HttpRequest, HttpResponse, HttpTransport, Time } from '@trireme/ports';
import { failure, failureOf, json } from './answers.ts';
import { proxyApi, streamApi } from './api-proxy.ts';
import { readCertificate } from './certificates.ts';
import { createSearches, createTrials, explainObject } from './diagnoses.ts';
import { rollBackRelease } from './helm-rollback.ts';
import type { PortForwards } from './port-forwards.ts';
import { withRenewedWatches } from './renewed-watches.ts';
import type { StaticFiles } from './static-files.ts';

interface Session {
  readonly cluster: string;
  /** The namespace to open first. */
  readonly namespace: string;
  readonly login: 'none' | 'token' | 'openid';
  /** The clusters that the user can switch to. `href` is relative to the page, and absent for this one. */
  readonly clusters?: readonly { readonly name: string; readonly server: string; readonly href: string | undefined }[];
  /** After a switch: the flags with which a command reaches this cluster. */
  readonly flags?: readonly string[] | undefined;
}

export interface RouteDeps {
  readonly files: StaticFiles;
  readonly time: Time;
  /** Absent in a pod, where anybody in the cluster could use a forwarded port. */
  readonly forwards?: PortForwards;
  /** Absent in a pod, which may not reach the members. */
  backups?(): Promise<object>;
  sessionOf(request: HttpRequest): Session;
  /** Reaches the API as the user of the request. Undefined if nobody has signed in. */
  transportOf(request: HttpRequest): HttpTransport | undefined;
  /** The result of `trireme status -o json`. Throws if the user may not read it. */
  status(transport: HttpTransport): Promise<object>;
}

/**
 * The routes of the dashboard, below its root.
 *
 * | route | answer |
 * |---|---|
 * | `GET /`, files | the app |
 * | `GET /session` | a `Session` and `isSignedIn` |
 * | `/k8s/PATH` | the API's answer, also for WebSockets |
 * | WebSocket `/stream?path=PATH&accept=TYPE` | the body of a GET, as text messages. A quiet watch has an empty line every five seconds |
 * | `GET /why/PATH` | the explanation of an object |
 * | `GET /problems?namespace=NAME&at=TIME` | the problems of all objects, as `trireme why` finds them |
 * | `POST /blame/PATH` | lines of JSON: `{step}` for each step, then `{blame}` or `{problem}` |
 * | `POST /what-if/drain` | the outcome of draining `{node}` |
 * | `POST /helm/rollback?QUERY` | runs `helm rollback` |
 * | `POST /what-if/resilience` | what the loss of each node would do |
 * | `GET /status` | the state of members and nodes |
 * | `GET /certificate/PATH` | subject, names and validity of the certificate in an object |
 * | `GET /backups` | the files of all members |
 * | `/forwards` | lists, starts and stops forwarded ports |
 */
export function createRoutes(deps: RouteDeps): HttpHandler {
  const { time } = deps;
  const trials = createTrials();
  const searches = createSearches();
  const route = async (request: HttpRequest): Promise<HttpResponse> => {
    const { method, path, headers } = request;
    const [pathname = ''] = path.split('?', 1);
    const file = method === 'GET' || method === 'HEAD' ? deps.files(pathname, headers) : undefined;
    if (file) return file;
    const transport = deps.transportOf(request);
    const action = `${method} ${pathname}`;
    if (action === 'GET /session') return json({ ...deps.sessionOf(request), isSignedIn: transport !== undefined });
    if (!transport) return failure(401, 'sign in first');
    const below = { ...request, path: path.slice(path.indexOf('/', 1)) };
    if (pathname.startsWith('/k8s/')) return await proxyApi(transport, time, below);
    if (action.startsWith('GET /why/')) return await explainObject({ transport, time }, below);
    if (action === 'GET /problems') return await searches.problems({ transport, time }, request);
    if (action.startsWith('POST /blame/')) return searches.blame({ transport, time }, below);
    if (action === 'POST /helm/rollback') return await rollBackRelease(transport, request);
    if (action === 'GET /stream')
      return streamApi(withRenewedWatches(transport, time), request, new URLSearchParams(path.slice(pathname.length)));
    if (action === 'POST /what-if/drain') return await trials.drain({ transport, time }, request);
    if (action === 'POST /what-if/resilience') return await trials.resilience({ transport, time });
    if (action === 'GET /status') return json(await deps.status(transport));
    if (action.startsWith('GET /certificate/')) return await readCertificate(transport, below.path);
    if (deps.backups && action === 'GET /backups') return json(await deps.backups());
    if (deps.forwards && /^\/forwards(\/\d+)?$/.test(path)) return await deps.forwards.answer(request);
    return failure(404, `${action}: the dashboard has no such route`);
  };
  return (request) => route(request).catch(failureOf);
}
