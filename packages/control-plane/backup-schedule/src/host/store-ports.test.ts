import type { SharedSecrets } from '@trireme/membership/host';
import { foundedClusterId, type Kv, KvError } from '@trireme/ports';
import { createMemoryKv, createVirtualTime } from '@trireme/testkit';
import { expect, it } from 'vitest';
import { storePorts } from './store-ports.ts';

it('gives all members the id of the last restore, also those that joined under 0.3', async () => {
  const time = createVirtualTime();
  const data = createMemoryKv({ time });
  const idOn = async (clusterId: bigint): Promise<string> => {
    const range: Kv['range'] = async (request) => {
      const answer = await data.range(request);
      return { ...answer, header: { ...answer.header, clusterId } };
    };
    const shared = { kv: { range, txn: (request) => data.txn(request) } } as SharedSecrets;
    return storePorts(time, { isLeader: () => true }, shared).store.id();
  };
  expect(await idOn(foundedClusterId)).toBe(String(foundedClusterId));
  expect([await idOn(7n), await idOn(foundedClusterId)]).toEqual(['7', '7']);
  expect([await idOn(8n), await idOn(foundedClusterId)]).toEqual(['8', '8']);
});

it('names the action that a store without a leader has refused', async () => {
  const range: Kv['range'] = () => Promise.reject(new KvError('unavailable', 'there is no leader'));
  const { store } = storePorts(createVirtualTime(), { isLeader: () => false }, { kv: { range } } as SharedSecrets);
  await expect(store.confirm()).rejects.toMatchObject({
    code: 'no-majority',
    message: 'use the store: there is no leader',
  });
});
