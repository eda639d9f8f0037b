import type { ApiClient } from '@trireme/client';
import type { SuspendedNode } from '@trireme/kubelet/host';
import { silentLogger } from '@trireme/ports';
import { createVirtualTime } from '@trireme/testkit';
import { expect, it } from 'vitest';
import { suspendNode } from './suspend-node.ts';

const never = new Promise<never>(() => undefined);

it.each([
  ['has ended', Promise.resolve(), 3000],
  ['still waits for its requests', never, 6000],
])('turns to the pods within seconds if no server answers and the kubelet %s', async (_, kubeletEnd, expectedMs) => {
  const time = createVirtualTime();
  const startedMs = time.monotonic();
  const client = { resource: () => ({ patch: () => never }) } as unknown as ApiClient;
  let listedAfterMs: number | undefined;
  const listContainers = async () => {
    listedAfterMs = time.monotonic() - startedMs;
    return [];
  };
  const node = { name: 'n1', runtime: { listPodSandboxes: async () => [], listContainers } };
  const deps = { time, logger: silentLogger, client };
  void suspendNode(deps, node as unknown as SuspendedNode, kubeletEnd, startedMs + 25_000);
  await time.advance(25_000);
  expect(listedAfterMs).toBe(expectedMs);
});
