import { createHash } from 'node:crypto';
import { parseDurationMs } from '@trireme/base';
import type { Metrics } from '@trireme/base/metrics';
import type { MemberAccess } from '@trireme/member';
import type { World } from '@trireme/ports';
import type { AccessOptions } from '../server-options.ts';
import { followSettings } from './follow-settings.ts';
import { readAuthentication } from './read-authentication.ts';
import { readAuthorization } from './read-authorization.ts';
import { readRequestHeader } from './read-request-header.ts';
import { readWebhookKubeconfig } from './webhook-kubeconfig.ts';

/** Who may use the API, by the flags of the server. Throws an error for each wrong flag or file. */
export function memberAccess(world: World, memberName: string, metrics: Metrics, options: AccessOptions): MemberAccess {
  const id = `sha256:${createHash('sha256').update(memberName).digest('hex')}`;
  const depsFor = (subject: 'authentication' | 'authorization') => {
    const reloads = metrics.counter(
      `apiserver_${subject}_config_controller_automatic_reloads_total`,
      `Attempts to use a changed ${subject} configuration.`,
      ['status', 'apiserver_id_hash'],
    );
    return { ...world, reloaded: (status: 'success' | 'failure') => reloads.of(status, id).add(1) };
  };
  const {
    authenticationTokenWebhookConfigFile: file,
    authenticationTokenWebhookVersion: version,
    authenticationTokenWebhookCacheTtl: cacheTtl,
  } = options;
  return {
    authentication: followSettings(depsFor('authentication'), options.authenticationConfig, () =>
      readAuthentication(options),
    ),
    authorization: followSettings(depsFor('authorization'), options.authorizationConfig, () =>
      readAuthorization(options),
    ),
    bootstrapTokens: options.enableBootstrapTokenAuth === 'true',
    requestHeader: readRequestHeader(options),
    ...(file && {
      tokenWebhook: {
        server: readWebhookKubeconfig(file),
        version,
        cacheTtlMs:
          cacheTtl === undefined ? undefined : parseDurationMs(/^[\d.]+$/.test(cacheTtl) ? `${cacheTtl}s` : cacheTtl),
      },
    }),
  };
}
