import { declaredFeatures } from '@trireme/rules/pods';
import type { Node } from '@trireme/schema/types/core/v1';
import { expect, it } from 'vitest';
import { schedule } from '../../framework/schedule.ts';
import { randomPod, snapshotOf } from '../../testing/random-cluster.ts';
import { nodeDeclaredFeatures } from './plugin.ts';

it.each([
  ['RestartAllContainers', declaredFeatures, 'placed'],
  ['RestartAllContainers', undefined, 'placed'],
  ['RestartAllContainers', ['Other'], 'unschedulable'],
  ['Restart', ['Other'], 'placed'],
])('a pod with the rule %s on a node that declares %j is %s', (action, declared, outcome) => {
  const node: Node = {
    apiVersion: 'v1',
    kind: 'Node',
    metadata: { name: 'n' },
    status: { declaredFeatures: declared },
  };
  const pod = randomPod({ containers: [{ name: 'a', restartPolicyRules: [{ action }] }] }, 'new', {});
  expect(schedule(pod, snapshotOf({ nodes: [node], placed: [] }), [nodeDeclaredFeatures], 0).type).toBe(outcome);
});
