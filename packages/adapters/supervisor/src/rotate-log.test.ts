import { type ChildProcess, spawn } from 'node:child_process';
import { closeSync, mkdirSync, mkdtempSync, openSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { homeOf } from '@trireme/dev-cluster';
import { bundledProgram } from '@trireme/programs';
import { expect, it, onTestFinished, vi } from 'vitest';
import { rotateLog } from './rotate-log.ts';

const limits = { mostBytes: 100, kept: 2 };

function directoryForTest(): string {
  const directory = mkdtempSync(join(tmpdir(), 'trireme-logs-'));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  return directory;
}

/** Appends each line that it gets to the log, like a process whose output is the log. */
function writerOf(file: string): ChildProcess {
  const log = openSync(file, 'a');
  const writer = spawn('cat', { stdio: ['pipe', log, log] });
  closeSync(log);
  onTestFinished(() => void writer.kill());
  return writer;
}

it('rotates a large log, keeps a few old ones, and its writer continues in the empty file', async () => {
  const file = join(directoryForTest(), 'a.log');
  const writer = writerOf(file);
  const texts = ['one', 'two', 'three'].map((word) => `${word} ${'.'.repeat(100)}\n`);
  for (const text of texts) {
    writer.stdin?.write(text);
    await expect.poll(() => readFileSync(file, 'utf8')).toBe(text);
    await rotateLog(file, limits);
    expect([statSync(file).size, readFileSync(`${file}.1`, 'utf8')]).toEqual([0, text]);
  }
  expect(readFileSync(`${file}.2`, 'utf8')).toBe(texts[1]);
  expect(() => statSync(`${file}.3`)).toThrow('ENOENT');
});

it('does nothing for a small or a missing log', async () => {
  const file = join(directoryForTest(), 'a.log');
  await rotateLog(file, limits);
  writeFileSync(file, 'small');
  await rotateLog(file, limits);
  expect(readFileSync(file, 'utf8')).toBe('small');
  expect(() => statSync(`${file}.1`)).toThrow('ENOENT');
});

it('`logs -f` continues after a rotation', async () => {
  const root = directoryForTest();
  vi.stubEnv('TRIREME_HOME', root);
  onTestFinished(() => void vi.unstubAllEnvs());
  const home = homeOf('followed');
  mkdirSync(home.logs, { recursive: true });
  writeFileSync(home.specFile, JSON.stringify({ name: 'followed', members: [], nodes: [] }));
  const file = join(home.logs, 'up.log');
  const writer = writerOf(file);

  const reader = spawn(process.execPath, [bundledProgram(), 'logs', 'up', '-f', '--name', 'followed']);
  onTestFinished(() => void reader.kill());
  let seen = '';
  reader.stdout.setEncoding('utf8').on('data', (text: string) => {
    seen += text;
  });
  const before = `before ${'.'.repeat(100)}\n`;
  writer.stdin?.write(before);
  await expect.poll(() => seen).toBe(before);
  await rotateLog(file, limits);
  writer.stdin?.write('after\n');
  await expect.poll(() => seen).toBe(`${before}after\n`);
});
