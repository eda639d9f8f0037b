import type { Finding } from '@trireme/why';
import { isErrorLine, keyOf, mainCause, type Problem, stepOf } from '@trireme/why/problems';
import type { Health } from './health.ts';
import type { Row } from './rows.ts';

type Labels = Readonly<Record<string, string>>;

export const selects = (selector: Labels | undefined, labels: Labels | undefined): boolean =>
  Object.keys(selector ?? {}).length > 0 &&
  Object.entries(selector ?? {}).every(([key, value]) => labels?.[key] === value);

/** 'OOMKilled' stays; 'NotFound' of a Secret becomes 'Secret not found'. */
export const causeTitle = ({ reason, object }: Finding): string =>
  reason === 'NotFound' ? `${object.kind} not found` : reason;

export const keyOfRow = ({ object: { apiVersion, kind }, namespace, name }: Row): string =>
  keyOf({ apiVersion, kind, namespace, name });

/** The status to show in place of the object's own. Pods and nodes keep theirs, which is live and as exact. */
export function verdictOf(finding: Finding): Health | undefined {
  if (finding.state !== 'failing' || ['Pod', 'Node'].includes(finding.object.kind)) return undefined;
  const cause = mainCause(finding);
  return { level: 'failing', word: `${causeTitle(cause)}${cause.isGuess ? '?' : ''}` };
}

export const verdictsOf = (problems: readonly Problem[]): ReadonlyMap<string, Health> =>
  new Map(
    problems
      .flatMap(({ affected }) => affected)
      .flatMap((finding) => {
        const verdict = verdictOf(finding);
        return verdict ? [[keyOf(finding.object), verdict]] : [];
      }),
  );

/** The line of a log that says most about a problem. */
export function logLineOf(problem: Problem): string | undefined {
  const details = [problem.cause, stepOf(problem)].flatMap((each) => each.details ?? []);
  const lines = details.flatMap((line) => /^log: (.*\S.*)/s.exec(line)?.[1] ?? []);
  return lines.findLast(isErrorLine) ?? lines.at(-1);
}

/** A scan lists all objects, so a large cluster gets longer rests. The scan of a small one is slow only while it waits for something. */
export function scanRestMs(tookMs: number, objects: number, hasNews: boolean): number {
  const costMs = Math.min(tookMs, 3 * objects, 30_000);
  return hasNews ? Math.max(2000, 3 * costMs) : Math.max(10_000, 10 * costMs);
}
