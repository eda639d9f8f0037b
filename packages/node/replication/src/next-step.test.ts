import { expect, it } from 'vitest';
import type { CopyFacts, DeviceState } from './copy-facts.ts';
import { nextStep } from './next-step.ts';

const copies = ['a', 'b'].map((node) => ({ node, id: 1 }));
const record = { port: 17_000, serial: 1, revision: 1, phase: 'ready', copies, retired: [] } as const;
const paired: DeviceState = {
  connection: 'connected',
  isPrimary: false,
  isPeerPrimary: false,
  disk: 'UpToDate',
  peerDisk: 'UpToDate',
  isFrozen: false,
  sizeBytes: 1,
};
const peer = { address: '192.0.2.2', isEncrypted: false, isReady: true };
const started: CopyFacts = {
  node: 'a',
  id: 1,
  diskBytes: 1,
  isConfirmed: false,
  isFormatted: false,
  mounts: [],
  offer: { address: '192.0.2.1', isEncrypted: false },
  assignment: { version: '1', record, secret: '', sizeBytes: 1, isBlock: false, rebuildBytesPerSecond: 1, peer },
  isStray: false,
  isWanted: false,
  sincePeerPrimaryMs: 0,
  pairedMs: 0,
  withoutPeerMs: 0,
  sinceFailureMs: 0,
};
const diskless = { isPrimary: true, disk: 'Diskless' } as const;

it.each<[string, Partial<DeviceState>, Partial<CopyFacts>, string | undefined]>([
  ['trusts an equal secondary at once', {}, {}, 'confirm'],
  ['doubts a primary that may have hung up', { isPeerPrimary: true }, { pairedMs: 10_000 }, undefined],
  ['trusts a primary that has answered a ping', { isPeerPrimary: true }, { pairedMs: 11_000 }, 'confirm'],
  ['learns nothing from a peer without a disk', { peerDisk: 'Diskless' }, {}, undefined],
  ["goes on with its peer's disk", diskless, { mounts: ['/pod'] }, undefined],
  [
    'gives up without a good disk',
    { ...diskless, peerDisk: 'Inconsistent', isFrozen: true },
    { mounts: ['/pod'] },
    'abort',
  ],
])('a connected copy %s', (_, device, facts, expected) => {
  const first = nextStep({ ...started, device: { ...paired, connection: 'standalone' } }, false);
  const link = first?.type === 'connect' ? first.link : undefined;
  expect(nextStep({ ...started, ...facts, link, device: { ...paired, ...device } }, false)?.type).toBe(expected);
});

it('thaws a device that froze during its demotion by a promotion', () => {
  const device = { ...paired, connection: 'standalone', peerDisk: 'DUnknown', isFrozen: true } as const;
  const steps = [true, false].map((mayWriteAlone) => nextStep({ ...started, device }, mayWriteAlone)?.type);
  expect(steps).toEqual(['promote', 'connect']);
});
