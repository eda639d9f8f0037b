import { pods } from '@trireme/schema/resources';
import type { Pod } from '@trireme/schema/types/core/v1';
import { expect, it } from 'vitest';
import { createAdmission, type ObjectRequest } from './admission.ts';
import { defaultTolerationSeconds } from './plugins/default-toleration-seconds.ts';

it('gives equal pods one spec after plugins have changed it, so that it is validated once', async () => {
  const admission = createAdmission([defaultTolerationSeconds]);
  const specOf = async (name: string) => {
    const object = { metadata: { name }, spec: { containers: [{ name: 'web' }] } };
    const request = { operation: 'CREATE', kind: { ref: pods }, subresource: '', object };
    return ((await admission.mutate(request as unknown as ObjectRequest)) as Pod).spec;
  };
  const first = await specOf('a');
  expect(first.tolerations).toHaveLength(2);
  expect(await specOf('b')).toBe(first);
});
