import { TaskGroup } from '@trireme/async';
import { messageOf } from '@trireme/base';
import type { ApiObject } from '@trireme/schema';
import { createAdmission } from './admission/admission.ts';
import { builtinAdmission } from './admission/builtin-admission.ts';
import type { ServiceRanges } from './admission/plugins/service-addresses/service-addresses.ts';
import { servingWarnings } from './admission/plugins/serving-warnings.ts';
import { createEvaluator } from './admission/policies/evaluator.ts';
import { createPolicyMetrics } from './admission/policies/policy-metrics.ts';
import { createWebhookMetrics } from './admission/webhooks/webhook-metrics.ts';
import type { ApiServerDeps } from './api-server.ts';
import { createForeignTokens } from './auth/foreign-tokens.ts';
import { createServiceAccountTokens } from './auth/service-account-tokens.ts';
import { createSecretUseTracker } from './auth/track-secret-use.ts';
import { createConfiguredAuthorizer, defaultAuthorization } from './authz/configured-authorizer.ts';
import { createNodeAuthorizer } from './authz/node-authorizer.ts';
import { createRbac } from './authz/rbac.ts';
import { createAuthorizationMetrics } from './authz/webhook/authorization-metrics.ts';
import { createApiCatalogue } from './catalogue/api-catalogue.ts';
import { configuredKinds } from './catalogue/runtime-config.ts';
import { encryptStore } from './encryption/encrypt-store.ts';
import { createBroadcastQueue } from './handlers/broadcast-queue.ts';
import { createPause } from './handlers/pause.ts';
import { withStoredSecretsHidden } from './handlers/secret-writes.ts';
import { openHistory } from './history/open-history.ts';
import { measureSteps } from './metrics/admission-metrics.ts';
import { measureStore } from './metrics/measure-store.ts';
import { createServerMetrics } from './metrics/server-metrics.ts';
import { createObjectChecks } from './registry/check-object.ts';
import { createFieldTracker } from './registry/field-tracker.ts';
import { createRegistry } from './registry/registry.ts';
import { storageRef } from './registry/stored-form.ts';
import type { ServerCore } from './server-core.ts';
import { ObjectFeed } from './store/object-feed.ts';
import { createObjectStore } from './store/object-store.ts';
import { createRemoteServers } from './webhook/remote-servers.ts';
import { createWebhookClient } from './webhook/webhook-client.ts';

const defaultIssuer = 'https://kubernetes.default.svc.cluster.local';

export function serviceRanges({ options = {} }: ApiServerDeps): ServiceRanges {
  return {
    serviceCidr: options.serviceCidr ?? '10.96.0.0/12',
    nodePorts: options.nodePorts ?? { from: 30000, to: 32767 },
  };
}

export function issuerOf({ auth }: ApiServerDeps): string {
  return auth.issuer ?? defaultIssuer;
}

/** Creates the parts that are independent of HTTP: caches, store, authorization, admission and registry. */
export function composeCore(deps: ApiServerDeps): ServerCore {
  const { time, random, logger, options = {} } = deps;
  const tasks = new TaskGroup((name, error) => logger.log('error', `${name} failed`, { error: messageOf(error) }));
  const metrics = createServerMetrics(time, options.metrics);
  const measured = measureStore(metrics.all, time.monotonic, deps.kv);
  const encryption =
    options.encryption && encryptStore(measured, options.encryption, { time, random, logger, metrics: metrics.all });
  const kv = encryption?.kv ?? measured;
  const feed = new ObjectFeed({ kv, time, logger }, options.historySize);
  const catalogue = createApiCatalogue({
    kinds: configuredKinds(deps.kinds, options.runtimeConfig),
    types: deps.types,
    onRemoved(kinds) {
      for (const kind of kinds) feed.cache(storageRef(kind)).endWatches();
    },
  });
  const { types } = catalogue;
  const { advertise } = options;
  const history =
    options.history && openHistory({ kv: deps.kv, time, logger, encryption, advertise, feed }, options.history);
  const store = createObjectStore(kv, feed, time, encryption?.isOutdated, history);
  const remoteServers = createRemoteServers({ ...options, store, random });
  const webhooks = createWebhookClient({ servers: remoteServers, time });
  const rbac = createRbac(feed);
  const node = createNodeAuthorizer(feed);
  const authorizer = createConfiguredAuthorizer(
    { node, rbac, client: webhooks, time, logger, metrics: createAuthorizationMetrics(metrics.all) },
    options.authorization ?? (() => defaultAuthorization),
  );
  const hookMetrics = createWebhookMetrics(metrics.all, time.monotonic);
  const evaluate = createEvaluator({ authorizer, pause: createPause(time), elsewhere: options.evaluateElsewhere });
  const hooks = { evaluate, client: webhooks, metrics: hookMetrics, catalogue, types, store, time, random, logger };
  const builtin = builtinAdmission(
    {
      store,
      time,
      random,
      rbac,
      authorizer,
      catalogue,
      serviceRanges: serviceRanges(deps),
      webhooks: hooks,
      policyMetrics: createPolicyMetrics(metrics.all, time.monotonic),
      certificates: options.certificates,
    },
    options.admissionControl,
  );
  const warnings = (options.warningSources ?? []).map((source) => servingWarnings(store, source));
  const plugins = metrics.measurePlugins([...builtin, ...warnings, ...(options.admission ?? [])]);
  const registry = createRegistry({
    store,
    time,
    random,
    admission: measureSteps(metrics.all, time.monotonic, withStoredSecretsHidden(createAdmission(plugins))),
    fields: createFieldTracker(types),
    checkObject: createObjectChecks(store, options.checkElsewhere),
  });
  const onSecretUse = createSecretUseTracker({ registry, catalogue, time, logger, tasks });
  return {
    kv,
    encryption,
    history,
    time,
    random,
    logger,
    tasks,
    metrics,
    catalogue,
    types,
    feed,
    broadcast: createBroadcastQueue(time),
    store,
    registry,
    authorizer,
    rbac,
    ...composeTokens(deps, store, webhooks, remoteServers, onSecretUse),
    dialNode: options.dialNode,
    startTls: options.startTls,
    remoteServers,
    webhooks,
  };
}

function composeTokens(
  deps: ApiServerDeps,
  store: ServerCore['store'],
  client: ServerCore['webhooks'],
  servers: ServerCore['remoteServers'],
  onSecretUse: (secret: ApiObject) => void,
): Pick<ServerCore, 'tokens' | 'foreignTokens' | 'tokenReviewers'> {
  const { time, random } = deps;
  const { signer, audiences = [issuerOf(deps)] } = deps.auth;
  const tokens =
    signer &&
    createServiceAccountTokens({ signer, store, time, random, onSecretUse }, { issuer: issuerOf(deps), audiences });
  const foreignTokens = createForeignTokens({ client, servers, store, time }, deps.auth, audiences);
  const own =
    tokens &&
    ((token: string, wanted: readonly string[]) => tokens.verify(token, wanted.length > 0 ? wanted : undefined));
  return {
    tokens,
    foreignTokens,
    tokenReviewers: [...(own ? [own] : []), ...foreignTokens.map(({ review }) => review)],
  };
}
