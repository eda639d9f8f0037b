import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buildDashboard } from '../../../tools/dashboard/build-dashboard.ts';

/** Builds the app from its sources into a directory that is removed at the end. */
export async function buildApp(): Promise<{ readonly directory: string } & Disposable> {
  const directory = mkdtempSync(join(tmpdir(), 'trireme-dashboard-app-'));
  await buildDashboard(directory);
  return { directory, [Symbol.dispose]: () => rmSync(directory, { recursive: true, force: true }) };
}
