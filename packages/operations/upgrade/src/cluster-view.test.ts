import { expect, it } from 'vitest';
import { finalizeObstacle, healthProblem, type Part, withoutNodes } from './cluster-view.ts';

const version = '0.4.0+new';
const state = { changes: [], installed: [] };

function viewWith(node: Partial<Part>) {
  const member: Part = { id: 'm1', role: 'member', name: 'm1', address: '', version, isLocal: true, state };
  return {
    parts: [member, { ...member, id: 'n1', role: 'node', name: 'n1', isLocal: false, ...node } as const],
    isFinalized: false,
  };
}

it.each<[Partial<Part>, RegExp]>([
  [{ version: '0.3.0+old', problem: 'is not Ready' }, /node n1 runs 0.3.0.*--skip-node n1/],
  [{ state: { ...state, job: { id: '', type: 'switch', version, state: 'stuck' } } }, /n1 has not passed the checks/],
  [{ state: { ...state, job: { id: '', type: 'revert', version, state: 'running' } } }, /n1 has not passed the checks/],
])('finalizes with the node %j only if it is left out', (node, text) => {
  expect(finalizeObstacle(viewWith(node))).toMatch(text);
  expect(finalizeObstacle(withoutNodes(viewWith(node), ['n1']))).toBeUndefined();
});

it('names a Ready node that takes no orders, unless it has the version', () => {
  const view = viewWith({ state: undefined, stateProblem: 'connection refused' });
  expect(healthProblem(view, '0.5.0+next')).toMatch(/node n1 takes no orders \(connection refused\).*--skip-node n1/);
  expect(healthProblem(view, version)).toBeUndefined();
});
