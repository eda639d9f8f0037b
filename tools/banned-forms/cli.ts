import { join } from 'node:path';
import { findBannedForms, rules } from './find-banned-forms.ts';

const root = join(import.meta.dirname, '../..');
const projects = [
  ['tsconfig.json', /^(packages\/[^/]+\/[^/]+|apps\/trireme)\/src\//],
  ['apps/dashboard/tsconfig.json', /^apps\/dashboard\/src\//],
] as const;
const forTests = /\.test\.tsx?$|\/(testing|generated)\//;

const findings = projects.flatMap(([config, sources]) =>
  findBannedForms(root, join(root, config), (file) => sources.test(file) && !forTests.test(file)),
);
for (const { file, line, rule } of findings) console.error(`${file}:${line}: ${rules[rule]}`);
console.log(`banned forms: ${findings.length} found`);
process.exitCode = findings.length > 0 ? 1 : 0;
