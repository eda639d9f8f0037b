import { mkdtempSync, readFileSync, rmSync, statSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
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
    const written = [-60_000, 60_000].map((ms) => systemCopyPorts.disk.wasWrittenAfter(directory, Date.now() + ms));
    expect(await Promise.all(written)).toEqual([true, false]);
    utimesSync(file, 1000, 1000);
    await systemCopyPorts.disk.settle(directory);
    expect(systemCopyPorts.disk.isEmpty(directory)).toBe(false);
    expect(statSync(file).blocks * 512).toBeLessThan(4 << 20);
    expect([statSync(file).mtimeMs, readFileSync(file).equals(content)]).toEqual([1_000_000, true]);
  },
);
