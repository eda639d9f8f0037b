import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { memberRecordFile } from '@trireme/membership/node';
import { silentLogger } from '@trireme/ports';
import { createVirtualTime } from '@trireme/testkit';
import { expect, it, onTestFinished } from 'vitest';
import { guardData } from './member-data.ts';

it('remembers the last long time without a run, also over a restart', async () => {
  const root = mkdtempSync(join(tmpdir(), 'trireme-member-data-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  writeFileSync(memberRecordFile(root), '{}');
  const time = createVirtualTime();
  const startAfter = async (ms: number) => {
    await time.advance(ms);
    const guard = await guardData({ time, logger: silentLogger }, { dataDir: root, join: [] }, { root });
    guard.record('');
    return guard.pause();
  };
  expect(await startAfter(1000)).toBeUndefined();
  expect(await startAfter(300_000)).toBeUndefined();
  const pause = { fromMs: time.now(), untilMs: time.now() + 3_600_000 };
  expect(await startAfter(3_600_000)).toEqual(pause);
  expect(await startAfter(60_000)).toEqual(pause);
});
