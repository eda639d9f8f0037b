import type { Pod } from '@trireme/schema/types/core/v1';
import { expect, it } from 'vitest';
import { commandsOf } from './claim-pods.ts';

const env = [
  { name: 'OTHER', value: 'reboot' },
  { name: 'TRIREME_BACKUP_LINE', value: '[ "$A" = b ] || dump' },
  { name: 'TRIREME_BACKUP_LIST', value: '["dump", "all"]' },
  { name: 'TRIREME_BACKUP_FROM', valueFrom: { configMapKeyRef: { name: 'a', key: 'b' } } },
];
const pod = {
  metadata: { name: 'db' },
  spec: { containers: [{ name: 'app', env }, { name: 'sidecar' }] },
} as unknown as Pod;
const writers = [{ uid: 'u', pod, containers: ['app', 'sidecar'].map((name) => ({ id: name, name })) }];

it.each([
  ['TRIREME_BACKUP_LINE', ['sh', '-c', '[ "$A" = b ] || dump']],
  ['TRIREME_BACKUP_LIST', ['dump', 'all']],
])('runs %s in the container that offers it', (variable, words) => {
  expect(commandsOf(writers, variable)).toEqual([{ id: 'app', place: 'db/app', words }]);
});

it.each(['OTHER', 'reboot', 'TRIREME_BACKUP_LINE; reboot', 'TRIREME_BACKUP_FROM'])(
  'lets no claim run %s',
  (variable) => {
    expect(() => commandsOf(writers, variable)).toThrow('variable');
  },
);
