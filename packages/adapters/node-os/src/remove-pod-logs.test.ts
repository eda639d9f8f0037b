import { mkdirSync, mkdtempSync, readdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { removePodLogs } from './remove-pod-logs.ts';

it('removes the logs of the pods of one node, and keeps those of others', () => {
  const root = mkdtempSync(join(tmpdir(), 'trireme-logs-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const log = join(root, 'log');
  mkdirSync(join(root, 'node/kubelet/pods/uid-1'), { recursive: true });
  mkdirSync(join(log, 'containers'), { recursive: true });
  for (const uid of ['uid-1', 'uid-2']) {
    const directory = join(log, 'pods', `default_web_${uid}`, 'app');
    mkdirSync(directory, { recursive: true });
    writeFileSync(join(directory, '0.log'), 'x');
    symlinkSync(join(directory, '0.log'), join(log, 'containers', `web-${uid}.log`));
  }
  removePodLogs(join(root, 'none'), log);
  expect(readdirSync(join(log, 'pods'))).toHaveLength(2);
  removePodLogs(join(root, 'node'), log);
  expect(readdirSync(join(log, 'pods'))).toEqual(['default_web_uid-2']);
  expect(readdirSync(join(log, 'containers'))).toEqual(['web-uid-2.log']);
});
