import { messageOf, utf8 } from '@trireme/base';
import type { HttpTransport } from '@trireme/ports';
import { createVirtualTime } from '@trireme/testkit';
import { expect, it } from 'vitest';
import { freeOwnName } from './free-own-name.ts';

it.each([
  ['is gone', '10.0.2.15', false, 200, /^deleted$/],
  ['has no lease', '10.0.2.15', false, 404, /^deleted$/],
  ['has a lease that cannot be read', '10.0.2.15', true, 503, /^find out whether the node m2 still runs/],
  ['runs', '10.0.2.15', true, 200, /runs on another machine.*--node-name.*switch it off/],
  ['has another address', '10.0.0.7', false, 200, /^kept$/],
])('the Node with the name of a new machine %s', async (_, address, runs, leaseStatus, expected) => {
  const time = createVirtualTime();
  const startMs = time.now();
  let state = 'kept';
  const transport: HttpTransport = {
    async request({ method, path }) {
      if (path.includes('/leases/') && leaseStatus !== 200) return { status: leaseStatus, headers: {}, body: utf8('') };
      if (method === 'DELETE') state = 'deleted';
      const renewTime = new Date(runs && time.now() >= startMs + 10_000 ? time.now() : startMs).toISOString();
      const object = { metadata: {}, spec: { renewTime }, status: { addresses: [{ type: 'InternalIP', address }] } };
      return { status: 200, headers: {}, body: utf8(JSON.stringify(object)) };
    },
  };
  const result = freeOwnName({ time, transport }, 'm2', ['10.0.2.15']).then(() => state, messageOf);
  await time.advance(20_000);
  expect(await result).toMatch(expected);
});
