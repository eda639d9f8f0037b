import { expect, it } from 'vitest';
import { defaultPullPolicy, pullPolicyOf } from './image-pull-policy.ts';

const digest = `sha256:${'0'.repeat(64)}`;

it('pulls images with the tag latest always, others if they are not present', () => {
  const rows = [
    ['busybox', 'Always'],
    ['busybox:latest', 'Always'],
    [`busybox:latest@${digest}`, 'Always'],
    ['localhost:5000/busybox', 'Always'],
    ['busybox:1', 'IfNotPresent'],
    [`busybox@${digest}`, 'IfNotPresent'],
    ['Busybox', 'IfNotPresent'],
    ['', 'IfNotPresent'],
  ] as const;
  for (const [image, policy] of rows) expect(defaultPullPolicy(image), image).toBe(policy);
  expect(pullPolicyOf({ image: 'busybox' })).toBe('Always');
  expect(pullPolicyOf({ image: 'busybox', imagePullPolicy: 'Never' })).toBe('Never');
});
