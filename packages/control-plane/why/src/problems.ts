// This file imports no schema, so that the dashboard can load it with its first download.
import type { Finding } from './finding.ts';

/** One first cause, and all objects that suffer from it. */
export interface Problem {
  readonly key: string;
  readonly cause: Finding;
  /** Workloads come first. */
  readonly affected: readonly Finding[];
}

/** The problems of a namespace or of the cluster. */
export interface ProblemReport {
  readonly apiVersion: 'trireme.dev/v1alpha1';
  readonly kind: 'ProblemReport';
  /** Absent: the whole cluster. */
  readonly namespace?: string | undefined;
  /** Those with a failing cause first, then those that affect the most objects. */
  readonly problems: readonly Problem[];
  /** The number of examined objects, by resource. */
  readonly examined: Readonly<Record<string, number>>;
  /** Reads that failed, so problems may be missing. */
  readonly unread: readonly string[];
}

/** The ends of the chains of causes that are not in order. */
export const causesOf = (finding: Finding): readonly Finding[] =>
  finding.causes?.length ? finding.causes.flatMap(causesOf) : finding.state === 'ok' ? [] : [finding];

/** The first cause that is a fault, or else the first one. */
export function mainCause(finding: Finding): Finding {
  const causes = causesOf(finding);
  return causes.find(({ state }) => state === 'failing') ?? causes[0] ?? finding;
}

const keyOf = ({ kind, namespace = '', name }: Finding['object']): string => `${kind}/${namespace}/${name}`;
const isFront = ({ object }: Finding): number =>
  Number(/^(Service|Ingress|Gateway|PodDisruptionBudget)$|Route$/.test(object.kind));

export function groupProblems(explanations: readonly Finding[]): readonly Problem[] {
  const subjects = new Set(explanations.map(({ object }) => keyOf(object)));
  const troubled = explanations.filter(({ state }) => state !== 'ok').toSorted((a, b) => isFront(a) - isFront(b));
  const groups = Map.groupBy(troubled, (explanation) => {
    const { object, reason } = mainCause(explanation);
    // The pods of one workload differ in the last part of their names, and have one cause.
    const isReplica = object.kind === 'Pod' && !subjects.has(keyOf(object));
    return `${keyOf(isReplica ? { ...object, name: object.name.replace(/-[^-]*$/, '') } : object)}/${reason}`;
  });
  const problems = [...groups].flatMap(([key, affected]) =>
    affected[0] ? { key, cause: mainCause(affected[0]), affected } : [],
  );
  const isFault = ({ cause }: Problem): number => Number(cause.state === 'failing');
  return problems.sort(
    (a, b) => isFault(b) - isFault(a) || b.affected.length - a.affected.length || (a.key < b.key ? -1 : 1),
  );
}
