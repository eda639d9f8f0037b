import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { createProgram } from '../program.ts';
import { commandReference } from './command-reference.ts';
import { settingsReference } from './settings-reference.ts';

it.each([
  ['commands.md', () => commandReference(createProgram())],
  ['settings.md', settingsReference],
])('docs/reference/%s is up to date. If not, run: npm run commands', (name, generate) => {
  expect(readFileSync(join(import.meta.dirname, '../../../../docs/reference', name), 'utf8')).toBe(generate());
});
