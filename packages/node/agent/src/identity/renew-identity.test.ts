import { utf8 } from '@trireme/base';
import { createCa, issue } from '@trireme/pki';
import { type HttpTransport, silentLogger, type Time } from '@trireme/ports';
import { expect, it } from 'vitest';
import type { NodeIdentity } from './node-identity.ts';
import { createNodeKey, createNodeKeys } from './node-keys.ts';
import { keepRenewed } from './renew-identity.ts';

it("a node renews soon again while a server's clock is ahead, and stops when its certificates are valid", async () => {
  const nowMs = Date.UTC(2030, 0, 1);
  const address = '10.0.0.1';
  const ca = await createCa({ subject: { commonName: 'test' }, validDays: 3650, nowMs });
  const certificates = async (aheadDays: number) => {
    const { certificatePem } = await issue(ca, {
      subject: { commonName: 'system:node:n1' },
      usages: ['client', 'server'],
      names: { ips: [address] },
      validDays: 365,
      nowMs: nowMs + aheadDays * 86_400_000,
    });
    return { kubeletClient: certificatePem, kubeletServing: certificatePem };
  };
  const keys = await createNodeKeys(await createNodeKey());
  const identity = { nodeName: 'n1', keys, ...(await certificates(400)) } as NodeIdentity;
  const answers = [await certificates(400), await certificates(400), await certificates(400), await certificates(0)];
  const transport = {
    request: async () => ({ status: 200, headers: {}, body: utf8(JSON.stringify(answers.shift())) }),
  } as HttpTransport;
  const stop = new AbortController();
  const pauses: number[] = [];
  const time = {
    now: () => nowMs,
    after(delayMs, run) {
      if (pauses.push(delayMs) === 5) queueMicrotask(() => stop.abort());
      else queueMicrotask(run);
      return { cancel() {} };
    },
  } as Time;
  await keepRenewed(
    { transport, time, logger: silentLogger },
    { current: () => identity, change: (part) => Object.assign(identity, part) },
    { address, trustId: () => undefined, failed: () => expect.unreachable() },
    stop.signal,
  );
  expect(pauses).toEqual([5000, 10_000, 20_000, 5000, 5000]);
  expect(answers).toEqual([]);
});
