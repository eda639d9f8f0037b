import fc from 'fast-check';
import { expect, it } from 'vitest';
import { compilePattern, type Pattern, patternCost, patternProblem } from './index.ts';

const compiled = (source: string) => compilePattern(source, 'route') as Pattern;

it.each([
  ['counts', 'a{1000}'.repeat(3)],
  ['nested counts', '((abc.){30}){30}'],
  ['a count after a flag', `(${'a'.repeat(50)})(?i){100}`],
  ['a count after a class with a parenthesis', `(${'a'.repeat(50)}[(][]()]){100}`],
  ['a wide range that ignores case', '(?i)[B-\\x{1e900}]'],
  ['such a range in plain characters', '(?i:[B-\u{1e900}])'],
  ['many Unicode classes', `[${'\\pL\\PL'.repeat(20)}]`],
  ['many unfinished names of classes', `[${'[:'.repeat(500)}a]`],
  ['a long text', 'a'.repeat(1_000_000)],
])('refuses %s as too large', (_, source) => {
  expect(patternProblem(source, 'route')?.problem).toBe('too-large');
});

it.each([
  '(?i)(?:/api/v[0-9]+(/|$)(.*)).*',
  '/[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}/[a-z0-9-]{1,253}',
  '(?i)/\\p{Greek}+/[а-я]*/[[:alpha:]]\\Q{1000}(\\E',
])('accepts %s', (source) => {
  expect(patternProblem(source, 'route')).toBeUndefined();
});

it('compiles an expression once', () => {
  expect(compiled('/once/(.*)')).toBe(compiled('/once/(.*)'));
});

it('gives an expression with many choices its own groups and errors', () => {
  const choices = 'x?'.repeat(100);
  expect(compiled(`^(a)${choices}(b)?(c)$`).groupsOf('axc')).toEqual(['a', '', 'c']);
  expect(compiled(`^a${choices}$|^b$`).test('cb')).toBe(false);
  expect(patternProblem(`*${choices}`, 'route')?.problem).toBe('invalid');
  expect(patternProblem(`(${choices}`, 'route')?.message).toContain(`\`(${choices}\``);
});

it('never estimates less than the size of the program', () => {
  const pieces = [
    'a',
    'bc',
    '.',
    '^',
    '|',
    '(',
    '(',
    '(?:',
    ')',
    ')',
    '(?i)',
    '*',
    '+',
    '?',
    '{3}',
    '{2,9}',
    '{4,}',
    '{0}',
  ];
  const more = [
    '[',
    ']',
    '[^]]',
    '[(]',
    '\\(',
    '\\Q(x\\E',
    '\\Q\\E',
    '\\pL',
    '\\x{41}',
    '[[:alpha:]]',
    '{,3}',
    '\u{1f600}',
  ];
  fc.assert(
    fc.property(fc.array(fc.constantFrom(...pieces, ...more), { maxLength: 14, size: 'max' }), (parts) => {
      const pattern = compilePattern(parts.join(''), 'schema');
      if ('size' in pattern) expect(patternCost(parts.join(''))).toBeGreaterThanOrEqual(pattern.size);
    }),
    { numRuns: 3000 },
  );
});
