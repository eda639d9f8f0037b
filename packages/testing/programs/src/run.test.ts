import { expect, it } from 'vitest';
import { run, start } from './run.ts';

it('returns exit code and output', async () => {
  expect(await run('sh', ['-c', 'cat; echo no >&2; exit 3'], { input: 'yes' })).toEqual({
    ...{ code: 3, stdout: 'yes', stderr: 'no\n' },
  });
  await expect(run('/nowhere/program', [])).rejects.toThrow('ENOENT');
});

it('kills a program that exceeds its time limit', async () => {
  expect((await run('sleep', ['3600'], { timeoutMs: 1 })).code).toBe(null);
});

it('ends a killed program whose child keeps the output open', async ({ onTestFinished }) => {
  const program = start('sh', ['-c', 'sleep 3600 & echo $!; wait']);
  const [pid] = await program.printed(/\d+/);
  onTestFinished(() => void process.kill(Number(pid)));
  expect((await program.stop('SIGKILL')).code).toBe(null);
});

it('waits for output until the program ends', async () => {
  const program = start('sh', ['-c', 'echo one; echo two; exec sleep 60']);
  expect((await program.printed(/t(w)o/))[1]).toBe('w');
  expect(await program.stop()).toEqual({ code: null, stdout: 'one\ntwo\n', stderr: '' });
  await expect(start('sh', ['-c', 'echo one; exit 2']).printed(/two/)).rejects.toThrow(
    /ended \(2\) before it printed \/two\/:\none/,
  );
});
