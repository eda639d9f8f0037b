import type { NodeRoom, PodChange } from '@trireme/what-if';
import { expect, it } from 'vitest';
import { formatOutcome } from './format-outcome.ts';
import { readChange } from './read-change.ts';

it.each([
  [[], {}, 'the node is missing'],
  [undefined, { nodes: 3 }, '--nodes and --like must be given together'],
  [undefined, { filename: ['absent.yaml'] }, 'read absent.yaml: ENOENT'],
  [undefined, { filename: [import.meta.dirname] }, 'the directory has no .yaml'],
])('refuses the drain of %j with %j', async (drain, options, message) => {
  await expect(
    readChange(drain, { target: () => expect.unreachable(), filename: [], kill: [], output: 'text', ...options }),
  ).rejects.toThrow(message);
});

it('prints pods with the same fate in one line, and only the nodes that change', () => {
  const room = (pods: number, state: NodeRoom['state'] = 'ready') => ({
    state,
    pods,
    free: { cpu: 4000 - pods * 250, memory: 2 ** 30 },
  });
  const move: PodChange = {
    workload: 'shop/deployment/web',
    effect: 'moves',
    before: { name: 'x', node: 'a', state: 'ready' },
    after: { name: 'y', node: 'b', state: 'ready' },
  };
  const nodes = [
    { name: 'a', before: room(4), after: room(2, 'cordoned') },
    { name: 'b', after: room(2) },
    { name: 'c', before: room(0), after: room(0) },
  ];
  const blocked = ['db-0', 'db-1'].map((name) => ({ object: `shop/pod/${name}`, reason: 'a\u001bbudget' }));
  expect(
    formatOutcome({
      pods: [move, move],
      nodes,
      blocked,
      refused: [],
      stillPending: [],
      workloads: [],
      unknowns: [],
      endpoints: [],
      routes: [],
      connections: [],
      missingKeys: [],
    }),
  ).toBe(`The drain would not finish:
  shop/pod/db-0 and 1 more: a budget

WORKLOAD             PODS  EFFECT  NODE
shop/deployment/web  2     moves   a -> b

NODE   STATE              PODS       FREE-CPU     FREE-MEMORY
a      ready -> cordoned  4 -> 2     3 -> none    1.0 GiB -> none
b      none -> ready      none -> 2  none -> 3.5  none -> 1.0 GiB
(all)  ready              4 -> 2     7 -> 7.5     2.0 GiB`);
});
