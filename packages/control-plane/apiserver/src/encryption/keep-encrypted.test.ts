import { systemCiphers } from '@trireme/adapter-system';
import { fromUtf8, toBase64, utf8 } from '@trireme/base';
import { createMemoryKv, createVirtualTime } from '@trireme/testkit';
import { expect, it, vi } from 'vitest';
import { startTestServer } from '../testing/harness.ts';

it('reads a settled key once a minute, but encrypts a plain Secret within seconds', async () => {
  const time = createVirtualTime();
  const kv = createMemoryKv({ time });
  const range = vi.spyOn(kv, 'range');
  const ring = { current: toBase64(new Uint8Array(32).fill(1)) };
  const { server } = await startTestServer({
    kv,
    time,
    options: { encryption: { ciphers: systemCiphers, ring: () => ring } },
  });
  await time.advance(20_000);
  range.mockClear();
  await time.advance(120_000);
  expect(range.mock.calls.filter(([{ key }]) => fromUtf8(key) === '/trireme/encryption/key')).toHaveLength(2);

  const key = utf8('/registry/core/secrets/default/plain');
  const value = utf8(
    JSON.stringify({ kind: 'Secret', apiVersion: 'v1', metadata: { name: 'plain', namespace: 'default' } }),
  );
  await kv.txn({ success: [{ type: 'put', request: { key, value } }] });
  await time.advance(6000);
  expect(fromUtf8((await kv.range({ key })).kvs[0]?.value ?? value)).toMatch(/^k8s:enc:/);
  await server.stop();
});
