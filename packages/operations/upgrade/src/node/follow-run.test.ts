import { utf8 } from '@trireme/base';
import { createVirtualTime } from '@trireme/testkit';
import { expect, it, vi } from 'vitest';
import type { ObservedCluster } from './driver/observe-cluster.ts';
import { followRecord } from './follow-run.ts';

it.each([true, false])('ends at once only if the record of another driver is that of a rival: %s', async (isRival) => {
  const body = utf8(
    JSON.stringify({ metadata: {}, data: { record: JSON.stringify({ id: 'other', beat: 1, lines: [] }) } }),
  );
  const observed = {
    api: () => ({ request: async () => ({ status: 200, headers: {}, body }) }),
  } as unknown as ObservedCluster;
  const [time, ended] = [createVirtualTime(0), vi.fn()];
  void followRecord(time, observed, 'own', vi.fn(), () => isRival).then(ended);
  await time.advance(5000);
  expect(ended).toHaveBeenCalledTimes(Number(isRival));
});
