import { isStatus } from '@trireme/api-machinery';
import { requestJson } from '@trireme/client';
import type { HttpTransport } from '@trireme/ports';
import type { ConfigMap } from '@trireme/schema/types/core/v1';
import type { Outcome } from '../../host/drive.ts';
import { timed } from '../api-requests.ts';

/** The progress of an upgrade, reboot or shutdown. In the cluster it is also the lock, as a ConfigMap, which every release can store. */
export interface UpgradeRecord {
  readonly id: string;
  /** Absent for a rollback. */
  readonly version?: string | undefined;
  /** Only for a reboot or shutdown, which has no version. */
  readonly wish?: string | undefined;
  /** Replaces `staleMs`. */
  readonly silenceMs?: number | undefined;
  /** The host name of the driver. */
  readonly machine: string;
  /** Grows while the driver lives. Readers watch it instead of comparing clocks. */
  readonly beat: number;
  readonly lines: readonly string[];
  readonly outcome?: Outcome | undefined;
}

export const beatMs = 3000;
/** A driver that writes nothing for this long has stopped. */
export const staleMs = 30_000;

const collection = '/api/v1/namespaces/kube-system/configmaps';
const name = 'trireme-upgrade';

export async function readRecord(
  transport: HttpTransport,
): Promise<{ readonly record?: UpgradeRecord; readonly resourceVersion?: string | undefined }> {
  try {
    const { data, metadata } = await requestJson<ConfigMap>(transport, timed('GET', `${collection}/${name}`));
    return {
      ...(data?.record && { record: JSON.parse(data.record) as UpgradeRecord }),
      resourceVersion: metadata.resourceVersion,
    };
  } catch (error) {
    if (isStatus(error, 'NotFound')) return {};
    throw error;
  }
}

/** Writes the record, or returns that of another upgrade that runs. `replaces`: the id of one that has stopped. */
export async function writeRecord(
  transport: HttpTransport,
  record: UpgradeRecord,
  replaces: string | undefined,
  query = '',
): Promise<UpgradeRecord | undefined> {
  const { record: found, resourceVersion } = await readRecord(transport);
  if (found && !found.outcome && found.id !== record.id && found.id !== replaces) return found;
  const object = {
    apiVersion: 'v1',
    kind: 'ConfigMap',
    metadata: { name, resourceVersion },
    data: { record: JSON.stringify(record) },
  };
  await (resourceVersion
    ? requestJson(transport, timed('PUT', `${collection}/${name}${query}`, object))
    : requestJson(transport, timed('POST', collection + query, object)));
  return undefined;
}
