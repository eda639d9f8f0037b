import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { askWorker } from './worker-thread.ts';

it('answers in a new thread while the idle one ends', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'trireme-worker-'));
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  onTestFinished(() => {
    vi.runAllTimers().useRealTimers();
    rmSync(directory, { recursive: true });
  });
  const program = join(directory, 'program.mjs');
  writeFileSync(
    program,
    `import { threadId } from 'node:worker_threads';
    import { answerQuestions } from '${new URL('worker-thread.ts', import.meta.url)}';
    answerQuestions(() => threadId);`,
  );
  const ask = askWorker<undefined, number>({ program, argv: [], purpose: 'name the thread' });
  const first = await ask(undefined);
  expect(await ask(undefined)).toBe(first);
  vi.advanceTimersByTime(60_000);
  expect(await ask(undefined)).toBeGreaterThan(first);
});
