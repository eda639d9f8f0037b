import { hash } from 'node:crypto';
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { utf8 } from '@trireme/base';
import { silentLogger } from '@trireme/ports';
import { createVirtualTime } from '@trireme/testkit';
import { expect, it, onTestFinished } from 'vitest';
import { upgradePath, upgradePaths } from '../messages.ts';
import { createMachinePower } from './machine-power.ts';
import { upgradeFiles } from './part-files.ts';
import { checksumHeader, withUpgradeRoutes } from './part-routes.ts';

function createNode() {
  const directory = mkdtempSync(join(tmpdir(), 'upgrade-routes-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const power = createMachinePower('node', { exists: () => false, bootId: () => 'first', run: () => expect.fail() });
  const handler = withUpgradeRoutes({ time: createVirtualTime(), logger: silentLogger, power }, directory, () =>
    expect.fail(),
  );
  const ask = async (
    method: string,
    path: string,
    body: string,
    { sum = hash('sha256', body), organizations = ['system:masters'] } = {},
  ) => {
    const peer = { address: '10.0.0.1:1', certificate: { commonName: 'user', organizations, fingerprint: '' } };
    return (await handler({ method, path, headers: { [checksumHeader]: sum }, body: utf8(body) }, peer)).status;
  };
  return { ask, files: upgradeFiles(directory) };
}

it('stores a program only for an administrator, and only with its checksum', async () => {
  const { ask, files } = createNode();
  expect(await ask('PUT', upgradePaths.program, 'code', { organizations: [] })).toBe(403);
  expect(await ask('PUT', upgradePaths.program, 'cod', { sum: hash('sha256', 'code') })).toBe(400);
  expect(readdirSync(files.directory)).toEqual([]);
  expect(await ask('PUT', upgradePaths.program, 'code')).toBe(200);
  expect(readFileSync(files.archive, 'utf8')).toBe('code');
});

it('refuses an incomplete order', async () => {
  expect(await createNode().ask('POST', upgradePath, '{"type":"switch"}')).toBe(400);
});

it('takes a reboot only from an administrator', async () => {
  const order = JSON.stringify({ id: 'run', type: 'reboot', bootId: 'first' });
  expect(await createNode().ask('POST', upgradePaths.machine, order, { organizations: ['system:nodes'] })).toBe(403);
});
