import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { check, type WorkspacePackage } from './check.ts';
import { circlesIn } from './circles.ts';
import { readWorkspace } from './workspace.ts';

// Enforces the layers and scopes in CONTRIBUTING.md. It first checks canary imports that must be refused, because a
// checker that reads nothing would also report no violation.
const root = join(import.meta.dirname, '../..');
const workspace = readWorkspace(root);

const canaryPackage: WorkspacePackage = {
  packageName: '@trireme/canary',
  group: 'node',
  entryPoints: new Map(),
  scope: 'cluster',
  layer: 'core',
  directories: [],
  dependencies: new Set(['@trireme/store', '@trireme/adapter-disk']),
};
const canaries = [
  "import { readFileSync } from 'node:fs';",
  "import { createMember } from '@trireme/store';",
  "import { createNodeDisk } from '@trireme/adapter-disk';",
  "const fs = await import('fs');",
];
const refuse = (text: string): never => {
  console.error(`layers: a forbidden canary import was accepted, so the checker does not work: ${text}`);
  process.exit(1);
};
for (const text of canaries) {
  if (check({ owner: canaryPackage, path: 'src/canary.ts', text }, workspace.packages).length === 0) refuse(text);
}
const chicken = { owner: canaryPackage, path: 'src/chicken.ts', text: "import type { Egg } from './egg.ts';" };
const egg = { owner: canaryPackage, path: 'src/egg.ts', text: "export { type Chicken } from './chicken.ts';" };
if (circlesIn([chicken, egg]).length === 0) refuse('two files that import each other');

const violations = workspace.files.flatMap((file) => check(file, workspace.packages));
for (const { file, imported, rule } of violations) console.error(`${file}: '${imported}' ${rule}`);
const circles = circlesIn(workspace.files);
for (const circle of circles)
  console.error(`${circle.join(' <-> ')}: import each other; move what both need below them`);

const core = JSON.parse(readFileSync(join(root, 'tsconfig.core.json'), 'utf8')) as {
  include: string[];
  exclude: string[];
};
const unlisted = workspace.pureDirectories.filter(
  (directory) => !core.include.some((included) => directory === included || directory.startsWith(`${included}/`)),
);
const unexcluded = workspace.impureDirectories.filter((directory) => !core.exclude.includes(directory));
for (const directory of unlisted)
  console.error(`tsconfig.core.json: "include" lacks ${directory}, which is in a pure layer`);
for (const directory of unexcluded)
  console.error(`tsconfig.core.json: "exclude" lacks ${directory}, which is not in a pure layer`);

const failures = violations.length + circles.length + unlisted.length + unexcluded.length;
if (failures > 0) {
  console.error(`layers: ${failures} violation(s). The rules are in CONTRIBUTING.md under "Layers".`);
  process.exit(1);
}
console.log(
  `layers: ${workspace.files.length} files in ${workspace.packages.size} packages keep to their layers; ${canaries.length + 1} canaries refused`,
);
