import { type PeerTransport, silentLogger } from '@trireme/ports';
import { createVirtualTime } from '@trireme/testkit';
import { expect, it } from 'vitest';
import { findMovedPeers } from './find-moved-peers.ts';

it('tells two running copies of a member from a member that has moved', async () => {
  const time = createVirtualTime();
  let connect: (from: bigint, host: string) => void = () => undefined;
  const inner: Partial<PeerTransport> = {
    setPeers() {},
    onConnect(handler) {
      connect = handler;
    },
  };
  const transport = findMovedPeers(inner as PeerTransport, { time, logger: silentLogger });
  for (const last of [2, 9, 9, 9, 9, 9, 2]) connect(2n, `10.0.0.${last}`);
  expect(transport.copiesOf(2n)).toEqual([]);
  for (const last of [9, 2, 9]) connect(2n, `10.0.0.${last}`);
  expect(transport.copiesOf(2n)).toEqual(['10.0.0.2', '10.0.0.9']);
  await time.advance(60_000);
  expect(transport.copiesOf(2n)).toEqual([]);
});
