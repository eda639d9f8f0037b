import { createVirtualTime } from '@trireme/testkit';
import { expect, it } from 'vitest';
import { parseRequestInfo } from '../request/request-info.ts';
import { createCohorts } from './cohorts.ts';

const pods = '/api/v1/namespaces/a/pods';
const leaseIn = (namespace: string) => `/apis/coordination.k8s.io/v1/namespaces/${namespace}/leases/a`;

function start() {
  const time = createVirtualTime();
  const join = createCohorts({ ...time, soon: (callback) => void time.after(1, callback) });
  const send = (method: string, path: string, bodyBytes = 100) =>
    join(parseRequestInfo(method, path, new URLSearchParams()), bodyBytes, true);
  return { time, send };
}

const sizesOf = (turns: readonly unknown[]) =>
  [...Map.groupBy(turns, (turn) => turn).values()].map(({ length }) => length);

it('starts writes of one kind together, up to a number and a size', async () => {
  const { time, send } = start();
  const mixed = Array.from({ length: 20 }, (_, i) => (i % 2 ? send('POST', pods) : send('PATCH', `${pods}/a`)));
  const large = Array.from({ length: 3 }, () => send('PUT', `${pods}/a`, 40_000));
  expect([sizesOf(mixed), sizesOf(large)]).toEqual([
    [8, 8, 2, 2],
    [2, 1],
  ]);
  expect([send('GET', '/readyz'), send('PUT', leaseIn('kube-system'))]).toEqual([undefined, undefined]);
  await Promise.all([...mixed, ...large, time.advance(5)]);
  expect(mixed).not.toContain(send('POST', pods));
});

it('lets only the heartbeats of a large cluster wait, for a tenth of a second', async () => {
  const { time, send } = start();
  const renew = () => send('PUT', leaseIn('kube-node-lease'));
  expect([renew(), renew()]).toEqual([undefined, undefined]);
  const sentMs = time.monotonic();
  const waits = Array.from({ length: 50 }, () => renew()?.then(() => time.monotonic() - sentMs));
  await time.advance(200);
  expect(new Set(await Promise.all(waits))).toEqual(new Set([101]));
  expect(renew()).toBeUndefined();
});

it('lets other writes wait while many heartbeats are late', async () => {
  const virtual = createVirtualTime();
  let workedMs = 0;
  const join = createCohorts({
    ...virtual,
    monotonic: () => virtual.monotonic() + workedMs,
    soon: (callback) => void virtual.after(1, callback),
  });
  const started: string[] = [];
  const send = (method: string, path: string) =>
    join(parseRequestInfo(method, path, new URLSearchParams()), 100, true)?.then(() => {
      workedMs += 1;
      started.push(method);
    });
  const renewals = Array.from({ length: 402 }, () => send('PUT', leaseIn('kube-node-lease')));
  await virtual.advance(100);
  await Promise.all([...renewals, send('POST', pods), virtual.advance(100)]);
  expect(started.indexOf('POST')).toBe(400);
});
