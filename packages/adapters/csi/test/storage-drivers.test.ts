import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { PublishRequest } from '@trireme/ports';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { createStorageDrivers } from '../src/index.ts';
import { startPathDriver } from '../src/testing/index.ts';

const calls: [string, Record<string, unknown>][] = [];
let directory = '';
let server: Awaited<ReturnType<typeof startPathDriver>>;
let refusal: object | undefined;

beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'csi-test-'));
  server = await startPathDriver({
    name: 'directories.example.com',
    nodeId: 'host-7',
    socketPath: join(directory, 'csi.sock'),
    registrationSocket: join(directory, 'reg.sock'),
    directory,
    mount: async () => undefined,
    unmount: async () => undefined,
    onCall(method, request) {
      calls.push([method, request]);
      if (refusal) throw refusal;
    },
  });
});
afterAll(async () => {
  await server.stop();
  await rm(directory, { recursive: true, force: true });
});

const request: PublishRequest = {
  volumeId: 'v',
  stagingTargetPath: '/s',
  targetPath: '/nothing',
  publishContext: { device: 'on-host-7' },
  volumeContext: { a: 'b' },
  secrets: { password: 'x' },
  readonly: true,
  volumeCapability: { accessMode: 'SINGLE_NODE_WRITER', mount: { fsType: 'ext4', mountFlags: ['noatime'] } },
};

it('registers a driver and calls its node service', async () => {
  const drivers = createStorageDrivers();
  const info = await drivers.pluginInfo(join(directory, 'reg.sock'));
  expect(info).toMatchObject({ type: 'CSIPlugin', name: 'directories.example.com', supportedVersions: ['1.0.0'] });
  await drivers.notifyRegistration(join(directory, 'reg.sock'));
  expect(calls.at(-1)).toEqual(['NotifyRegistrationStatus', { pluginRegistered: true, error: '' }]);

  const driver = drivers.connect(info.endpoint);
  expect(await driver.nodeInfo()).toEqual({ nodeId: 'host-7', maxVolumesPerNode: 8, topology: {} });
  expect([...(await driver.capabilities())]).toEqual(['STAGE_UNSTAGE_VOLUME', 'EXPAND_VOLUME', 'GET_VOLUME_STATS']);
  expect(await driver.stats({ volumeId: 'v', volumePath: '/v' })).toEqual([
    { unit: 'BYTES', total: 100, used: 40, available: 60 },
  ]);
  await driver.stage(request);
  expect(calls.at(-1)?.[1]).toMatchObject({
    volumeCapability: {
      accessMode: { mode: 'SINGLE_NODE_WRITER' },
      mount: { fsType: 'ext4', mountFlags: ['noatime'] },
    },
    secrets: { password: 'x' },
  });
  await driver.expand({ ...request, volumePath: '/v', requiredBytes: 5_000_000_000 });
  expect(calls.at(-1)?.[1]).toMatchObject({ capacityRange: { requiredBytes: 5_000_000_000 } });
  driver.close();
});

it.each([
  [5, 'not-found', 'rpc error: code = NotFound desc = wrong'],
  [3, 'infeasible', 'rpc error: code = InvalidArgument desc = wrong'],
  [9, 'in-use', 'rpc error: code = FailedPrecondition desc = wrong'],
  [13, 'failed', 'rpc error: code = Internal desc = wrong'],
])('gives errors with the gRPC code %s as %s', async (code, expected, message) => {
  refusal = { code, details: 'wrong' };
  const driver = createStorageDrivers().connect(join(directory, 'csi.sock'));
  await expect(driver.stage(request)).rejects.toMatchObject({ code: expected, message });
  refusal = undefined;
  driver.close();
});
