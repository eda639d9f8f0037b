import { goQuote, StatusError, statusErrors } from '@trireme/api-machinery';
import { withTimeout } from '@trireme/async';
import { hasCode, parseDurationMs, stackOf } from '@trireme/base';
import {
  type HttpHandler,
  type HttpRequest,
  type HttpResponse,
  type LogLevel,
  type Peer,
  randomUuid,
  type World,
} from '@trireme/ports';
import type { TypeTable } from '@trireme/schema';
import { proxyToServer } from './aggregation/proxy-to-server.ts';
import type { RemoteGroupVersion } from './aggregation/remote-group-version.ts';
import { type AuditedRequest, type Auditor, AuditRefusal } from './audit/auditor.ts';
import { impersonate } from './auth/impersonation.ts';
import { authenticatedGroup, type UserInfo } from './auth/user-info.ts';
import { type Authorizer, attributesOf, demand, forbidden } from './authz/authorizer.ts';
import type { DiscoveryPaths } from './discovery/discovery-paths.ts';
import type { ServerPaths } from './discovery/server-paths.ts';
import { createCohorts } from './flow-control/cohorts.ts';
import type { FlowControl } from './flow-control/flow-control.ts';
import { Passage, requestTimeoutMs } from './flow-control/passage.ts';
import type { Endpoint } from './handlers/endpoint.ts';
import { asksForPast } from './history/read-past.ts';
import { measureAnswer } from './metrics/measure-answer.ts';
import type { ServerMetrics } from './metrics/server-metrics.ts';
import type { RequestContext } from './request/context.ts';
import { negotiateOutput, type Output } from './request/negotiate.ts';
import { connectingSubresources, parseRequestInfo, type RequestInfo } from './request/request-info.ts';
import { respondStatus, respondText } from './request/respond.ts';
import { whileAllowed } from './request/while-allowed.ts';
import { statusOfKvError } from './store/object-store.ts';

export interface PipelineDeps extends World {
  readonly authenticate: (request: HttpRequest, peer: Peer) => Promise<UserInfo>;
  readonly authorizer: Authorizer;
  readonly auditor: Auditor;
  readonly flowControl: FlowControl;
  /** Resolves once the caches are filled, which authentication and authorization read. */
  readonly whenReady: () => Promise<void>;
  /** Resolves once the caches, and with them the served resources, show everything that the store has committed. */
  readonly whenCurrent: () => Promise<unknown>;
  readonly discovery: DiscoveryPaths;
  readonly paths: ServerPaths;
  readonly endpointOf: (info: RequestInfo) => Endpoint | undefined;
  readonly readPast: (endpoint: Endpoint, context: RequestContext) => Promise<HttpResponse>;
  /** The group version of another server to which a path belongs. */
  readonly remoteAt: (path: string) => RemoteGroupVersion | undefined;
  readonly types: TypeTable;
  readonly metrics: ServerMetrics;
}

/** For refusals, which repeat text of the request: no browser may interpret them as a page. */
const noSniffing = { 'x-content-type-options': 'nosniff' };

/** Handles every request: authenticates, authorizes, routes and answers it. Turns every failure into a Status. */
export function createPipeline(deps: PipelineDeps): HttpHandler {
  const joinCohort = createCohorts(deps.time);
  return async (request, peer) => {
    const url = splitPath(request.path);
    const info = parseRequestInfo(request.method, url.path, url.query);
    const facts = factsOf(deps, request, info, url.query);
    const measured = deps.metrics.requests.start(facts);
    const startedMs = deps.time.monotonic();
    const log = createRequestLog(deps, request, info);
    let output: Output | undefined;
    let isAllowed = false;
    const warnings: string[] = [];
    const auditAnnotations = new Map<string, string>();
    const { auditId } = log;
    const receivedMs = deps.time.now();
    const audit = deps.auditor.receive({ request, peer, info, auditId, receivedMs, annotations: auditAnnotations });
    const passage = new Passage(deps, { request, info, query: url.query });
    const isConnecting = connectingSubresources.has(info.subresource);
    const work = async (timeoutMs: number): Promise<HttpResponse> => {
      await joinCohort(info, facts.bodyBytes, peer.certificate !== undefined);
      const user = await identify(deps, info, request, peer, audit);
      const queuedMs = deps.time.monotonic();
      // Connections to containers may last for days, and cost this server little.
      const refusal = isConnecting ? undefined : await passage.enter(user, timeoutMs);
      deps.metrics.queued(queuedMs);
      if (refusal) {
        deps.metrics.requests.terminated(facts, refusal.status);
        return refusal;
      }
      if (!checksPermissions(deps, info, user)) await authorize(deps, info, user, auditAnnotations);
      isAllowed = true;
      const remote = deps.remoteAt(info.path);
      if (remote) {
        // The other server limits the beginning of its watches itself.
        if (info.verb === 'watch') passage.leaveSeat();
        return await proxyToServer(deps.time, { request, peer, info, user }, remote);
      }
      // Another member may already serve a new custom resource, so update the caches before answering 404.
      if (info.isResource && !deps.endpointOf(info)) await deps.whenCurrent();
      output = negotiate(request, url.query, info, deps.endpointOf(info));
      const answer = await route(deps, {
        request: audit.reads(request),
        peer,
        query: url.query,
        info,
        user,
        output,
        audit,
        warnings,
        auditAnnotations,
        onInitialized: passage.leaveSeat,
        nowMs: deps.time.now(),
      });
      // As upstream, watches and requests to pods and Services are authorized once. The proxy of a node serves logs.
      if (info.verb === 'watch' || (info.subresource === 'proxy' && info.resource !== 'nodes')) return answer;
      return whileAllowed(deps.time, answer, () => checkAgain(deps, info, request, peer));
    };
    let response: HttpResponse;
    try {
      const timeoutMs = isConnecting ? requestTimeoutMs : timeoutOf(info, url.query);
      response = isConnecting
        ? await work(timeoutMs)
        : await withTimeout(deps.time, timeoutMs, work(timeoutMs), () => {
            deps.metrics.requests.terminated(facts, 504);
            log.write('warn', 'request timed out');
            throw statusErrors.timeout('request did not complete within the allotted timeout');
          });
    } catch (error) {
      response = failure(deps, error, log, output, warnings, audit);
    }
    const ms = deps.time.monotonic() - startedMs;
    log.write('debug', 'request answered', { status: response.status, ms });
    const end = (status: number, sizeBytes: number): void => {
      measured.end(status, sizeBytes);
      audit.end();
      passage.end();
    };
    const answer = measureAnswer(audit.answers(passage.answers(response)), { end }, request.signal);
    const own = { 'audit-id': auditId, ...(!isAllowed && response.status === 403 && noSniffing) };
    return audit.holds({ ...answer, headers: { ...own, ...answer.headers } });
  };
}

/**
 * Writes log lines about one request. Each names its audit ID, which the client may choose and gets with the answer.
 */
interface RequestLog {
  readonly auditId: string;
  write(level: LogLevel, message: string, fields?: Readonly<Record<string, unknown>>): void;
}

/** A client may send an audit ID of any length. As upstream, the log has its beginning. */
const loggedIdLength = 64;

function createRequestLog({ logger, random }: PipelineDeps, request: HttpRequest, info: RequestInfo): RequestLog {
  const auditId = request.headers['audit-id'] || randomUuid(random);
  const { verb, path } = info;
  return {
    auditId,
    write: (level, message, fields) =>
      logger.log(level, message, { auditId: auditId.slice(0, loggedIdLength), verb, path, ...fields }),
  };
}

function factsOf({ endpointOf }: PipelineDeps, request: HttpRequest, info: RequestInfo, query: URLSearchParams) {
  const { method, headers, body } = request;
  const bodyBytes = body instanceof Uint8Array ? body.length : Number(headers['content-length'] ?? 0);
  const isApply = headers['content-type']?.startsWith('application/apply-patch') === true;
  const isServed = info.isResource && endpointOf(info) !== undefined;
  return { method, info, isServed, isApply, bodyBytes, dryRun: query.getAll('dryRun') };
}

function splitPath(text: string): { readonly path: string; readonly query: URLSearchParams } {
  const at = text.indexOf('?');
  if (at < 0) return { path: text, query: new URLSearchParams() };
  return { path: text.slice(0, at), query: new URLSearchParams(text.slice(at + 1)) };
}

const healthPath = /^\/(healthz|livez|readyz)(\/|$)/;

async function identify(
  deps: PipelineDeps,
  info: RequestInfo,
  request: HttpRequest,
  peer: Peer,
  audit: AuditedRequest,
): Promise<UserInfo> {
  // Health checks must work before the caches are filled. Upstream's default roles allow them to everyone.
  if (!healthPath.test(info.path)) await deps.whenReady();
  const startedMs = deps.time.monotonic();
  let user: UserInfo | undefined;
  let recording: Promise<void> | undefined;
  try {
    user = await deps.authenticate(request, peer);
  } finally {
    deps.metrics.authenticated(startedMs, user, peer);
    recording = audit.authenticated(user);
  }
  if (recording) await recording;
  const acting = await impersonate(request, attributesOf(info, user), deps.authorizer);
  if (acting !== user) audit.impersonates(acting);
  return acting;
}

/** Throws if the request would be refused now. */
async function checkAgain(deps: PipelineDeps, info: RequestInfo, request: HttpRequest, peer: Peer): Promise<void> {
  const caller = await deps.authenticate(request, peer);
  const user = await impersonate(request, attributesOf(info, caller), deps.authorizer);
  await demand(deps.authorizer, attributesOf(info, user));
}

function checksPermissions(deps: PipelineDeps, info: RequestInfo, user: UserInfo): boolean {
  if (info.group !== 'trireme.dev' || deps.remoteAt(info.path)) return false;
  return user.groups.includes(authenticatedGroup) && deps.endpointOf(info)?.checksPermissions === true;
}

async function authorize(
  deps: PipelineDeps,
  info: RequestInfo,
  user: UserInfo,
  annotations: Map<string, string>,
): Promise<void> {
  const startedMs = deps.time.monotonic();
  const attributes = attributesOf(info, user);
  const verdict = await deps.authorizer.authorize(attributes);
  deps.metrics.authorized(startedMs, verdict.allowed);
  annotations.set('authorization.k8s.io/decision', verdict.allowed ? 'allow' : 'forbid');
  annotations.set('authorization.k8s.io/reason', verdict.reason);
  if (!verdict.allowed) throw forbidden(attributes, verdict);
}

function negotiate(
  request: HttpRequest,
  query: URLSearchParams,
  info: RequestInfo,
  endpoint: Endpoint | undefined,
): Output {
  try {
    return negotiateOutput(request.headers.accept, query, request.headers['user-agent'], endpoint);
  } catch (error) {
    // Answers that are not API objects (logs, health, OpenAPI) have a type of their own, whatever the client accepts.
    if (info.isResource && !connectingSubresources.has(info.subresource)) throw error;
    return { form: 'json', as: 'object', pretty: false };
  }
}

async function route(deps: PipelineDeps, context: RequestContext): Promise<HttpResponse> {
  const { info } = context;
  if (info.isResource) {
    const endpoint = deps.endpointOf(info);
    if (!endpoint) throw statusErrors.unknownResource();
    if (endpoint.namespaced && info.namespace === '' && !servedAcrossNamespaces.has(info.verb)) {
      throw statusErrors.unknownResource();
    }
    if (!endpoint.namespaced && info.namespace !== '' && info.resource !== 'namespaces')
      throw statusErrors.unknownResource();
    return await (asksForPast(context) ? deps.readPast(endpoint, context) : endpoint.handle(context));
  }
  const found = deps.discovery.serve(context) ?? (await deps.paths.serve(info.path, context.query, context.request));
  return found ?? respondText(404, '404 page not found\n');
}

const servedAcrossNamespaces = new Set(['list', 'watch']);

/** The client's own time limit, but at most that of the server. Throws 400 for text that is not a duration. */
function timeoutOf({ verb }: RequestInfo, query: URLSearchParams): number {
  // A watch ends after its timeoutSeconds. Here only its start is limited.
  const text = verb === 'watch' ? null : query.get('timeout');
  if (!text) return requestTimeoutMs;
  const ms = parseDurationMs(text);
  if (ms === undefined) {
    const reason = `time: invalid duration ${goQuote(text)}`;
    throw statusErrors.badRequest(`invalid timeout specified in the request URL - ${reason}`);
  }
  return ms > 0 ? Math.min(ms, requestTimeoutMs) : requestTimeoutMs;
}

function failure(
  deps: PipelineDeps,
  error: unknown,
  log: RequestLog,
  output: Output | undefined,
  warnings: readonly string[],
  audit: AuditedRequest,
): HttpResponse {
  if (error instanceof AuditRefusal) return respondText(500, `${error.message}\n`);
  const known = error instanceof StatusError ? error : statusOfKvError(error);
  const shown = { types: deps.types, warnings, ...(output && { output: { ...output, as: 'object' as const } }) };
  if (known instanceof StatusError) return respondStatus(shown, known.status);
  if (!hasCode(error, 'connection-gone')) {
    log.write('error', 'request failed', { error: stackOf(error) });
    audit.fails(error);
  }
  // The details are for the log only. The client learns that the failure was not its own.
  return respondStatus(
    shown,
    statusErrors.internalError('an error on the server prevented the request from succeeding').status,
  );
}
