import { utf8 } from '@trireme/base';
import { silentLogger, type WatchResponse } from '@trireme/ports';
import { createMemoryDisk, createPeerNetwork, createSeededRandom, createVirtualTime } from '@trireme/testkit';
import { MemoryLevel } from 'memory-level';
import { expect, it, onTestFinished } from 'vitest';
import { createMember } from '../create-member.ts';

it('reports progress to a watch that resumes ahead of the member only when the member has caught up', async () => {
  const time = createVirtualTime();
  const random = createSeededRandom(1);
  const member = await createMember({
    ...{ id: 1n, peers: [{ id: 1n, url: 'http://a' }], time, random, logger: silentLogger },
    disk: createMemoryDisk().attach(),
    level: () => new MemoryLevel<Uint8Array, Uint8Array>({ keyEncoding: 'view', valueEncoding: 'view' }),
    transport: createPeerNetwork({ time, random }).connect(1n),
  });
  onTestFinished(() => member.stop());
  await time.advanceUntil(() => member.isLeader(), 5_000);
  const stream = member.kv.watch({ key: utf8('watched'), startRevision: 4 });
  const responses = stream[Symbol.asyncIterator]();
  await responses.next();
  stream.requestProgress();
  const next = responses.next();
  const request = { key: utf8('other'), value: utf8('1') };
  for (let i = 0; i < 2; i++) await member.kv.txn({ success: [{ type: 'put', request }] });
  expect((await next).value).toEqual({ type: 'progress', revision: 3 } satisfies WatchResponse);
  stream.cancel();
});
