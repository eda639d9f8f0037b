import { messageOf } from '@trireme/base';
import type { Violation } from '../journal.ts';
import type { Check } from '../simulation.ts';

/** Checks that run at the same moments. */
export interface CheckList<Subject> {
  add(name: string, check: Check<Subject>): void;
  clear(): void;
  /** Returns the first violation. */
  run(subject: Subject): Violation | undefined;
}

export function createCheckList<Subject>(): CheckList<Subject> {
  const checks: (readonly [string, Check<Subject>])[] = [];
  return {
    add: (name, check) => void checks.push([name, check]),
    clear: () => void checks.splice(0),
    run(subject) {
      for (const [checker, check] of checks) {
        const what = failureOf(check, subject);
        if (what !== undefined) return { checker, what };
      }
      return undefined;
    },
  };
}

function failureOf<Subject>(check: Check<Subject>, subject: Subject): string | undefined {
  try {
    const result = check(subject);
    if (!(result instanceof Promise)) return result === false ? 'the check returned false' : undefined;
    result.catch(() => undefined);
    return 'the check returned a promise, but checks are synchronous. Read objects from `state` instead of the API.';
  } catch (error) {
    return messageOf(error);
  }
}
