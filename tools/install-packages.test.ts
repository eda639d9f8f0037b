import {
  chmodSync,
  copyFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { type Running, start } from '@trireme/programs';
import { expect, it, onTestFinished } from 'vitest';

const root = join(import.meta.dirname, '..');
const platform = `node-${process.platform}-${process.arch}`;

// Like npm ci, it first deletes all packages. It continues when the file `go` exists.
const fakeNpm = `#!/bin/sh
echo "start $$" >>npm.log
rm -rf node_modules
until [ -e go ]; do sleep 0.05; done
mkdir -p node_modules/${platform}/bin
printf '#!/bin/sh\\necho "node $*"\\n' >node_modules/${platform}/bin/node
chmod 755 node_modules/${platform}/bin/node
echo end >>npm.log
`;

/** A checkout without packages, with shell scripts as npm and node. */
function createCheckout() {
  const directory = mkdtempSync(join(tmpdir(), 'trireme-install-'));
  const running: Running[] = [];
  onTestFinished(async () => {
    writeFileSync(join(directory, 'go'), '');
    await Promise.all(running.map((each) => each.stop()));
    rmSync(directory, { recursive: true, force: true });
  });
  mkdirSync(join(directory, 'tools'));
  for (const file of ['trireme', 'tools/install-packages.sh']) copyFileSync(join(root, file), join(directory, file));
  mkdirSync(join(directory, 'bin'));
  writeFileSync(join(directory, 'bin/npm'), fakeNpm);
  for (const file of ['trireme', 'bin/npm']) chmodSync(join(directory, file), 0o755);
  writeFileSync(join(directory, 'package-lock.json'), '{}');
  const env = { PATH: `${join(directory, 'bin')}${delimiter}${process.env.PATH}` };
  const log = (): string =>
    existsSync(join(directory, 'npm.log'))
      ? readFileSync(join(directory, 'npm.log'), 'utf8').replaceAll(/ \d+/g, '')
      : '';
  return {
    directory,
    log,
    npmPid: () => Number(/start (\d+)\n$/.exec(readFileSync(join(directory, 'npm.log'), 'utf8'))?.[1]),
    go: () => writeFileSync(join(directory, 'go'), ''),
    trireme() {
      // `test` starts Node with the fewest steps.
      const program = start('./trireme', ['test'], { cwd: directory, env });
      running.push(program);
      return program;
    },
  };
}

const done = { code: 0, stdout: expect.stringMatching(/^node .*tools\/ci\/cli\.ts\n$/) };

it('installs packages once if several commands start at the same time', async () => {
  const { trireme, log, go } = createCheckout();
  const all = [trireme(), trireme(), trireme()];
  await expect.poll(log).toBe('start\n');
  go();
  for (const each of all) expect(await each.done).toMatchObject(done);
  expect(log()).toBe('start\nend\n');
  expect(await trireme().done).toMatchObject(done);
  expect(log()).toBe('start\nend\n');
});

it('ends npm on SIGTERM, and the next command installs', async () => {
  const { trireme, log, go, npmPid } = createCheckout();
  const first = trireme();
  await expect.poll(log).toBe('start\n');
  const pid = npmPid();
  await first.stop('SIGTERM');
  expect(() => process.kill(pid, 0)).toThrow('ESRCH');
  go();
  expect(await trireme().done).toMatchObject(done);
  expect(log()).toBe('start\nstart\nend\n');
});

it('waits for an npm that outlived its shell, then installs again', async () => {
  const { trireme, log, go } = createCheckout();
  const first = trireme();
  await expect.poll(log).toBe('start\n');
  void first.stop('SIGKILL');
  const second = trireme();
  await expect.poll(() => second.errors()).toContain('waiting for process');
  expect(log()).toBe('start\n');
  go();
  expect(await second.done).toMatchObject(done);
  expect(log()).toBe('start\nend\nstart\nend\n');
});

it.each([
  ['npm runs it', 'bin/npm'],
  ['it is installed', `node_modules/${platform}/bin/node`],
])('names the package of a library that the pinned Node.js lacks when %s', async (_, program) => {
  const { directory, trireme, go } = createCheckout();
  go();
  if (program !== 'bin/npm') await trireme().done;
  const failing = '#!/bin/sh\necho error while loading shared libraries: libatomic.so.1 >&2; exit 127\n';
  writeFileSync(join(directory, program), failing);
  expect(await trireme().done).toMatchObject({ code: 1, stderr: expect.stringContaining('Install libatomic1') });
});
