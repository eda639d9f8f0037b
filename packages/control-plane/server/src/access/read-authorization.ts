import {
  type AuthorizationConfiguration,
  type AuthorizationSettings,
  type AuthorizerConfiguration,
  authorizationSchema,
  defaultAuthorization,
  validateAuthorization,
} from '@trireme/apiserver';
import { CodedError } from '@trireme/base';
import { defaults } from '@trireme/settings';
import type { AccessOptions } from '../server-options.ts';
import { readConfiguration } from './read-configuration.ts';
import { readWebhookKubeconfig } from './webhook-kubeconfig.ts';

/** The authorizers of the flags and of the files that they name. */
export function readAuthorization(options: AccessOptions): AuthorizationSettings {
  const { authorizationConfig, authorizationMode, authorizationWebhookConfigFile: webhookFile } = options;
  const hasWebhookFlags = Object.keys(options).some((name) => name.startsWith('authorizationWebhook'));
  if (authorizationConfig !== undefined) {
    if (authorizationMode !== undefined || hasWebhookFlags) {
      throw refused(
        '--authorization-config can not be specified when --authorization-mode or --authorization-webhook-* flags are defined',
      );
    }
    return withServers(
      readConfiguration<AuthorizationConfiguration>(authorizationConfig, {
        kind: 'AuthorizationConfiguration',
        schema: authorizationSchema,
        validate: validateAuthorization,
      }),
    );
  }
  const modes = authorizationMode?.split(',');
  const repeated = modes?.find((mode, i) => modes.indexOf(mode) < i);
  if (repeated) throw refused(`authorization-mode "${repeated}" has mode specified more than once`);
  if (modes?.includes('Webhook') && !webhookFile)
    throw refused("authorization-mode Webhook's authorization config file not passed");
  if (webhookFile && !modes?.includes('Webhook'))
    throw refused('cannot specify --authorization-webhook-config-file without mode Webhook');
  return modes ? withServers({ authorizers: modes.map((type) => authorizerOf(type, options)) }) : defaultAuthorization;
}

function authorizerOf(type: string, options: AccessOptions): AuthorizerConfiguration {
  if (type !== 'Webhook') return { type, name: type.toLowerCase() };
  return {
    type,
    name: 'default',
    webhook: {
      timeout: '30s',
      authorizedTTL: options.authorizationWebhookCacheAuthorizedTtl ?? defaults.authorizationWebhookCacheAuthorizedTtl,
      unauthorizedTTL:
        options.authorizationWebhookCacheUnauthorizedTtl ?? defaults.authorizationWebhookCacheUnauthorizedTtl,
      subjectAccessReviewVersion: options.authorizationWebhookVersion ?? defaults.authorizationWebhookVersion,
      failurePolicy: 'NoOpinion',
      connectionInfo: { type: 'KubeConfigFile', kubeConfigFile: options.authorizationWebhookConfigFile ?? '' },
    },
  };
}

function withServers(configuration: AuthorizationConfiguration): AuthorizationSettings {
  const servers = (configuration.authorizers ?? []).flatMap(({ name = '', webhook }) => {
    if (!webhook) return [];
    const { kubeConfigFile } = webhook.connectionInfo ?? {};
    if (kubeConfigFile) return [[name, readWebhookKubeconfig(kubeConfigFile)] as const];
    throw refused(`the webhook "${name}" has the connection InClusterConfig, but this server does not run in a pod`);
  });
  return { ...configuration, webhookServers: Object.fromEntries(servers) };
}

function refused(problem: string): Error {
  return new CodedError('invalid-authorization-flags', `authorize requests: ${problem}`);
}
