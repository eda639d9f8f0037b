// This file imports no schema, so that the dashboard can load it with its first download.
import type { Finding } from './finding.ts';

export { isErrorLine } from './pod/log-lines.ts';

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
  /** Evidence that the nodes did not give, with the reason. */
  readonly unchecked?: readonly string[] | undefined;
}

/** False if the objects only wait. Home, `why` and `status` count only faults as problems. */
export const isFault = ({ affected }: Problem): boolean => affected.some(({ state }) => state === 'failing');

/** The ends of the chains of causes that are not in order. */
export const causesOf = (finding: Finding): readonly Finding[] =>
  finding.causes?.length ? finding.causes.flatMap(causesOf) : finding.state === 'ok' ? [] : [finding];

/** The first cause that is a fault, or else the first one. */
export function mainCause(finding: Finding): Finding {
  const causes = causesOf(finding);
  return causes.find(({ state }) => state === 'failing') ?? causes[0] ?? finding;
}

export const keyOf = ({ kind, namespace = '', name }: Finding['object']): string => `${kind}/${namespace}/${name}`;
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
  const isFailing = ({ cause }: Problem): number => Number(cause.state === 'failing');
  return problems.sort(
    (a, b) => isFailing(b) - isFailing(a) || b.affected.length - a.affected.length || (a.key < b.key ? -1 : 1),
  );
}

/** The cause with its evidence, which a finding just above it can have: the log of the pod, or the condition of the resource. */
export function stepOf({ cause, affected: [first] }: Problem): Finding {
  const parentOf = (finding: Finding): Finding | undefined =>
    finding.causes?.includes(cause) ? finding : finding.causes?.map(parentOf).find(Boolean);
  const parent = first && parentOf(first);
  const isNeeded = parent && (parent.object.kind === 'Pod' ? cause.object.kind === 'Pod' : !cause.next && parent.next);
  return parent && isNeeded ? { ...parent, causes: [cause] } : cause;
}
