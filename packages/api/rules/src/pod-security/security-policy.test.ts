import { fieldErrorMessage } from '@trireme/api-machinery';
import { expect, it } from 'vitest';
import { levelVersionText, podSecurityPrefix, policyOfLabels, privilegedPolicy } from './security-policy.ts';

const rows: readonly [Record<string, string>, string, (readonly string[])?][] = [
  [{}, 'privileged:latest privileged:latest privileged:latest'],
  [{ audit: 'baseline', 'audit-version': 'v1.0' }, 'privileged:latest baseline:v1.0 privileged:latest'],
  // Without a level of its own, warn follows a stricter enforce.
  [{ enforce: 'restricted', 'enforce-version': 'v1.25' }, 'restricted:v1.25 privileged:latest restricted:v1.25'],
  [{ enforce: 'restricted', 'warn-version': 'v1.30' }, 'restricted:latest privileged:latest restricted:v1.30'],
  [{ enforce: 'restricted', warn: 'baseline' }, 'restricted:latest privileged:latest baseline:latest'],
  [
    { enforce: 'strict', audit: 'strict', warn: 'strict', 'enforce-version': '1.25' },
    'restricted:latest privileged:latest privileged:latest',
    [
      'metadata.labels[pod-security.kubernetes.io/enforce]: Invalid value: "strict": must be one of privileged, baseline, restricted',
      'metadata.labels[pod-security.kubernetes.io/enforce-version]: Invalid value: "1.25": must be "latest" or "v1.x"',
      'metadata.labels[pod-security.kubernetes.io/audit]: Invalid value: "strict": must be one of privileged, baseline, restricted',
      'metadata.labels[pod-security.kubernetes.io/warn]: Invalid value: "strict": must be one of privileged, baseline, restricted',
    ],
  ],
  [
    { 'enforce-version': 'v1.05' },
    'privileged:latest privileged:latest privileged:latest',
    ['metadata.labels[pod-security.kubernetes.io/enforce-version]: Invalid value: "v1.05": must be "latest" or "v1.x"'],
  ],
];

for (const [short, expected, messages = []] of rows) {
  it(`labels ${JSON.stringify(short)}`, () => {
    const labels = Object.fromEntries(Object.entries(short).map(([name, value]) => [podSecurityPrefix + name, value]));
    const { policy, errors } = policyOfLabels(labels, privilegedPolicy);
    expect([policy.enforce, policy.audit, policy.warn].map(levelVersionText).join(' ')).toBe(expected);
    expect(errors.map(fieldErrorMessage)).toEqual(messages);
  });
}
