/**
 * Regular expressions from users, in RE2's syntax. Compiling takes a bounded time, and matching a time linear in the length of the text.
 *
 * @example
 * const pattern = compilePattern('^/shop/(\\d+)', 'route');
 * if (!('problem' in pattern)) pattern.test('/shop/12');
 */
export { compilePattern, type Pattern, patternProblem } from './compile-pattern.ts';
export { patternCost } from './pattern-cost.ts';
