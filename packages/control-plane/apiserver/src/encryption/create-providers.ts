import { fromBase64, parseDurationMs } from '@trireme/base';
import type { KeyService, World } from '@trireme/ports';
import type { EncryptionConfiguration, KmsConfiguration, ProviderConfiguration } from './encryption-configuration.ts';
import { createEnvelopeProvider, type EnvelopeDeps } from './envelope-provider.ts';
import { createKeyedProvider, type KeyedProviderName, type NamedKey } from './keyed-provider.ts';
import { identityProvider, type Provider } from './provider.ts';
import type { ProviderRule } from './provider-rules.ts';
import { createServiceKeys } from './service-keys.ts';

/** Opens the connection to a KMS plugin, whose endpoint is 'unix:///run/plugin.sock'. */
export type ConnectKeyService = (endpoint: string, timeoutMs: number) => KeyService;

export interface ProviderDeps extends EnvelopeDeps, World {
  readonly connectKeyService?: ConnectKeyService | undefined;
}

/** Creates the providers of a configuration. Those for KMS plugins begin to call them. */
export function createProviders({ resources }: EncryptionConfiguration, deps: ProviderDeps): readonly ProviderRule[] {
  const refused = resources.flatMap(({ providers }) => providers).find(({ kms }) => kms && kms.apiVersion !== 'v2');
  if (refused)
    throw new Error(
      'KMSv1 is deprecated and will only receive security updates going forward. Use KMSv2 instead. Trireme does not have KMSv1.',
    );
  return resources.map((rule) => ({
    resources: rule.resources,
    providers: rule.providers.map((provider) => createProvider(provider, deps)),
  }));
}

function createProvider(configuration: ProviderConfiguration, deps: ProviderDeps): Provider {
  if (configuration.identity) return identityProvider;
  if (configuration.kms) return createKmsProvider(configuration.kms, deps);
  const name = (['aescbc', 'aesgcm', 'secretbox'] as const).find((each) => configuration[each]) as KeyedProviderName;
  const keys = (configuration[name]?.keys ?? []).map((key) => ({
    name: key.name,
    secret: fromBase64(key.secret) ?? new Uint8Array(0),
  }));
  return createKeyedProvider(name, keys as [NamedKey, ...NamedKey[]], deps);
}

function createKmsProvider({ name, endpoint, timeout = '3s' }: KmsConfiguration, deps: ProviderDeps): Provider {
  const service = deps.connectKeyService?.(endpoint, parseDurationMs(timeout) ?? 3000);
  if (!service)
    throw new Error(`could not configure KMSv2-Plugin's probe "${name}", error: this server cannot connect`);
  return createEnvelopeProvider(name, createServiceKeys(name, service, deps), deps);
}
