import type { ApiObject } from '@trireme/schema';
import type { Pod, Service } from '@trireme/schema/types/core/v1';
import type { Finding } from '@trireme/why';
import { isTrouble } from './health.ts';
import type { Row } from './rows.ts';

type Labels = Readonly<Record<string, string>>;

export const selects = (selector: Labels | undefined, labels: Labels | undefined): boolean =>
  Object.keys(selector ?? {}).length > 0 &&
  Object.entries(selector ?? {}).every(([key, value]) => labels?.[key] === value);

const keyOf = (kind: string, namespace: string | undefined, name: string | undefined): string =>
  `${kind}/${namespace ?? ''}/${name}`;

/** A Deployment names its ReplicaSets by the hash that their pods have as a label. */
function workloadKeyOf({ metadata }: ApiObject): string | undefined {
  const owner = metadata.ownerReferences?.find(({ controller }) => controller);
  const hash = metadata.labels?.['pod-template-hash'];
  if (owner?.kind === 'ReplicaSet' && hash)
    return keyOf('Deployment', metadata.namespace, owner.name.slice(0, -hash.length - 1));
  return owner && keyOf(owner.kind, metadata.namespace, owner.name);
}

/** The objects to ask `why` about, the worst first. A workload stands for its pods. */
export function suspectsOf(rows: readonly Row[]): readonly Row[] {
  const pods = rows.filter(({ object }) => object.kind === 'Pod');
  const others = rows.filter(({ object }) => object.kind !== 'Pod');
  const byKey = new Map(others.map((row) => [keyOf(row.object.kind, row.namespace, row.name), row]));
  const suspects = new Set<Row>();
  for (const level of ['failing', 'waiting']) {
    for (const row of rows) {
      if (row.health?.level !== level) continue;
      const workload = row.object.kind === 'Pod' ? byKey.get(workloadKeyOf(row.object) ?? '') : undefined;
      // A Job that has completed keeps the pods of its failed attempts.
      if (workload?.health?.level !== 'idle') suspects.add(workload ?? row);
    }
  }
  const podsIn = Map.groupBy(pods, ({ namespace }) => namespace);
  for (const row of others) {
    const selector = row.object.kind === 'Service' ? (row.object as Service).spec?.selector : undefined;
    if (Object.keys(selector ?? {}).length === 0) continue;
    const serves = (pod: Row): boolean =>
      !isTrouble(pod.health) && selects(selector, (pod.object as Pod).metadata.labels);
    if (!podsIn.get(row.namespace)?.some(serves)) suspects.add(row);
  }
  return [...suspects];
}

/** 'OOMKilled' stays; 'NotFound' of a Secret becomes 'Secret not found'. */
export const causeTitle = ({ reason, object }: Finding): string =>
  reason === 'NotFound' ? `${object.kind} not found` : reason;
