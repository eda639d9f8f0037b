import { cloudNodeSpec } from '@trireme/rules/nodes';
import type { Node, NodeSpec } from '@trireme/schema/types/core/v1';
import { expect, it } from 'vitest';
import { createView } from '../testing/index.ts';
import type { CloudMachine } from './cloud.ts';
import { createCloudNodeController } from './reconcile-node.ts';

const known = { providerID: 'x://1' };
const shutDown: NodeSpec = {
  ...known,
  taints: [{ key: 'node.cloudprovider.kubernetes.io/shutdown', effect: 'NoSchedule' }],
};

it.each<[string, NodeSpec, string, CloudMachine['state'], readonly unknown[]]>([
  ['a machine outside the cloud stays', {}, 'Unknown', 'gone', []],
  ['a ready node stays', known, 'True', 'gone', []],
  ['a silent node without a machine goes', known, 'Unknown', 'gone', ['DeletingNode', 'delete']],
  ['a new node without a machine waits', cloudNodeSpec({}), 'False', 'gone', ['FailedToDescribeMachine']],
  [
    'a new node keeps its own ID',
    cloudNodeSpec({ providerId: 'x://1' }),
    'True',
    'running',
    [{ ...known, taints: [] }, 'Synced'],
  ],
  ['a machine that boots keeps the taint', shutDown, 'Unknown', 'running', []],
  ['a node that is ready again loses it', shutDown, 'True', 'running', [{ ...known, taints: [] }]],
])('%s', (_, spec, ready, state, expected) => {
  const status = { conditions: [{ type: 'Ready', status: ready }] };
  const node: Node = { apiVersion: 'v1', kind: 'Node', metadata: { name: 'n' }, spec, status };
  const [call] = createCloudNodeController().reconcile('n', createView([node]), 0).actions;
  const actions = call?.type === 'call-cloud' ? call.onDone({ state, providerId: 'x://2' }) : [];
  const shown = actions.map((action) => {
    if (action.type === 'update') return (action.object as Node).spec;
    return action.type === 'event' ? action.reason : action.type;
  });
  expect(shown).toEqual(expected);
});
