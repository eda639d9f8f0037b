import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { expect, it, onTestFinished } from 'vitest';
import { bundledNotices } from '../pack/third-party-licenses.ts';
import { buildDashboard } from './build-dashboard.ts';

it('builds a first view of at most 60 kB with gzip, from libraries that have a license text', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'trireme-dashboard-'));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  writeFileSync(join(directory, 'of-another-build.js'), '');
  const { firstView, inputs } = await buildDashboard(directory);
  const bytes = firstView.reduce((sum, name) => sum + gzipSync(readFileSync(join(directory, name))).length, 0);
  expect(bytes).toBeLessThanOrEqual(60_000);
  const page = readFileSync(join(directory, 'index.html'), 'utf8');
  expect([...page.matchAll(/(?:src|href)="\.\/([^"]+)"/g)].map(([, name]) => name).sort()).toEqual(
    firstView.slice(1).sort(),
  );
  expect(readdirSync(directory)).not.toContain('of-another-build.js');
  const libraries = bundledNotices('/', inputs).map(({ title }) => title.split(' ')[0]);
  expect(libraries).toEqual(expect.arrayContaining(['preact', 'lucide', 'uplot', '@xterm/xterm', '@codemirror/view']));
});
