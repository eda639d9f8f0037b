import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { silentLogger } from '@trireme/ports';
import { createVirtualTime } from '@trireme/testkit';
import { expect, it, onTestFinished } from 'vitest';
import {
  allowFirstStart,
  checkData,
  type PartData,
  readDataRecord,
  recordData,
  recordRefusal,
  waitForData,
} from './data-record.ts';
import type { FoundData } from './judge-data.ts';
import { removeService, serviceFiles, writeService } from './service-files.ts';
import { unitFile } from './unit-file.ts';

const owner = { id: 'a/1', name: 'm1', clusterName: 'home', age: 5 };
const whole = { type: 'whole', ...owner } as const;
const absent = { type: 'absent' } as const;

function machine() {
  const root = mkdtempSync(join(tmpdir(), 'trireme-record-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  mkdirSync(join(root, 'etc/trireme'), { recursive: true });
  const dataOf = (found: FoundData, token?: string): PartData => ({
    part: 'server',
    directory: '/mnt/ssd',
    root,
    token,
    find: async () => found,
  });
  return { root, dataOf };
}

it.each<[string, FoundData, string | undefined, RegExp]>([
  ['its own data', whole, 'old', /"start"/],
  ['data that is ahead of the record', { ...whole, age: 6 }, undefined, /"start"/],
  ['a restore', { type: 'noted' }, undefined, /"start"/],
  ['nothing', absent, undefined, /member m1 of the cluster home: it is not in \/mnt\/ssd\. Mount.*backup restore/],
  ['nothing, with the token of the last start', absent, 'old', /"wait"/],
  ['nothing, with a new token', absent, 'new', /"join","isOutdated":false/],
  ['a part', { type: 'damaged', problem: 'log/ is missing' }, 'old', /"wait".*log\/ is missing/],
  ['another member', { ...whole, id: 'b/1', name: 'm2' }, 'new', /holds another one, the member m2.*server\.identity/],
  ['an older copy', { ...whole, age: 4 }, 'old', /"wait".*replaced by an older copy/],
  ['an older copy, with a new token', { ...whole, age: 4 }, 'new', /"join","isOutdated":true/],
])('a server that has run before finds %s', async (_, found, token, verdict) => {
  const { dataOf } = machine();
  expect(await checkData(dataOf(found, token))).toEqual({ type: 'start' });
  recordData(dataOf(whole, 'old'), owner);
  // A start without a token keeps the former one in the record.
  recordData(dataOf(whole), owner);
  expect(JSON.stringify(await checkData(dataOf(found, token)))).toMatch(verdict);
});

it('a damaged record and an unreadable directory never mean a new cluster', async () => {
  const { root, dataOf } = machine();
  writeFileSync(serviceFiles('server', root).record, '{"id');
  expect((await checkData(dataOf(absent, 'old'))).type).toBe('wait');
  expect((await checkData(dataOf(whole))).type).toBe('start');
  expect(await checkData({ ...dataOf(whole), find: () => Promise.reject(new Error('EIO')) })).toMatchObject({
    problem: expect.stringContaining('cannot be read (EIO)'),
  });
});

it('the service of setup starts on an empty directory only after setup has allowed it', async () => {
  const { root, dataOf } = machine();
  const unit = unitFile({ part: 'server', command: ['t'], environment: {}, environmentFile: '/e', revision: '1' });
  writeService(serviceFiles('server', root), unit, '', undefined);
  // An upgrade from 0.3 leaves this state.
  expect((await checkData(dataOf(whole))).type).toBe('start');
  expect((await checkData(dataOf(absent))).type).toBe('wait');
  allowFirstStart('server', root);
  expect((await checkData(dataOf(absent))).type).toBe('start');
  recordData(dataOf(whole), owner);
  allowFirstStart('server', root);
  expect((await checkData(dataOf(absent))).type).toBe('wait');
});

it('waits until the disk appears, and a start clears the last refusal', async () => {
  const { root, dataOf } = machine();
  recordData(dataOf(whole), owner);
  recordRefusal(dataOf(whole), new Error('it is a copy'));
  expect(readDataRecord('server', root)?.refusal?.message).toContain('it is a copy');
  const time = createVirtualTime();
  let verdict: unknown;
  const find = async () => (time.monotonic() < mountedMs ? absent : whole);
  const mountedMs = time.monotonic() + 600_000;
  void waitForData({ time, logger: silentLogger }, { ...dataOf(whole), find }).then((result) => (verdict = result));
  await time.advanceUntil(() => verdict !== undefined, 610_000, 'the start');
  expect(verdict).toEqual({ type: 'start', hasWaited: true });
  recordData(dataOf(whole), owner);
  expect(readDataRecord('server', root)?.refusal).toBeUndefined();
});

it('a unit needs the mount of its data, and a late mount starts it', () => {
  const { root } = machine();
  const files = serviceFiles('agent', root);
  const data = { directory: '/mnt/my-ssd/a b', mountPoint: '/mnt/my-ssd' };
  const text = unitFile({ part: 'agent', command: ['t'], environment: {}, environmentFile: '/e', data });
  expect(text).toContain('\nRequiresMountsFor="/mnt/my-ssd/a b"\n');
  writeService(files, text, '', undefined);
  const units = join(root, 'etc/systemd/system');
  expect(readdirSync(join(units, 'mnt-my\\x2dssd.mount.wants'))).toEqual([files.unitName]);
  removeService(files);
  expect(readdirSync(units, { recursive: true })).toEqual(['multi-user.target.wants']);
});
