import type { CriRuntime } from '@trireme/adapter-cri';
import { silentLogger } from '@trireme/ports';
import { createVirtualTime } from '@trireme/testkit';
import { expect, test } from 'vitest';
import { connectToRuntime } from './existing-runtime.ts';

/** Connects to a CRI-O that answers from `upAtMs` on. Returns its name, or the error. */
async function connect(upAtMs: number, driver: string): Promise<string> {
  const time = createVirtualTime();
  const startMs = time.monotonic();
  const runtime = {
    version: async () =>
      time.monotonic() - startMs < upAtMs ? Promise.reject(new Error('refused')) : { name: 'cri-o' },
    cgroupDriver: async () => driver,
    close: () => undefined,
  } as unknown as CriRuntime;
  const result = connectToRuntime({ time, logger: silentLogger }, '/crio.sock', runtime).then(
    ({ name }) => name,
    String,
  );
  await time.advance(60_000);
  return await result;
}

test.each([
  ['starts after the agent', 10_000, 'cgroupfs', /^cri-o$/],
  ['does not run', 100_000, 'cgroupfs', /\/crio\.sock: refused\. Start it/],
  ['leaves cgroups to systemd', 0, 'systemd', /needs cgroupfs\. Set cgroup_manager/],
])('a runtime that %s', async (_, upAtMs, driver, result) => {
  expect(await connect(upAtMs, driver)).toMatch(result);
});

test.each([
  ['docker', true],
  ['cri-o', undefined],
])('the images of %s are pinned: %s', async (name, pinned) => {
  const given = {
    version: async () => ({ name }),
    cgroupDriver: async () => undefined,
    listImages: async () => [{ id: 'app' }],
  } as unknown as CriRuntime;
  const { runtime } = await connectToRuntime({ time: createVirtualTime(), logger: silentLogger }, '/cri.sock', given);
  expect(await runtime.listImages()).toEqual([{ id: 'app', pinned }]);
});
