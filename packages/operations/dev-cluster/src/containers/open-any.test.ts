import { createVirtualTime } from '@trireme/testkit';
import { expect, it, vi } from 'vitest';
import { openAny } from './open-any.ts';

it('waits for a paused node only once, and closes its late connection', async () => {
  const time = createVirtualTime();
  const [late, good] = [{ destroy: vi.fn() }, { destroy: vi.fn() }];
  const paused = Promise.withResolvers<typeof late>();
  const nodes = new Map(Object.entries({ a: 1, b: 2 }));
  const open = () => openAny(time, nodes, async (node) => (node === 'a' ? paused.promise : good));
  const first = open();
  await time.advance(2000);
  expect(await first).toBe(good);
  expect(await open()).toBe(good);
  paused.resolve(late);
  await time.settle();
  expect(late.destroy).toHaveBeenCalledOnce();
});
