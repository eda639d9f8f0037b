import { mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { expect, it, onTestFinished } from 'vitest';
import { checkMovable, returnVolume, takeVolume } from './move-files.ts';

function fill(directory: string): void {
  mkdirSync(directory, { recursive: true });
  writeFileSync(`${directory}/rows`, directory);
}

function prepare() {
  const root = mkdtempSync(`${tmpdir()}/trireme-adopt-`);
  onTestFinished(() => rmSync(root, { recursive: true }));
  return { claim: 'a/b', from: `${root}/old`, to: `${root}/new` };
}

it('continues after the rename, and repeats both directions', () => {
  const move = prepare();
  fill(move.from);
  renameSync(move.from, move.to);
  for (const step of [takeVolume, takeVolume]) step(move);
  expect(() => fill(move.from)).toThrow('EEXIST');
  for (const step of [returnVolume, returnVolume]) step(move);
  expect(readFileSync(`${move.from}/rows`, 'utf8')).toBe(move.from);
});

it('refuses a volume that is missing, or in both places', async () => {
  const move = prepare();
  await expect(checkMovable(move)).rejects.toThrow('is missing');
  for (const step of [takeVolume, returnVolume]) expect(() => step(move)).toThrow('neither in');
  for (const path of [move.from, move.to]) fill(path);
  for (const step of [takeVolume, returnVolume]) expect(() => step(move)).toThrow('both');
});
