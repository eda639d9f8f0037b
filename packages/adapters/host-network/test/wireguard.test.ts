import { spawnSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { newWireGuardKey, wireGuardPublicKey } from '../src/index.ts';

const hasWg = spawnSync('wg', ['--version']).status === 0;
if (!hasWg) console.warn('SKIPPED: keys were not compared with those of wg, which is not installed.');

it.skipIf(!hasWg)('derives the public key that wg derives', () => {
  const key = newWireGuardKey();
  expect(wireGuardPublicKey(key)).toBe(spawnSync('wg', ['pubkey'], { input: key, encoding: 'utf8' }).stdout.trim());
});
