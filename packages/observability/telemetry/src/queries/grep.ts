import { RE2JS, RE2JSException } from 're2js';
import { invalidParameter } from './parameters.ts';

const maxLength = 256;
/** The time for a line grows with its length times the size of the compiled pattern. */
const maxProgramSize = 150;
/** The compiler writes out every repetition before the size is known. */
const maxExpandedSize = 3000;

/**
 * Compiles a regular expression of a user. Compiling takes a bounded time, and matching a time linear in the length of the text.
 * Throws a StatusError for a pattern that is invalid or too costly.
 */
export function compileGrep(pattern: string): (text: string) => boolean {
  const refuse = (expected: string): Error => invalidParameter('grep', pattern, expected);
  if (pattern.length > maxLength) throw refuse(`at most ${maxLength} characters`);
  if (!/[\\^$.|?*+()[\]{}]/.test(pattern)) return (text) => text.includes(pattern);
  const tooLarge = 'a shorter pattern, or smaller counts in {}';
  if (expandedSize(pattern) > maxExpandedSize) throw refuse(tooLarge);
  // The compiler looks up the other case of each character in a range.
  if (/\(\?[a-zA-Z]*i/.test(pattern) && /\[.*-(\\x\{|[\u2000-\uffff])/s.test(pattern))
    throw refuse('no wide range of characters together with (?i)');
  try {
    const expression = RE2JS.compile(pattern);
    if (expression.programSize() > maxProgramSize) throw refuse(tooLarge);
    // `test` builds an automaton, which takes tens of megabytes for some patterns.
    return (text) => expression.matcher(text).find();
  } catch (error) {
    if (!(error instanceof RE2JSException)) throw error;
    throw refuse(`a regular expression in RE2's syntax, with \\ before special characters (${error.message})`);
  }
}

/** An upper bound: it takes each repeated group for the whole pattern. */
function expandedSize(pattern: string): number {
  let [size, factor] = [pattern.length, 1];
  for (const [, group, least, most] of pattern.matchAll(/(\))?\{(\d+),?(\d*)\}/g)) {
    const count = Math.max(1, Number(least), Number(most));
    if (group) factor *= count;
    else size += count;
  }
  return size * factor;
}
