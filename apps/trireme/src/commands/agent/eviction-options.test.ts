import type { EvictionOptions } from '@trireme/agent';
import { evictionPolicy, imageDiskLimits } from '@trireme/agent';
import { defaultEvictionPolicy, defaultImageDiskLimits } from '@trireme/kubelet';
import { Command } from 'commander';
import { expect, it } from 'vitest';
import { withSettingsOf } from '../config/setting-option.ts';

function optionsOf(...flags: readonly string[]): EvictionOptions {
  const command = withSettingsOf('agent', new Command('agent'))
    .exitOverride()
    .configureOutput({ writeErr: () => undefined });
  return command.parse(flags, { from: 'user' }).opts();
}

it('has the defaults of the kubelet', () => {
  expect(evictionPolicy(optionsOf())).toEqual(defaultEvictionPolicy);
  expect(imageDiskLimits(optionsOf())).toEqual(defaultImageDiskLimits);
});

it('replaces all hard thresholds, and adds soft ones', () => {
  const policy = evictionPolicy(
    optionsOf(
      ...['--eviction-hard', 'memory.available<5%,pid.available<1k', '--eviction-hard', 'nodefs.available<100%'],
      ...['--eviction-soft', 'memory.available<1Gi', '--eviction-soft-grace-period', 'memory.available=1m30s'],
      ...['--eviction-minimum-reclaim', 'memory.available=0', '--eviction-pressure-transition-period', '30s'],
      ...['--eviction-max-pod-grace-period', '60'],
    ),
  );
  expect(policy).toEqual({
    thresholds: [
      { signal: 'memory.available', value: { share: 0.05 }, graceMs: 0, minReclaim: { amount: 0 } },
      { signal: 'pid.available', value: { amount: 1000 }, graceMs: 0 },
      { signal: 'nodefs.available', value: { share: 0 }, graceMs: 0 },
      { signal: 'memory.available', value: { amount: 2 ** 30 }, graceMs: 90_000, minReclaim: { amount: 0 } },
    ],
    transitionMs: 30_000,
    maxPodGraceSeconds: 60,
  });
  expect(evictionPolicy(optionsOf('--eviction-hard', '')).thresholds).toEqual([]);
});

it.each([
  ['--eviction-hard', 'memory.available=1Gi', 'does not have the form memory.available<100Mi'],
  [
    '--eviction-hard',
    'memory<1Gi',
    '"memory" is not an eviction signal. Use one of: memory.available, nodefs.available',
  ],
  ['--eviction-hard', 'memory.available<much', '"much" is not an amount. Write 500Mi or 10%'],
  ['--eviction-hard', 'nodefs.available<101%', 'is not an amount'],
  ['--eviction-hard', 'nodefs.available<0', 'must be positive'],
  ['--eviction-soft-grace-period', 'memory.available=soon', 'Give a duration'],
  ['--eviction-soft', 'memory.available<1Gi', '--eviction-soft memory.available needs a grace period'],
  ['--image-gc-high-threshold', '80', 'must be greater than --image-gc-low-threshold 80'],
])('refuses %s %s', (flag, value, why) => {
  const use = () => {
    const options = optionsOf(flag, value);
    return [evictionPolicy(options), imageDiskLimits(options)];
  };
  expect(use).toThrow(why);
});
