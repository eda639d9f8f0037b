import {
  mkdirSync,
  mkdtempSync,
  readFileSync,
  realpathSync,
  rmSync,
  statSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { ResticRunner } from '@trireme/adapter-restic';
import { expect, it, onTestFinished } from 'vitest';
import { systemCopyPorts } from './copy-ports.ts';

it.skipIf(process.platform !== 'linux')(
  'turns the zeros of a download into holes, and keeps content and time',
  async () => {
    const directory = mkdtempSync(join(tmpdir(), 'trireme-holes-'));
    onTestFinished(() => rmSync(directory, { recursive: true }));
    const [file, content] = [join(directory, 'a disk.img'), Buffer.alloc(20 << 20).fill('data', 0, 4)];
    expect(systemCopyPorts.disk.isEmpty(directory)).toBe(true);
    writeFileSync(file, content);
    utimesSync(file, 1000, 1000);
    await systemCopyPorts.disk.settle(directory);
    expect(systemCopyPorts.disk.isEmpty(directory)).toBe(false);
    expect(statSync(file).blocks * 512).toBeLessThan(4 << 20);
    expect([statSync(file).mtimeMs, readFileSync(file).equals(content)]).toEqual([1_000_000, true]);
  },
);

it.skipIf(process.platform !== 'linux')('copies the files of a volume whose directory is a link', async () => {
  const directory = realpathSync(mkdtempSync(join(tmpdir(), 'trireme-link-')));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const [real, link] = [join(directory, 'disk/data'), join(directory, 'pvc-1')];
  mkdirSync(real, { recursive: true });
  writeFileSync(join(real, 'rows'), 'precious');
  symlinkSync(real, link);
  const saved: string[] = [];
  const run: ResticRunner = async ({ args, cwd }) => {
    if (cwd) saved.push(join(cwd, args.at(-1) ?? ''));
    return { code: 0, stdout: 'restic 0.14.0', stderr: '' };
  };
  const options = { cacheDirectory: directory, signal: new AbortController().signal, run };
  const restic = systemCopyPorts.resticOf({ url: '/nas', password: '', credentials: {} }, options);
  await restic.saveDirectory(link, { host: 'shop', tags: {} });
  expect(saved).toEqual([real]);
});

it.skipIf(process.platform !== 'linux')('tells a mount inside a directory from one on it', async () => {
  const { hasMountInside } = systemCopyPorts.disk;
  expect([await hasMountInside('/dev'), await hasMountInside('/dev/pts')]).toEqual([true, false]);
});
