import { utf8 } from '@trireme/base';
import type { HttpTransport } from '@trireme/ports';
import { createVirtualTime } from '@trireme/testkit';
import { expect, it } from 'vitest';
import { removeMachine } from './leave-cluster.ts';

it.each([
  [5000, /^left$/],
  [Infinity, /Only 1 of 2 voters.*\n.*the server still runs/],
])('a member whose removal is refused for %d ms', async (refusedMs, result) => {
  const time = createVirtualTime();
  const untilMs = time.monotonic() + refusedMs;
  const transport: HttpTransport = {
    request: async () =>
      time.monotonic() < untilMs
        ? { status: 503, headers: {}, body: utf8('Only 1 of 2 voters would be active') }
        : { status: 200, headers: {}, body: utf8('{}') },
  };
  const ended = removeMachine(time, transport, '1', []).then(() => 'left', String);
  await time.advance(60_000);
  expect(await ended).toMatch(result);
});
