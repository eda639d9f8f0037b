import { mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { findBannedForms } from './find-banned-forms.ts';

/** Each line of the file, and the rule that it breaks. */
const examples = [
  ["import { imported } from './other.ts';"],
  ["declare const word: string, maybe: string | undefined, known: 'a' | 'b', index: number, list: string[];"],
  ['const open: Readonly<Record<string, number>> = { a: 1 }, closed = { a: 1, b: 2 } as const;'],
  ['const counts: Record<string, number> = {}, copy = { ...open };'],
  ['open[word];', 'plain-table'],
  ['imported[word];', 'plain-table'],
  ['copy[word];', 'plain-table'],
  ['closed[word as keyof typeof closed];', 'plain-table'],
  ["closed[maybe as 'a'];", 'plain-table'],
  ['(closed as Record<string, number>)[word];', 'plain-table'],
  ['word in closed;', 'plain-table'],
  ['known in closed;', 'plain-table'],
  ['({ a: 1 })[word];', 'plain-table'],
  ['counts[word] = 1;', 'plain-table'],
  ["open['a'], closed[known], ({ a: 1, b: 2 })[known], open[index], list[index], 'a' in open;"],
  ['delete counts[word], Object.hasOwn(open, word), new Map([[word, 1]]).get(word);'],
  ["new URL(word, 'http://host');", 'url-base'],
  ['URL.parse(word, word);', 'url-base'],
  ["new URL(word), URL.parse(word), new URL('./other.ts', import.meta.url);"],
];

it('finds the banned forms, and only those', () => {
  const root = realpathSync(mkdtempSync(join(tmpdir(), 'banned-forms-')));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const compilerOptions = { strict: true, lib: ['es2023'], types: [] };
  writeFileSync(join(root, 'tsconfig.json'), JSON.stringify({ compilerOptions }));
  writeFileSync(join(root, 'other.ts'), 'export const imported: Record<string, number> = { a: 1 };');
  writeFileSync(join(root, 'examples.ts'), examples.map(([code]) => code).join('\n'));
  const findings = findBannedForms(root, join(root, 'tsconfig.json'), (file) => file === 'examples.ts');
  expect(findings.map(({ line, rule }) => [examples[line - 1]?.[0], rule])).toEqual(
    examples.filter(([, rule]) => rule),
  );
});
