import { type StoreMemberInfo, silentLogger } from '@trireme/ports';
import { createVirtualTime } from '@trireme/testkit';
import { expect, it } from 'vitest';
import { keepPeerUrls, type PeerUrlDeps } from './keep-peer-urls.ts';

it.each([
  ['10.0.0.1:1', '10.0.0.2:1', '127.0.0.1:1', false],
  ['10.0.0.1:1', '10.0.0.2:1', '[::1]:1', false],
  ['127.0.0.1:1', '127.0.0.1:1/2', '10.0.0.1:1', true],
  ['127.0.0.1:1', '127.0.0.1:2', '127.0.0.1:3', true],
])('a member at %s beside one at %s that starts at %s stores that: %s', async (own, other, now, isStored) => {
  const time = createVirtualTime();
  const members = [own, other].map((each, at) => ({ id: BigInt(at + 1), peerUrls: [`https://${each}`] }));
  const stored: unknown[] = [];
  const store = {
    id: 1n,
    members: async () => members as unknown as StoreMemberInfo[],
    updateMember: async (_: bigint, change: unknown) => void stored.push(change),
  } as unknown as PeerUrlDeps['store'];
  const stop = new AbortController();
  void keepPeerUrls(
    { time, logger: silentLogger, store, peers: { seenAt: () => undefined } },
    `https://${now}`,
    stop.signal,
  );
  await time.advance(1500);
  stop.abort();
  expect(stored[0]).toEqual(isStored ? { peerUrls: [`https://${now}`] } : undefined);
});
