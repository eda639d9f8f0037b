import { compilePattern, type Pattern, patternCost, patternProblem } from '@trireme/patterns';
import { canonicalPattern } from './canonical-path.ts';

/** For the expressions of one Ingress or route together: some 600 usual ones, or a tenth of a second. */
const maxCostOfObject = 30_000;

export const expectedPattern =
  'a regular expression of RE2 (no lookaround or backreferences) within the limits of size';

/** Undefined if the expression is invalid or too large. */
export function routePattern(source: string): Pattern | undefined {
  const pattern = compilePattern(source, 'route');
  return 'problem' in pattern ? undefined : pattern;
}

/** True if the data path can compile the expression, also in the spelling for paths. */
export function isPattern(source: string): boolean {
  return [source, canonicalPattern(source)].every((each) => !patternProblem(each, 'route'));
}

/** False if the expressions of one object are too large together. None of them may be compiled then. */
export function areAffordable(sources: readonly string[]): boolean {
  let left = maxCostOfObject;
  // An expression that is too large by itself is refused at no cost, and leaves the others in effect.
  return sources.every((source) => {
    left -= Math.min(patternCost(source), maxCostOfObject / 10);
    return left >= 0;
  });
}
