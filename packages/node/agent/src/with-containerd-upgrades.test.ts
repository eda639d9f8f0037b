import { type PodSandboxConfig, silentLogger } from '@trireme/ports';
import { expect, test } from 'vitest';
import { withContainerdUpgrades } from './with-containerd-upgrades.ts';

test.each([
  ['2.1.0', ['2.1.0']],
  ['1.6.20', []],
  [undefined, []],
])('sandboxes that fail while %s is installed restart containerd 1.6.20 as %j', async (installed, expected) => {
  const restarts: string[] = [];
  const restart = async (version: string) => void restarts.push(version);
  const { runPodSandbox } = withContainerdUpgrades(
    { logger: silentLogger, installedVersion: async () => installed, restart },
    { runPodSandbox: (_: PodSandboxConfig) => Promise.reject(new Error('no shim')) },
    '1.6.20',
  );
  await Promise.all([1, 2].map(() => expect(runPodSandbox({} as PodSandboxConfig)).rejects.toThrow('no shim')));
  expect(restarts).toEqual(expected);
});
