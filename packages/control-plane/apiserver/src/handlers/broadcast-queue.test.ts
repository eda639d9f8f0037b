import { createVirtualTime } from '@trireme/testkit';
import { expect, it, onTestFinished } from 'vitest';
import { configMap, startTestServer } from '../testing/harness.ts';
import { watchesPerTurn } from './broadcast-queue.ts';

it('gives each of many watches its own events in order, although their turns come between the writes', async () => {
  const virtual = createVirtualTime();
  const time = Object.assign(virtual, { soon: (callback: () => void) => void virtual.after(20, callback) });
  const test = await startTestServer({ time });
  onTestFinished(() => test.server.stop());
  const path = '/api/v1/namespaces/default/configmaps';
  const opening = Array.from({ length: 6 * watchesPerTurn }, (_, i) =>
    test.watch(`${path}?watch=true&labelSelector=not!=${(i >> 1) % 4}`),
  );
  await time.advance(100);
  const watches = await Promise.all(opening);
  const names = [...'01234567'];
  for (const name of names)
    await Promise.all([test.ask('POST', path, configMap(name, {}, { labels: { not: name } })), time.advance(40)]);
  const take = () =>
    Promise.all(watches.map(async (watch) => (await watch.take()).map(({ object }) => object?.metadata?.name)));
  const early = await take();
  await time.advance(1000);
  const late = await take();
  expect(late.some(({ length }) => length > 1)).toBe(true);
  for (const [i, events] of early.entries())
    expect([...events, ...(late[i] ?? [])]).toEqual(names.toSpliced((i >> 1) % 4, 1));
});
