import type { SecurityFacts } from './facts/security-facts.ts';

interface Finding {
  readonly found: string;
  readonly remedy: string;
  /** All findings. The text `found` names only the first few. */
  readonly all?: readonly string[];
}

export type Verdict =
  /** The measurement is right. `found` describes it. */
  | { readonly result: 'pass'; readonly found: string }
  /** Also the result if a member or node does not answer. */
  | ({ readonly result: 'fail' } & Finding)
  /** Only the users of the cluster can judge the finding, for example the rights of their workloads. */
  | ({ readonly result: 'decide' } & Finding)
  /** The product has no setting that breaks the rule, and the check does not test the product. */
  | { readonly result: 'by design'; readonly found: string }
  /** The cluster has nothing that the rule is about. */
  | { readonly result: 'not applicable'; readonly found: string }
  /** The rule applies, but this machine cannot see the answer. */
  | { readonly result: 'not measured'; readonly found: string }
  /** The measurement passed under the number `sameAs`, and counts there. */
  | { readonly result: 'repeated'; readonly found: string; readonly sameAs: string };

/** A check of the CIS Kubernetes Benchmark. Pure, so that each has a failing example in the tests. */
export interface Rule {
  /** The benchmark's number: '1.2.16' */
  readonly id: string;
  /** The property of a cluster that passes. */
  readonly title: string;
  judge(facts: SecurityFacts): Verdict;
}

export const pass = (found: string): Verdict => ({ result: 'pass', found });
export const fail = (found: string, remedy: string): Verdict => ({ result: 'fail', found, remedy });
export const decide = (found: string, remedy: string): Verdict => ({ result: 'decide', found, remedy });
export const byDesign = (found: string): Verdict => ({ result: 'by design', found });
export const notApplicable = (found: string): Verdict => ({ result: 'not applicable', found });
export const notMeasured = (found: string): Verdict => ({ result: 'not measured', found });

export const notVisible = notMeasured('it cannot be seen from this machine. Run the check on the servers');

/** Undefined if nothing was found. Otherwise `verdict` gets a short list of the findings. */
export function ifFound(found: readonly string[], verdict: (list: string) => Verdict): Verdict | undefined {
  if (found.length === 0) return undefined;
  const all = [...new Set(found)];
  const more = all.length > 4 ? ` and ${all.length - 4} more` : '';
  const judged = verdict(all.slice(0, 4).join(', ') + more);
  return 'remedy' in judged ? { ...judged, all } : judged;
}

/** Passes only if there was something to measure. `noun`: 'pod' */
export function passFor(count: number, noun: string): Verdict {
  return count > 0 ? pass(`${count} ${noun}${count === 1 ? '' : 's'}`) : notApplicable(`there are no ${noun}s`);
}

/** How to judge each member or node. */
export interface PartTest<T> {
  /** Undefined for a part that did not answer. A verdict for one that cannot be measured or needs no measuring. */
  readonly isRight: (part: T) => boolean | Verdict | undefined;
  readonly found: (part: T) => string;
  readonly remedy: string;
}

export function ifAnswered<T>(answer: T | undefined, isRight: (answer: T) => boolean): boolean | undefined {
  return answer === undefined ? undefined : isRight(answer);
}

export function eachPart<T extends { readonly name: string; readonly isRemote?: boolean }>(
  parts: readonly T[],
  noun: 'member' | 'node',
  { isRight, found, remedy }: PartTest<T>,
): Verdict {
  const judged = parts.map((part) => ({ part, right: isRight(part) ?? (part.isRemote ? notVisible : undefined) }));
  const wrong = judged.filter(({ right }) => right === false).map(({ part }) => `${found(part)} (${part.name})`);
  const silent = judged.filter(({ right }) => right === undefined).map(({ part }) => part.name);
  const others = judged.flatMap(({ right }) => (typeof right === 'object' ? [right] : []));
  const measured = judged.length - others.length;
  const noAnswer = `no answer from ${silent.join(', ')}`;
  if (wrong.length === 0 && silent.length > 0)
    return fail(noAnswer, 'check again when ./trireme status shows it as ready');
  return (
    ifFound([...wrong, ...(silent.length > 0 ? [noAnswer] : [])], (list) => fail(list, remedy)) ??
    others.find(({ result }) => result === 'not measured') ??
    (measured === 0 ? others[0] : undefined) ??
    passFor(measured, noun)
  );
}

/** Rules with one reason why they do not apply. */
export function inapplicable(why: string, rules: Readonly<Record<string, string>>): readonly Rule[] {
  return Object.entries(rules).map(([id, title]) => ({ id, title, judge: () => notApplicable(why) }));
}

/** Rules with one reason why no cluster can break them. */
export function designed(why: string, rules: Readonly<Record<string, string>>): readonly Rule[] {
  return Object.entries(rules).map(([id, title]) => ({ id, title, judge: () => byDesign(why) }));
}

/** A rule with the same measurement as `first`. A failure shows under both numbers, but a pass counts once. */
export function repeating(first: Rule, id: string, title: string): Rule {
  return {
    id,
    title,
    judge(facts) {
      const verdict = first.judge(facts);
      return verdict.result === 'pass' ? { result: 'repeated', found: `see ${first.id}`, sameAs: first.id } : verdict;
    },
  };
}
