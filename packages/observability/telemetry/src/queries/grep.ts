import { compilePattern } from '@trireme/patterns';
import { invalidParameter } from './parameters.ts';

const maxLength = 256;

/** Throws a StatusError for a pattern that is invalid or too costly. */
export function compileGrep(source: string): (text: string) => boolean {
  const refuse = (expected: string): Error => invalidParameter('grep', source, expected);
  if (source.length > maxLength) throw refuse(`at most ${maxLength} characters`);
  if (!/[\\^$.|?*+()[\]{}]/.test(source)) return (text) => text.includes(source);
  const pattern = compilePattern(source, 'search');
  if (!('problem' in pattern)) return pattern.test;
  throw refuse(
    pattern.problem === 'invalid'
      ? `a regular expression in RE2's syntax, with \\ before special characters (${pattern.message})`
      : 'a shorter pattern, smaller counts in {}, and no wide range of characters together with (?i)',
  );
}
