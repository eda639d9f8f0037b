import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { homeOf } from '../home.ts';
import { startKeeper } from './start-keeper.ts';

it('reports that the keeper has ended, with the last lines of its log', async () => {
  const root = mkdtempSync(join(tmpdir(), 'trireme-keeper-'));
  vi.stubEnv('TRIREME_HOME', root);
  onTestFinished(() => {
    vi.unstubAllEnvs();
    rmSync(root, { recursive: true, force: true });
  });
  const home = homeOf('c');
  mkdirSync(home.logs, { recursive: true });
  mkdirSync(home.run);
  writeFileSync(home.specFile, '{}');
  writeFileSync(home.daemonLog, 'from an earlier day\n');
  const keeper = await startKeeper({ node: 'sh', args: ['-c', 'echo no secrets >&2; exit 3'] }, home, 'c');
  expect(keeper.fresh).toBe(true);
  await expect(keeper.check()).rejects.toThrow('ended (exit 3). Its log ends:\nno secrets\nCorrect that');
});
