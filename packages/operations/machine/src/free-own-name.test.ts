import { messageOf, utf8 } from '@trireme/base';
import type { HttpTransport } from '@trireme/ports';
import { createVirtualTime } from '@trireme/testkit';
import { expect, it } from 'vitest';
import { freeOwnName } from './free-own-name.ts';

it.each([
  ['is gone', '10.0.2.15', false, /^deleted$/],
  ['runs', '10.0.2.15', true, /runs on another machine.*--node-name.*switch it off/],
  ['has another address', '10.0.0.7', false, /^kept$/],
])('the Node with the name of a new machine %s', async (_, address, runs, expected) => {
  const time = createVirtualTime();
  const startMs = time.now();
  let state = 'kept';
  const transport: HttpTransport = {
    async request({ method }) {
      if (method === 'DELETE') state = 'deleted';
      const renewTime = new Date(runs && time.now() >= startMs + 10_000 ? time.now() : startMs).toISOString();
      const object = { spec: { renewTime }, status: { addresses: [{ type: 'InternalIP', address }] } };
      return { status: 200, headers: {}, body: utf8(JSON.stringify(object)) };
    },
  };
  const result = freeOwnName({ time, transport }, 'm2', ['10.0.2.15']).then(() => state, messageOf);
  await time.advance(20_000);
  expect(await result).toMatch(expected);
});
