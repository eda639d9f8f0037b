import { expect, it } from 'vitest';
import { statusSigns } from './status-signs.ts';

const condition = (type: string, status: string, reason = '') => ({ conditions: [{ type, status, reason }] });

it.each<[object, string | undefined]>([
  [condition('DatabaseReady', 'False'), 'failing'],
  [condition('Ready', 'False', 'Progressing'), 'waiting'],
  [condition('Ready', 'Unknown'), 'waiting'],
  [condition('NotReady', 'True'), 'failing'],
  [condition('Degraded', 'False', 'AsExpected'), undefined],
  [condition('NoConflicts', 'False'), 'failing'],
  [condition('Backup', 'False', 'UploadFailed'), 'failing'],
  [condition('Upgradeable', 'False'), undefined],
  [{ members: [{ name: 'a', state: condition('Healthy', 'False') }] }, 'failing'],
  [{ history: [condition('Ready', 'False')] }, undefined],
  [{ conditions: [...condition('Ready', 'False').conditions, ...condition('Ready', 'True').conditions] }, 'ok'],
  [{ health: { status: 'Degraded' } }, 'failing'],
  [{ state: 'Provisioning' }, 'waiting'],
  [{ readyToUse: false, error: { message: 'no class' } }, 'failing'],
  [{ replicas: 3, readyReplicas: 2 }, 'waiting'],
])('judges %j as %s', (status, state) => {
  const object = { apiVersion: 'example.com/v1', kind: 'Database', metadata: { name: 'a' }, status };
  expect(statusSigns(object)[0]?.state).toBe(state);
});
