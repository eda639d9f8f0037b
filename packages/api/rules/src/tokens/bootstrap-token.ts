import { parseTime } from '@trireme/api-machinery';
import { emptyBytes, fromBase64, fromUtf8, getOwn } from '@trireme/base';
import type { Secret } from '@trireme/schema/types/core/v1';

interface BootstrapToken {
  readonly id: string;
  readonly secret: string;
  /** Infinity without an expiration. A time that cannot be parsed counts as past. */
  readonly expiresMs: number;
  readonly authenticates: boolean;
  readonly signs: boolean;
  readonly extraGroups: readonly string[];
}

/** '' if the Secret lacks the key. */
export function secretField({ data = {} }: Secret, key: string): string {
  return fromUtf8(fromBase64(getOwn(data, key) ?? '') ?? emptyBytes);
}

/** Undefined unless the Secret has the type, the namespace and the name of a token. */
export function bootstrapTokenOf(secret: Secret): BootstrapToken | undefined {
  const { name, namespace, deletionTimestamp } = secret.metadata;
  if (secret.type !== 'bootstrap.kubernetes.io/token' || namespace !== 'kube-system' || deletionTimestamp)
    return undefined;
  const field = (key: string): string => secretField(secret, key);
  const [id, expiration, groups] = [field('token-id'), field('expiration'), field('auth-extra-groups')];
  if (!/^[a-z0-9]{6}$/.test(id) || name !== `bootstrap-token-${id}`) return undefined;
  return {
    id,
    secret: field('token-secret'),
    expiresMs: expiration === '' ? Infinity : (parseTime(expiration) ?? 0),
    authenticates: field('usage-bootstrap-authentication') === 'true',
    signs: field('usage-bootstrap-signing') === 'true',
    extraGroups: groups === '' ? [] : groups.split(','),
  };
}
