import type { EncryptionStatus } from '@trireme/apiserver';
import { getOwn, setOwn } from '@trireme/base';
import { encryptionPath } from '@trireme/membership';
import { probe } from '@trireme/membership/node';
import type { HttpTransport } from '@trireme/ports';
import { readEncryptionFile } from '@trireme/server';
import { observe, timeoutMs } from './observe.ts';
import type { SecurityFacts } from './security-facts.ts';

/** The provider for new Secrets, or 'unknown'. `file`: the member's EncryptionConfiguration, if it has one. */
export async function readSecretsProvider(api: HttpTransport, file: string | undefined): Promise<string> {
  const status = await probe<EncryptionStatus>(api, encryptionPath, timeoutMs);
  if (!status) return 'unknown';
  // While a new key is on its way to the members, the former one encrypts.
  if (!status.isConfigured) return status.waitsFor.length === 0 || status.clusterKeys.length > 1 ? 'kms' : 'identity';
  try {
    const covering = ['secrets', 'secrets.', '*.', '*.*'];
    const entry = readEncryptionFile(file ?? '').resources.find(({ resources }) =>
      resources.some((name) => covering.includes(name)),
    );
    return Object.entries(entry?.providers[0] ?? {}).find(([, settings]) => settings)?.[0] ?? 'identity';
  } catch {
    return 'unknown';
  }
}

/** Counts the stored Secrets by their provider. */
export async function readStoredSecrets(api: HttpTransport): Promise<SecurityFacts['storedSecrets']> {
  // The status leaves out Secrets that are meant to be in plain text. Two counts keep a concurrent change from looking like one.
  const before = await countSecrets(api);
  const status = await probe<EncryptionStatus>(api, encryptionPath, timeoutMs);
  const after = await countSecrets(api);
  if (!status || before === undefined || after === undefined) return undefined;
  const counts: Record<string, number> = {};
  let unlisted = Math.min(before, after);
  for (const { provider, count } of status.objects.filter(({ resource }) => resource === 'secrets')) {
    const name = /^k8s:enc:(\w+):/.exec(provider)?.[1] ?? 'identity';
    setOwn(counts, name, (getOwn(counts, name) ?? 0) + count);
    unlisted -= count;
  }
  return { ...counts, identity: (counts.identity ?? 0) + Math.max(0, unlisted) };
}

async function countSecrets(api: HttpTransport): Promise<number | undefined> {
  const accept = 'application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1';
  const answer = await observe(api, { path: '/api/v1/secrets?limit=1', headers: { accept } });
  if (answer?.status !== 200) return undefined;
  const { items, metadata } = JSON.parse(answer.text) as {
    readonly items: readonly unknown[] | null;
    readonly metadata: { readonly continue?: string; readonly remainingItemCount?: number };
  };
  const remaining = metadata.continue ? metadata.remainingItemCount : 0;
  return remaining === undefined ? undefined : (items?.length ?? 0) + remaining;
}
