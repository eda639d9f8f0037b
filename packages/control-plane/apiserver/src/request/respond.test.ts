import { expect, it } from 'vitest';
import { warningHeader } from './respond.ts';

const numbered = (count: number, length: number, fill = 'x'): string[] =>
  Array.from({ length: count }, (_, i) => String(i).padEnd(length, fill));

it.each([
  ['keeps a long warning that fits', numbered(1, 4096), numbered(1, 4096)],
  ['cuts warnings that are too long together', numbered(2, 3000), numbered(2, 256)],
  ['counts the warnings beyond the size', numbered(65, 300), [...numbered(16, 256), 'warnings not shown: 49']],
  ['counts the warnings beyond the number', numbered(900, 3), [...numbered(80, 3), 'warnings not shown: 820']],
])('%s', (_name, warnings, sent) => {
  expect(warningHeader(warnings).warning?.split('\n')).toEqual(sent.map((text) => `299 - "${text}"`));
});

it.each(['"', '語', '🚢'])('keeps warnings full of %s far below the limit of clients', (fill) => {
  expect(warningHeader(numbered(500, 600, fill)).warning?.length).toBeLessThan(10_000);
});
