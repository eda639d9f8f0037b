import { quantityValue, tryParseQuantity } from '@trireme/api-machinery';
import { mebibyte, minuteMs, parseDurationMs } from '@trireme/base';
import { restoreFromAnnotation } from './local-path.ts';

export interface ReplicaSettings {
  /** How long an outdated copy may be away before another node gets a new one. */
  readonly rebuildAfterMs: number;
  readonly rebuildBytesPerSecond: number;
}

export const defaultReplicaSettings: ReplicaSettings = {
  rebuildAfterMs: 10 * minuteMs,
  rebuildBytesPerSecond: 40 * mebibyte,
};

/** ext4 needs room for its journal, and DRBD's metadata of 128 MiB covers a little less than 4 TiB. */
export const replicaSizes = { minBytes: 16 * mebibyte, maxBytes: 4000 * 1024 * mebibyte } as const;

/** Reads the parameters of a StorageClass, which its volumes keep as attributes. A text names a mistake. */
export function replicaSettingsOf(parameters: Readonly<Record<string, string>> = {}): ReplicaSettings | string {
  const { rebuildAfter, rebuildRate, ...others } = parameters;
  const unknown = Object.keys(others).find((key) => key !== restoreFromAnnotation);
  if (unknown !== undefined) return `unknown parameter "${unknown}". Use rebuildAfter and rebuildRate`;
  const rebuildAfterMs = parseDurationMs(rebuildAfter ?? `${defaultReplicaSettings.rebuildAfterMs}ms`) ?? 0;
  if (rebuildAfterMs < minuteMs) return `rebuildAfter is "${rebuildAfter}". Give a duration of at least 1m`;
  const rate = tryParseQuantity(rebuildRate ?? String(defaultReplicaSettings.rebuildBytesPerSecond));
  const rebuildBytesPerSecond = rate ? quantityValue(rate) : 0;
  if (rebuildBytesPerSecond < mebibyte || rebuildBytesPerSecond > 4096 * mebibyte)
    return `rebuildRate is "${rebuildRate}". Give bytes per second, from 1Mi to 4Gi`;
  return { rebuildAfterMs, rebuildBytesPerSecond };
}
