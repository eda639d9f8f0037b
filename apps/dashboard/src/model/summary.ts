import { isFault, type ProblemReport } from '@trireme/why/problems';
import type { ClusterStatus } from './control-plane.ts';
import { countText } from './format.ts';
import type { Level } from './health.ts';

interface Answer<T> {
  readonly value?: T | undefined;
  readonly error?: { readonly code: number; readonly message: string } | undefined;
}

export interface Evidence {
  readonly scan: Answer<Pick<ProblemReport, 'namespace' | 'problems' | 'unread' | 'unchecked'>>;
  readonly status: Answer<Pick<ClusterStatus, 'findings'>>;
  readonly isScanBehind: boolean;
  readonly isLost: boolean;
  readonly isPast: boolean;
}

/** What Home and its badge say. */
export interface Summary {
  readonly level: Level;
  readonly sentence: string;
  readonly count: number;
  /** False in the past, on another Kubernetes, and for a user who may not ask the members. */
  readonly hasControlPlane: boolean;
  /** Errors and warnings about the control plane. */
  readonly alarms: ClusterStatus['findings'];
  /** What could not be read, each with its cause. */
  readonly unknowns: readonly string[];
}

/** Says "healthy" only if all evidence is present and current. */
export function summarize({ scan, status, isScanBehind, isLost, isPast }: Evidence): Summary {
  const { namespace, problems = [], unread = [] } = scan.value ?? {};
  const hasControlPlane = !isPast && ![401, 403, 404].includes(status.error?.code ?? 0);
  const findings = (hasControlPlane && status.value?.findings) || [];
  const faults = problems.filter(isFault);
  const namesNode = faults.some(({ cause }) => cause.object.kind === 'Node');
  const alarms = findings.filter(
    ({ level, topic }) => (level === 'error' || level === 'warning') && !(namesNode && topic === 'node'),
  );
  const unknowns = [
    ...(scan.error ? [`The problems of objects (${scan.error.message})`] : []),
    ...(hasControlPlane && status.error ? [`The control plane (${status.error.message})`] : []),
    ...findings.flatMap(({ level, message }) => (level === 'unmeasured' ? message : [])),
    ...byCause(unread),
  ];
  const count = faults.length + alarms.length;
  const say = (level: Level, sentence: string): Summary => ({
    level,
    sentence,
    count,
    hasControlPlane,
    alarms,
    unknowns,
  });
  if ((isLost && !isPast) || scan.error) return say('unknown', `The state of ${namespace ?? 'the cluster'} is unknown`);
  if (count > 0)
    return say(
      faults.length > 0 || alarms.some(({ level }) => level === 'error') ? 'failing' : 'waiting',
      `${countText(count, 'problem')} ${isPast ? 'needed' : count === 1 ? 'needs' : 'need'} attention`,
    );
  const waiting = problems.flatMap(({ affected }) => affected).length;
  if (waiting > 0) return say('waiting', `${countText(waiting, 'object')} waiting, with no certain fault`);
  if (!scan.value || isScanBehind || (hasControlPlane && !status.value && !status.error))
    return say('unknown', 'Checking…');
  if (unknowns.length > 0) return say('unknown', 'No problem found, but not everything could be checked');
  // The nodes of another Kubernetes never give this evidence, so its lack is no alarm.
  if (scan.value.unchecked?.length) return say('ok', 'No problem found');
  return say('ok', `Everything ${namespace ? `in ${namespace} ` : ''}${isPast ? 'was' : 'is'} healthy`);
}

/** 'nodes (forbidden)' and 'roles (forbidden)' become 'nodes, roles (forbidden)'. */
export function byCause(unread: readonly string[]): readonly string[] {
  const parts = unread.map((each) => each.split(/( \(.*)/s));
  return Array.from(
    Map.groupBy(parts, ([, cause = '']) => cause),
    ([cause, group]) => someOf(group.map(([name = '']) => name)) + cause,
  );
}

const mostNames = 6;

/** The shortest names are the best known: nodes, roles, secrets. */
function someOf(names: readonly string[]): string {
  const shown = names.toSorted((a, b) => a.length - b.length).slice(0, mostNames);
  return `${shown.join(', ')}${names.length > mostNames ? ` and ${names.length - mostNames} more` : ''}`;
}
