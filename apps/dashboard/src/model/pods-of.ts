import { selectorOf } from '@trireme/api-machinery';
import type { ApiObject } from '@trireme/schema';
import type { Deployment } from '@trireme/schema/types/apps/v1';
import type { Service } from '@trireme/schema/types/core/v1';
import type { UsageQuery } from '@trireme/telemetry';

export type PodChoice = Pick<UsageQuery, 'pod' | 'labelSelector' | 'jobs'>;

/** Selects the pods whose logs and usage belong to an object. Undefined if it has none. */
export function podsOf(object: ApiObject): PodChoice | undefined {
  const { name } = object.metadata;
  const type = `${object.apiVersion} ${object.kind}`;
  if (type === 'v1 Pod') return { pod: name };
  if (type === 'batch/v1 CronJob') return { jobs: `${name}-*` };
  const matchLabels = (object as Service).spec?.selector;
  const selector =
    type === 'v1 Service'
      ? matchLabels && { matchLabels }
      : /^(apps|batch)\//.test(type) && (object as Deployment).spec?.selector;
  const labelSelector = selector && selectorOf(selector).toString();
  return labelSelector ? { labelSelector } : undefined;
}
