import type { ContainerRuntime } from '@trireme/ports';
import { expect, it } from 'vitest';
import { withDurablePulls } from './durable-images.ts';

it.each([
  [undefined, ['pull', 'sync']],
  [{ id: 'old' }, ['pull', 'sync']],
  [{ id: 'new' }, ['pull']],
])('syncs after a pull that replaces %o', async (former, expected) => {
  const calls: string[] = [];
  const runtime = { imageStatus: async () => former, pullImage: async () => calls.push('pull') && 'new' };
  await withDurablePulls(runtime as unknown as ContainerRuntime, async () => void calls.push('sync')).pullImage('a');
  expect(calls).toEqual(expected);
});
