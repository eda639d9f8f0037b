import { utf8 } from '@trireme/base';
import { silentLogger } from '@trireme/ports';
import { configmaps } from '@trireme/schema/resources';
import { createMemoryKv, createVirtualTime } from '@trireme/testkit';
import { expect, it, onTestFinished } from 'vitest';
import { configMap, startTestServer } from '../testing/harness.ts';
import { objectKey } from './keys.ts';
import { ObjectFeed } from './object-feed.ts';

/** One server sees the revisions 2 to 6, and another starts afterwards. */
async function restart(historySize: number) {
  const time = createVirtualTime();
  const kv = createMemoryKv({ time });
  const start = async (size: number) => {
    const feed = new ObjectFeed({ kv, time, logger: silentLogger }, size);
    onTestFinished(() => feed.stop());
    await time.settle();
    return async (revision: number) => {
      await Promise.all([feed.recall(configmaps, revision), feed.recall(configmaps, revision), time.settle()]);
      const seen: unknown[] = [];
      feed.cache(configmaps).subscribe(
        {
          event: ({ type, stored, before }) => seen.push([type, stored.key, stored.revision, before?.revision]),
          lost: () => undefined,
        },
        revision,
      )();
      return seen;
    };
  };
  const first = await start(100);
  const key = utf8(objectKey(configmaps, 'default', 'a'));
  const put = { type: 'put', request: { key, value: utf8('{}') } } as const;
  const other = { ...put, request: { ...put.request, key: utf8('/registry/pods/default/a') } };
  for (const op of [put, put, { type: 'delete-range', request: { key } } as const, put, other])
    await kv.txn({ success: [op] });
  return { kv, first, second: await start(historySize) };
}

it('gives a watch the same events after a restart', async () => {
  const { first, second } = await restart(100);
  for (const revision of [5, 3, 1, 2]) expect(await second(revision)).toEqual(await first(revision));
  expect(await second(1)).toHaveLength(4);
});

it('ends a watch with a bookmark when its server stops', async () => {
  const test = await startTestServer();
  const watch = await test.watch('/api/v1/pods?watch=true&allowWatchBookmarks=true');
  const { json } = await test.ask('POST', '/api/v1/namespaces/default/configmaps', configMap('a'));
  await test.server.stop();
  expect(await watch.take()).toMatchObject([
    { type: 'BOOKMARK', object: { metadata: { resourceVersion: json.metadata?.resourceVersion } } },
  ]);
});

it('lets a watch expire if its events are too many, or compacted', async () => {
  const small = await restart(2);
  await expect(small.second(1)).rejects.toThrow('too old');
  expect(await small.second(4)).toHaveLength(1);
  const { kv, second } = await restart(100);
  await kv.compact(5);
  await expect(second(2)).rejects.toThrow('too old');
});
