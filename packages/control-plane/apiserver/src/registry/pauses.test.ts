import { createVirtualTime } from '@trireme/testkit';
import { expect, it } from 'vitest';
import { configMap, startTestServer } from '../testing/harness.ts';

it.each([
  ['POST', 'application/json', 3],
  ['PATCH', 'application/apply-patch+yaml', 9],
])('a %s of a large object lets other events run between its steps', async (method, contentType, least) => {
  const virtual = createVirtualTime();
  let clockMs = 0;
  let turns = 0;
  const time = {
    ...virtual,
    // Work takes time, so each pause waits for the next turn.
    monotonic() {
      clockMs += 6;
      return virtual.monotonic() + clockMs;
    },
    soon(callback: () => void) {
      turns++;
      queueMicrotask(callback);
    },
  };
  const test = await startTestServer({ time });
  const turnsFor = async (name: string, sizeBytes: number): Promise<number> => {
    const before = turns;
    const headers = { 'content-length': String(sizeBytes), 'content-type': contentType };
    const body = configMap(name, { x: 'y'.repeat(sizeBytes) });
    const path = `/api/v1/namespaces/default/configmaps${method === 'POST' ? '' : `/${name}`}?fieldManager=test`;
    const { status } = await test.ask(method, path, body, { headers });
    expect(status).toBe(201);
    return turns - before;
  };
  const small = await turnsFor('small', 1000);
  expect((await turnsFor('large', 200_000)) - small).toBeGreaterThanOrEqual(least);
});
