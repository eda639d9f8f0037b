import { withTimeout } from '@trireme/async';
import { kubernetesVersion } from '@trireme/base/kubernetes-release';
import { type HttpHandler, type HttpResponse, sleep } from '@trireme/ports';
import { formerReservations } from './admission/plugins/service-addresses/former-reservations.ts';
import { keepPolicyStatus } from './admission/policies/keep-policy-status.ts';
import { aggregateServers } from './aggregation/aggregate-servers.ts';
import { publishFrontProxy } from './aggregation/publish-front-proxy.ts';
import { registerGroups } from './aggregation/register-groups.ts';
import { remotePath } from './aggregation/remote-group-version.ts';
import type { ApiServer, ApiServerAuth, ApiServerDeps } from './api-server.ts';
import { createAuditor, silentAuditor } from './audit/auditor.ts';
import { createRequestRecorder } from './audit/record-request.ts';
import { createUnionAuthenticator } from './auth/authenticator.ts';
import { certificateAuthenticator } from './auth/certificate-authenticator.ts';
import { allowsAnonymous } from './auth/jwt/review-jwts.ts';
import { createRequestHeaderAuthenticator } from './auth/request-header-authenticator.ts';
import { createStaticTokenAuthenticator } from './auth/static-tokens.ts';
import { createTokenAuthenticator } from './auth/token-reviewer.ts';
import { bootstrap } from './bootstrap/bootstrap.ts';
import { keepFlowControl } from './bootstrap/keep-flow-control.ts';
import { keepMemberEndpoints, removeMember } from './bootstrap/member-endpoints.ts';
import { migrateClusterIps } from './bootstrap/migrate-cluster-ips.ts';
import { derive } from './catalogue/derive.ts';
import { signPodRequests } from './certificates/sign-pod-requests.ts';
import { signRequests } from './certificates/sign-requests.ts';
import { composeCore, issuerOf, serviceRanges } from './compose-core.ts';
import { keepDefinitions } from './custom-resources/keep-definitions.ts';
import { serveDefinitions } from './custom-resources/serve-definitions.ts';
import { storedKindsOf } from './custom-resources/stored-kinds.ts';
import { createDiscoveryPaths } from './discovery/discovery-paths.ts';
import { createFlagsPath, effectiveFlags } from './discovery/flags-path.ts';
import { createOpenApiPaths } from './discovery/open-api-paths.ts';
import { healthChecks, healthMetricsText, issuerPaths, versionInfo } from './discovery/own-paths.ts';
import { type GroupVersion, groupVersionsOf } from './discovery/resource-lists.ts';
import { createServerPaths, type ServerPaths } from './discovery/server-paths.ts';
import { controlEncryption } from './encryption/control-encryption.ts';
import { keepEncrypted } from './encryption/keep-encrypted.ts';
import { createFlowControlDumps } from './flow-control/dump-flow-control.ts';
import { FairFlowControl } from './flow-control/fair-flow-control.ts';
import { flowControlOptions } from './flow-control/flow-control.ts';
import { limitInFlight } from './flow-control/limit-in-flight.ts';
import { allEndpoints, createEndpointTable } from './handlers/endpoint-table.ts';
import { createListenersEndpoint } from './handlers/subresources/node-proxy.ts';
import { createWhyEndpoints } from './handlers/subresources/why.ts';
import { createHistoryEndpoints } from './history/history-endpoints.ts';
import { createPastReader } from './history/read-past.ts';
import { observeServer } from './metrics/observe-server.ts';
import { createMetricsPath, metricsType } from './metrics/server-metrics.ts';
import { createNodeRecordsEndpoints } from './node-records/node-records-endpoints.ts';
import { createPipeline } from './pipeline.ts';
import { respondJson, respondText } from './request/respond.ts';
import { serveResourceMetrics } from './resource-metrics/serve-resource-metrics.ts';
import type { ServerCore } from './server-core.ts';
import { keepCompacting } from './store/compactor.ts';

const finalizedPollMs = 1000;

interface ServerState {
  readonly startedMs: number;
  bootstrapped: boolean;
}

/** Without a quorum, calls of the store would delay the end of the server. */
const stopLimitMs = 1000;

/** Creates an API server. It begins to fill its caches at once. */
export function createApiServer(deps: ApiServerDeps): ApiServer {
  const { time, random, logger, auth, options = {} } = deps;
  const core = composeCore(deps);
  const state: ServerState = { startedMs: time.monotonic(), bootstrapped: false };
  const { catalogue, types, kv, feed, tasks } = core;
  const metrics = core.metrics.all;
  const endpoints = createEndpointTable(catalogue, () => allEndpoints(core));
  const groupVersions = derive(catalogue, () => groupVersionsOf(endpoints.all(), catalogue.remotes));
  const prepared = feed.whenReady();
  const limits = flowControlOptions(options.flowControl);
  const fair = limits.priorityAndFairness ? new FairFlowControl({ feed, catalogue, time, metrics }, limits) : undefined;
  if (fair) tasks.start('flow control', (signal) => fair.run(signal));
  const auditor = options.audit ? createAuditor({ time, types, metrics }, options.audit) : silentAuditor;
  const whyOf = options.explain && createWhyEndpoints(core, options.explain, (request, peer) => handler(request, peer));
  const listenersOf = createListenersEndpoint(core);
  const historyOf = createHistoryEndpoints(core);
  const nodeRecordsOf = createNodeRecordsEndpoints(core);
  const handler: HttpHandler = createPipeline({
    authenticate: authenticatorOf(auth, core),
    authorizer: core.authorizer,
    auditor,
    flowControl: fair ?? limitInFlight(limits),
    whenReady: () => prepared,
    whenCurrent: () => core.feed.whenCurrent(),
    discovery: createDiscoveryPaths(catalogue, groupVersions),
    paths: ownPaths(deps, core, state, groupVersions, fair),
    endpointOf: (info) =>
      nodeRecordsOf(info) ?? endpoints.find(info) ?? historyOf(info) ?? listenersOf(info) ?? whyOf?.(info),
    readPast: createPastReader(core),
    remoteAt: (path) => catalogue.remotes.find((remote) => `${path}/`.startsWith(`${remotePath(remote)}/`)),
    types,
    time,
    random,
    logger,
    metrics: core.metrics,
  });
  const onChange = keepDefinitions(core).add;
  serveDefinitions({ feed, catalogue, logger, entryOf: (definition) => storedKindsOf(core, definition), onChange });
  serveResourceMetrics(core);
  keepPolicyStatus(core);
  aggregateServers(core, options.frontProxy);
  // Before the first Secret is written, the members agree on a key.
  const encrypted = core.encryption && keepEncrypted(core, core.encryption, () => isFinalized(deps));
  tasks.start('start-up', () => Promise.all([prepared, encrypted]).then(() => start(deps, core, state, groupVersions)));
  return {
    handler,
    recordRequest: createRequestRecorder(deps, auditor),
    catalogue,
    encryption: core.encryption && controlEncryption(core, core.encryption),
    ready: () => core.feed.ready && state.bootstrapped && !tasks.signal.aborted,
    async stop() {
      const { advertise } = options;
      const end = (signal: AbortSignal) =>
        Promise.allSettled([tasks.stop(), core.history?.stop(), advertise && removeMember(kv, advertise, signal)]);
      await withTimeout(time, stopLimitMs, end, () => undefined);
      feed.stop();
    },
  };
}

/** The server's own work: creates the default objects, publishes its endpoint, and compacts the store. */
async function start(
  deps: ApiServerDeps,
  core: ServerCore,
  state: ServerState,
  groupVersions: () => readonly GroupVersion[],
): Promise<void> {
  const { registry, catalogue, time, logger, kv, feed, tasks } = core;
  const work = { registry, catalogue, time, logger, kv, feed, store: core.store, signal: tasks.signal };
  const { advertise, frontProxy, certificates } = deps.options ?? {};
  const defaults = { serviceCidr: serviceRanges(deps).serviceCidr, securePort: advertise?.port ?? 6443 };
  const useNewForms = async (): Promise<void> => {
    await migrateClusterIps({ kv, feed, random: core.random, time, logger, signal: tasks.signal });
    await bootstrap(work, { ...defaults, keepsFormerRules: false });
  };
  const useNewFormsLater = async (signal: AbortSignal): Promise<void> => {
    while (!signal.aborted && !(await isFinalized(deps))) await sleep(time, finalizedPollMs, signal);
    await useNewForms();
  };
  const waits = formerReservations(core.feed).length > 0 && !(await isFinalized(deps));
  await (waits ? bootstrap(work, { ...defaults, keepsFormerRules: true }) : useNewForms());
  state.bootstrapped = true;
  registerGroups(core, groupVersions);
  if (certificates) signRequests(core, certificates);
  if (certificates?.pods) signPodRequests(core, certificates.pods);
  if (waits) tasks.start('converting the forms of the first release', useNewFormsLater);
  tasks.start('compaction', () => keepCompacting(work));
  tasks.start('keeping the defaults of flow control', () => keepFlowControl(work));
  if (advertise) tasks.start('keeping the endpoints of this member', () => keepMemberEndpoints(work, advertise));
  if (frontProxy) await publishFrontProxy(work, frontProxy);
}

/** A store that cannot be read now is asked again later. */
async function isFinalized({ options }: ApiServerDeps): Promise<boolean> {
  return (await options?.isFinalized?.().catch(() => false)) ?? true;
}

const rootPaths = [
  '/api',
  '/apis',
  '/flagz',
  '/healthz',
  '/livez',
  '/metrics',
  '/metrics/slis',
  '/openapi/v2',
  '/openapi/v3',
  '/readyz',
  '/version',
];

function ownPaths(
  deps: ApiServerDeps,
  core: ServerCore,
  state: ServerState,
  groupVersions: () => readonly GroupVersion[],
  fair: FairFlowControl | undefined,
): ServerPaths {
  const { catalogue, kv, feed, time } = core;
  const version = versionInfo(deps.options ?? {});
  observeServer(core.metrics.all, { catalogue, feed, time, version, startedMs: state.startedMs });
  const health = healthChecks(core, () => state.bootstrapped);
  const others: readonly [string, () => HttpResponse | Promise<HttpResponse>][] = [
    ['/', () => respondJson({ paths: rootPaths })],
    ['/metrics', createMetricsPath(core.metrics.all, kv)],
    ['/metrics/slis', async () => respondText(200, await healthMetricsText(health), metricsType)],
    ...issuerPaths(issuerOf(deps), deps.auth.signer),
  ];
  return createServerPaths({
    health,
    version,
    others: new Map(others),
    dynamic: [
      createFlagsPath(effectiveFlags(deps)),
      createOpenApiPaths({
        logger: core.logger,
        time,
        catalogue,
        version: kubernetesVersion,
        groupVersions,
        describe: deps.options?.describe,
      }),
      ...(fair ? [createFlowControlDumps(fair, time)] : []),
    ],
  });
}

function authenticatorOf(
  { configuration, ...auth }: ApiServerAuth,
  { tokens, foreignTokens, logger }: ServerCore,
): ReturnType<typeof createUnionAuthenticator>['authenticate'] {
  const authenticators = [
    ...(auth.requestHeader ? [createRequestHeaderAuthenticator(auth.requestHeader)] : []),
    certificateAuthenticator,
    ...(tokens ? [tokens.authenticator] : []),
    ...(auth.staticTokens ? [createStaticTokenAuthenticator(auth.staticTokens)] : []),
    ...foreignTokens.map(({ name, review }) => createTokenAuthenticator(name, review, logger)),
    ...(auth.authenticators ?? []),
  ];
  const union = createUnionAuthenticator(authenticators, ({ path }) => {
    const restricted = configuration?.().anonymous;
    return restricted ? allowsAnonymous(restricted, path.split('?')[0] ?? '') : (auth.anonymous ?? true);
  });
  return (request, peer) => union.authenticate(request, peer);
}
