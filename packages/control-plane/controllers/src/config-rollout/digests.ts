import { sha256 } from '@noble/hashes/sha2.js';
import { canonicalJson } from '@trireme/api-machinery';
import { fromBase64, fromUtf8, isJsonObject, type JsonObject, toBase64, utf8 } from '@trireme/base';
import type { ApiObject } from '@trireme/schema';
import type { ConfigMap, Secret } from '@trireme/schema/types/core/v1';
import type { ConfigUse } from './config-uses.ts';

/**
 * A digest allows guessing a weak password, so the digests of a workload are in a Secret and not on the workload. There they also
 * survive `kubectl replace` and `kubectl rollout undo`, which overwrite annotations.
 */
export const digestsType = 'trireme.dev/config-digests';

export function digestsName({ metadata }: ApiObject): string {
  return `config-digests-${metadata.uid}`;
}

/** Undefined if a pod cannot start with this state: a required object or key is missing. */
export function digestOf({ key, optional }: ConfigUse, source: ConfigMap | Secret | undefined): string | undefined {
  const all = new Map(Object.entries({ ...source?.data, ...(source && 'binaryData' in source && source.binaryData) }));
  if (!optional && (!source || (key !== undefined && !all.has(key)))) return undefined;
  const used = [...all].filter(([name]) => key === undefined || name === key);
  return toBase64(sha256(utf8(canonicalJson(Object.fromEntries(used)))));
}

/** Damaged digests count as absent, and are written again. */
export function readDigests(secret: Secret | undefined): JsonObject {
  try {
    const digests: unknown = JSON.parse(fromUtf8(fromBase64(secret?.data?.digests ?? '') ?? new Uint8Array()));
    return isJsonObject(digests) ? digests : {};
  } catch {
    return {};
  }
}

export function digestsData(digests: JsonObject): Readonly<Record<string, string>> {
  return { digests: toBase64(utf8(canonicalJson(digests))) };
}
