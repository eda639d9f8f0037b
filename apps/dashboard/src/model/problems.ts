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

/** One first cause, and all objects that suffer from it. */
export interface Problem {
  readonly key: string;
  readonly cause: Finding;
  /** Workloads come first. */
  readonly affected: readonly Finding[];
}

/** The ends of the chains of causes that are not in order. Importing `firstCauses` would add the schema to the first download. */
export const causesOf = (finding: Finding): readonly Finding[] =>
  finding.causes?.length ? finding.causes.flatMap(causesOf) : finding.state === 'ok' ? [] : [finding];

export function groupProblems(explanations: readonly Finding[]): readonly Problem[] {
  const problems = new Map<string, Problem>();
  const isService = ({ object }: Finding): number => Number(object.kind === 'Service');
  for (const explanation of explanations.toSorted((a, b) => isService(a) - isService(b))) {
    if (explanation.state === 'ok') continue;
    const causes = causesOf(explanation);
    const cause = causes.find(({ state }) => state === 'failing') ?? causes[0] ?? explanation;
    const { kind, namespace, name } = cause.object;
    // The pods of one workload differ in the last part of their names, and have one cause.
    const isReplica = kind === 'Pod' && cause !== explanation;
    const key = `${keyOf(kind, namespace, isReplica ? name.replace(/-[^-]*$/, '') : name)}/${cause.reason}`;
    const known = problems.get(key);
    problems.set(key, { key, cause: known?.cause ?? cause, affected: [...(known?.affected ?? []), explanation] });
  }
  const rank = ({ cause, affected }: Problem): number => (cause.state === 'failing' ? 1000 : 0) + affected.length;
  return [...problems.values()].sort((a, b) => rank(b) - rank(a) || (a.key < b.key ? -1 : 1));
}

/** 'OOMKilled' stays; 'NotFound' of a Secret becomes 'Secret not found'. */
export const causeTitle = ({ reason, object }: Finding): string =>
  reason === 'NotFound' ? `${object.kind} not found` : reason;
