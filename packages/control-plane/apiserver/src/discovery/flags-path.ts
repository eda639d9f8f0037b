import { statusErrors } from '@trireme/api-machinery';
import type { HttpResponse } from '@trireme/ports';
import { enabledPlugins } from '../admission/admission-control.ts';
import type { ApiServerDeps } from '../api-server.ts';
import { defaultAuthorization } from '../authz/configured-authorizer.ts';
import { issuerOf, serviceRanges } from '../compose-core.ts';
import { flowControlOptions } from '../flow-control/flow-control.ts';
import { requestTimeoutMs } from '../flow-control/passage.ts';
import { parseMediaTypes } from '../request/negotiate.ts';
import { respondJson, respondText } from '../request/respond.ts';
import type { ServerPaths } from './server-paths.ts';

const header = `
kube-apiserver flags
Warning: This endpoint is not meant to be machine parseable, has no formatting compatibility guarantees and is for debugging purposes only.

`;

/** GET /flagz: the server's settings as text, or as an object for clients that accept `as=Flagz`. */
export function createFlagsPath(flags: Readonly<Record<string, string>>): Pick<ServerPaths, 'serve'> {
  const sorted = Object.entries(flags).sort(([a], [b]) => (a < b ? -1 : 1));
  return {
    async serve(path, _query, { headers }): Promise<HttpResponse | undefined> {
      if (path !== '/flagz') return undefined;
      for (const { type, parameters } of parseMediaTypes(headers.accept ?? '*/*')) {
        if (type === 'text/plain' || type === 'text/*' || type === '*/*')
          return respondText(200, header + sorted.map(([name, value]) => `${name}=${value}\n`).join(''));
        const version = parameters.get('v') ?? '';
        const isObject = parameters.get('as') === 'Flagz' && parameters.get('g') === 'config.k8s.io';
        if (type !== 'application/json' || !isObject || !['v1alpha1', 'v1beta1'].includes(version)) continue;
        return respondJson({
          kind: 'Flagz',
          apiVersion: `config.k8s.io/${version}`,
          metadata: { name: 'kube-apiserver' },
          flags: Object.fromEntries(sorted),
        });
      }
      throw statusErrors.notAcceptable(['text/plain', 'application/json;v=v1beta1;g=config.k8s.io;as=Flagz']);
    },
  };
}

/**
 * The settings that the server runs with, defaults included, under the names of kube-apiserver's flags. /flagz shows them, and
 * `trireme check security` judges those that can change. A flag with a secret value does not belong here.
 */
export function effectiveFlags(deps: ApiServerDeps): Readonly<Record<string, string>> {
  const { auth, options = {} } = deps;
  const { serviceCidr, nodePorts } = serviceRanges(deps);
  const { authorizers = [] } = options.authorization?.() ?? defaultAuthorization;
  const limits = flowControlOptions(options.flowControl);
  return {
    ...(options.advertise ? { 'advertise-address': options.advertise.ip } : {}),
    ...options.audit?.flags,
    'anonymous-auth': String(auth.configuration?.().anonymous?.enabled ?? auth.anonymous ?? true),
    'authorization-mode': `[${authorizers.map(({ type }) => type).join()}]`,
    ...(options.encryption
      ? { 'encryption-provider-config': options.encryption.configurationFile ?? '(built in)' }
      : {}),
    'enable-admission-plugins': `[${enabledPlugins(options.admissionControl).join()}]`,
    'enable-bootstrap-token-auth': String(auth.bootstrapTokens ?? false),
    'enable-priority-and-fairness': String(limits.priorityAndFairness),
    'max-mutating-requests-inflight': String(limits.maxMutatingRequestsInFlight),
    'max-requests-inflight': String(limits.maxRequestsInFlight),
    profiling: 'false',
    'request-timeout': `${requestTimeoutMs / 1000}s`,
    ...(auth.signer ? { 'service-account-issuer': `[${issuerOf(deps)}]` } : {}),
    'service-account-extend-token-expiration': 'false',
    'service-account-lookup': 'true',
    'service-cluster-ip-range': serviceCidr,
    'service-node-port-range': `${nodePorts.from}-${nodePorts.to}`,
  };
}
