import { expect, it } from 'vitest';
import { needsRollback } from './needs-rollback.ts';

const annotations = { 'meta.helm.sh/release-name': 'shop', 'meta.helm.sh/release-namespace': 'shop' };
const pod = (container: object, operation = 'Update') => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name: 'web', annotations, managedFields: [{ manager: 'helm', operation }] },
  spec: { containers: [container] },
});
const port = (containerPort: number) => ({ ports: [{ name: 'http', containerPort }] });
const probe = (handler: string, number: number) => ({ livenessProbe: { [handler]: { port: number } } });
const variable = (source: object) => ({ env: [{ name: 'A', ...source }] });

it.each([
  [port(80), port(81), true],
  [probe('httpGet', 80), probe('tcpSocket', 80), true],
  [probe('httpGet', 80), probe('httpGet', 81), false],
  [variable({ value: 'a' }), variable({ valueFrom: { secretKeyRef: { name: 'a' } } }), true],
  [variable({ value: 'a' }), variable({ value: 'b' }), false],
])('knows the reverts that break an upgrade on the client: %j to %j', (before, after, isNeeded) => {
  expect(needsRollback(pod(before), pod(after), 'helm')).toBe(isNeeded);
  expect(needsRollback(pod(before), pod(after, 'Apply'), 'helm')).toBe(false);
  expect(needsRollback(pod(before), pod(after), 'kubectl-edit')).toBe(false);
});
