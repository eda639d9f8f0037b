import { kubernetesMinor, kubernetesVersion } from '@trireme/base/kubernetes-release';
import { createMetrics, type Reading } from '@trireme/base/metrics';
import type { HttpResponse } from '@trireme/ports';
import type { ApiServerOptions } from '../api-server.ts';
import type { TokenSigner } from '../auth/token-signer.ts';
import { respondJson } from '../request/respond.ts';
import type { ServerCore } from '../server-core.ts';
import { quorumCheck } from './quorum-check.ts';
import type { HealthCheck, ServerPathsOptions } from './server-paths.ts';

/** The content of /version: Kubernetes' version, which clients compare, and our own build. */
export function versionInfo({ build = {} }: ApiServerOptions): Readonly<Record<string, string>> {
  return {
    major: '1',
    minor: String(kubernetesMinor),
    emulationMajor: '1',
    emulationMinor: String(kubernetesMinor),
    minCompatibilityMajor: '1',
    minCompatibilityMinor: String(kubernetesMinor - 1),
    gitVersion: kubernetesVersion,
    gitCommit: build.gitCommit ?? '',
    gitTreeState: build.gitTreeState ?? 'clean',
    buildDate: build.buildDate ?? '1970-01-01T00:00:00Z',
    goVersion: 'none (trireme, in TypeScript)',
    compiler: 'trireme',
    platform: 'linux/amd64',
  };
}

export function healthChecks(
  { feed, kv, time, encryption }: Pick<ServerCore, 'feed' | 'kv' | 'time' | 'encryption'>,
  bootstrapped: () => boolean,
): ServerPathsOptions['health'] {
  const ping = { name: 'ping', check: () => undefined };
  const storage = {
    name: 'etcd',
    async check() {
      try {
        const { leaderId } = await kv.status();
        return leaderId === 0n ? 'the store has no leader' : undefined;
      } catch (error) {
        return String(error);
      }
    },
  };
  const quorum = { name: 'etcd', check: quorumCheck(kv, time) };
  const caches = { name: 'informer-sync', check: () => (feed.ready ? undefined : 'the caches are not filled yet') };
  const started = {
    name: 'poststarthook/bootstrap',
    check: () => (bootstrapped() ? undefined : 'the default objects of the cluster do not exist yet'),
  };
  // Not in /livez: a restart of the server does not help a plugin.
  const plugins = encryption?.configuration ? [{ name: 'kms-providers', check: encryption.healthProblem }] : [];
  return {
    healthz: [ping, storage, ...plugins],
    livez: [ping, storage],
    readyz: [ping, quorum, ...plugins, caches, started],
  };
}

/** The paths with which others can verify service account tokens (OpenID Connect discovery). */
export function issuerPaths(issuer: string, signer: TokenSigner | undefined): readonly [string, () => HttpResponse][] {
  if (!signer) return [];
  const keys = '/openid/v1/jwks';
  const configuration = {
    issuer,
    jwks_uri: `${issuer}${keys}`,
    response_types_supported: ['id_token'],
    subject_types_supported: ['public'],
    id_token_signing_alg_values_supported: ['RS256'],
  };
  return [
    ['/.well-known/openid-configuration', () => respondJson(configuration)],
    [keys, () => respondJson({ keys: signer.publicKeys() }, 'application/jwk-set+json')],
  ];
}

/** The answer of /metrics/slis: the health checks as numbers, from which monitors compute the availability. */
export async function healthMetricsText(health: Readonly<Record<string, readonly HealthCheck[]>>): Promise<string> {
  const readings: Reading[] = [];
  for (const [type, checks] of Object.entries(health)) {
    for (const { name, check } of checks) {
      readings.push([(await check()) === undefined ? 1 : 0, { name, type }]);
    }
  }
  const metrics = createMetrics();
  const help = '[STABLE] This metric records the result of a single healthcheck.';
  metrics.reading('kubernetes_healthcheck', help, 'gauge', () => readings);
  return metrics.text();
}
