import { expect, it } from 'vitest';
import { mustRun, runCommand } from './run-command.ts';

const node = process.execPath;

it('passes input, and returns the output and the code', async () => {
  const script = 'process.stdin.pipe(process.stdout); console.error(" no "); process.exitCode = 3;';
  expect(await runCommand(node, ['-e', script], { stdin: 'text\n' })).toEqual({
    code: 3,
    stdout: 'text\n',
    stderr: 'no',
  });
});

it('ignores input that the program does not read', async () => {
  expect(await runCommand(node, ['-e', ''], { stdin: 'x'.repeat(1_000_000) })).toMatchObject({ code: 0 });
});

it('kills a program that exceeds its time', async () => {
  expect(await runCommand(node, ['-e', 'setInterval(() => undefined, 1000)'], { timeoutMs: 50 })).toMatchObject({
    code: 137,
    stderr: 'killed after its time limit of 0.05 s',
  });
});

it('does not blame the time limit for another signal', async () => {
  expect(await runCommand(node, ['-e', 'process.kill(process.pid, "SIGKILL")'])).toMatchObject({
    code: 137,
    stderr: '',
  });
});

it('reports a missing program with code 127', async () => {
  expect(await runCommand('/no/such/program', [])).toMatchObject({ code: 127 });
});

it('throws if a program that must succeed fails', async () => {
  await expect(mustRun(node, ['-e', 'console.error("broken"); process.exitCode = 2;'])).rejects.toThrow(
    /it ended with 2: broken$/,
  );
  await expect(mustRun(node, ['-p', '1'])).resolves.toBe('1\n');
});
