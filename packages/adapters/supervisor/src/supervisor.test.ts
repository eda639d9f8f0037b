import { mkdtempSync, readFileSync, rmSync, statSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createSystemTime } from '@trireme/adapter-system';
import { silentLogger, sleep } from '@trireme/ports';
import { createVirtualTime } from '@trireme/testkit';
import { afterEach, expect, it, onTestFinished } from 'vitest';
import { isAlive, startMarkOf } from './process-identity.ts';
import { readProcessTable } from './process-table.ts';
import { createSupervisor, type Supervisor } from './supervisor.ts';

const directories: string[] = [];
const supervisors: Supervisor[] = [];

afterEach(async () => {
  for (const supervisor of supervisors.splice(0)) await supervisor.stop(500);
  for (const directory of directories.splice(0)) rmSync(directory, { recursive: true, force: true });
});

function raise(directory = mkdtempSync(join(tmpdir(), 'trireme-supervisor-'))) {
  directories.push(directory);
  const tableFile = join(directory, 'table.json');
  const supervisor = createSupervisor({ time: createSystemTime(), logger: silentLogger }, { tableFile });
  supervisors.push(supervisor);
  const spec = { name: 'sleeper', command: 'sleep', args: ['600'], logFile: join(directory, 'sleeper.log') };
  const state = () => supervisor.states()[0];
  return { directory, tableFile, supervisor, spec, state };
}

it('starts a process, restarts it when it dies, and records both in its table', async () => {
  const { supervisor, spec, state, tableFile } = raise();
  supervisor.keep(spec);
  const first = state()?.pid ?? 0;
  expect(startMarkOf(first)).toBe(state()?.startMark);
  process.kill(first, 'SIGKILL');
  await expect.poll(() => state()).toMatchObject({ state: 'running', restarts: 1, lastEnd: 'SIGKILL' });
  expect(state()?.pid).not.toBe(first);
  expect(readProcessTable(tableFile)?.processes[0]).toEqual(state());
});

it('ends and forgets a process that is dropped', async () => {
  const { supervisor, spec, state, tableFile } = raise();
  supervisor.keep(spec);
  const { pid = 0, startMark = '' } = state() ?? {};
  await supervisor.drop(spec.name);
  expect([isAlive(pid, startMark), state(), readProcessTable(tableFile)?.processes]).toEqual([false, undefined, []]);
});

it('computes the command line again for each restart', async () => {
  const { supervisor, spec, state } = raise();
  let seconds = 600;
  supervisor.keepAs(spec.name, () => ({ ...spec, args: [String(seconds)] }));
  const argsOf = (pid = 0): string => readFileSync(`/proc/${pid}/cmdline`, 'utf8').replaceAll('\0', ' ').trim();
  await expect.poll(() => argsOf(state()?.pid)).toBe('sleep 600');
  seconds = 700;
  process.kill(state()?.pid ?? 0, 'SIGKILL');
  await expect.poll(() => state()).toMatchObject({ state: 'running', restarts: 1 });
  await expect.poll(() => argsOf(state()?.pid)).toBe('sleep 700');
});

it('adopts a running process of an earlier supervisor, and notices its end', async () => {
  const before = raise();
  before.supervisor.keep(before.spec);
  const pid = before.state()?.pid ?? 0;
  before.supervisor.release();
  const after = raise(before.directory);
  after.supervisor.keep(after.spec);
  expect(after.state()).toMatchObject({ state: 'running', pid, restarts: 0 });
  process.kill(pid, 'SIGKILL');
  await expect.poll(() => after.state()).toMatchObject({ state: 'running', restarts: 1 });
});

it('restarts the process of an earlier supervisor if its revision differs', async () => {
  const before = raise();
  before.supervisor.keep({ ...before.spec, revision: 'old' });
  const { pid = 0, startMark = '' } = before.state() ?? {};
  before.supervisor.release();
  const after = raise(before.directory);
  after.supervisor.keep({ ...after.spec, revision: 'new' });
  await expect.poll(() => after.state()).toMatchObject({ state: 'running', revision: 'new' });
  expect(isAlive(pid, startMark)).toBe(false);
});

it('ends its processes, and kills one that ignores SIGTERM', async () => {
  const { supervisor, spec, state } = raise();
  supervisor.keep({ ...spec, command: 'sh', args: ['-c', 'trap "" TERM; echo deaf; while :; do sleep 0.1; done'] });
  const { pid = 0, startMark = '' } = state() ?? {};
  await expect.poll(() => readFileSync(spec.logFile, 'utf8')).toBe('deaf\n');
  await supervisor.stop(200);
  expect(isAlive(pid, startMark)).toBe(false);
  expect(state()?.state).toBe('stopped');
});

it('rotates the logs of its processes', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'trireme-supervisor-'));
  directories.push(directory);
  const time = createVirtualTime();
  const logLimits = { mostBytes: 3, kept: 1 };
  const supervisor = createSupervisor(
    { time, logger: silentLogger },
    { tableFile: join(directory, 'table'), logLimits },
  );
  const logFile = join(directory, 'talker.log');
  supervisor.keep({ name: 'talker', command: 'sh', args: ['-c', 'echo hello; exec sleep 600'], logFile });
  onTestFinished(() => process.kill(supervisor.states()[0]?.pid ?? 0, 'SIGKILL') && supervisor.release());
  await expect.poll(() => readFileSync(logFile, 'utf8')).toBe('hello\n');
  await time.advance(10_000);
  await expect.poll(() => [statSync(logFile).size, readFileSync(`${logFile}.1`, 'utf8')]).toEqual([0, 'hello\n']);
});

it('records why a program cannot be started', async () => {
  const { supervisor, spec, state } = raise();
  supervisor.keep({ ...spec, command: '/no/such/program' });
  await expect.poll(() => state()?.lastEnd).toMatch(/cannot start: .*ENOENT/);
});

it('restarts a process while the disk is full, and writes its table when there is space', async () => {
  const { supervisor, spec, state, tableFile } = raise();
  supervisor.keep(spec);
  const unfinished = `${tableFile}.${process.pid}`;
  symlinkSync('/dev/full', unfinished);
  process.kill(state()?.pid ?? 0, 'SIGKILL');
  await expect.poll(() => state()).toMatchObject({ state: 'running', restarts: 1 });
  expect(readProcessTable(tableFile)?.processes[0]?.restarts).toBe(0);
  rmSync(unfinished);
  await expect.poll(() => readProcessTable(tableFile)?.processes[0]).toEqual(state());
});

it('does not take the end of a dropped process for that of its successor', async () => {
  const before = raise();
  before.supervisor.keep(before.spec);
  before.supervisor.release();
  const { supervisor, spec, state } = raise(before.directory);
  supervisor.keep(spec);
  await supervisor.drop(spec.name);
  supervisor.keep({ ...spec, args: ['60'] });
  // An adopted process is checked every 250 ms.
  await sleep(createSystemTime(), 300);
  expect(state()).toMatchObject({ state: 'running', restarts: 0 });
});
