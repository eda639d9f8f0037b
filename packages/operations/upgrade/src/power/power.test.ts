import type { Node, Pod } from '@trireme/schema/types/core/v1';
import type { PowerGoal, Role } from '@trireme/upgrade-api';
import { expect, it } from 'vitest';
import type { Part } from '../cluster-view.ts';
import { decideReboot } from './decide-reboot.ts';
import { stopNodes } from './decide-shutdown.ts';
import { planReboot, planShutdown } from './plan-power.ts';
import { namesOf, type PowerView } from './power-view.ts';

const stateOf = (bootId: string, obstacle?: string) => ({
  changes: [],
  installed: [],
  machine: { bootId, isStopping: false, obstacle },
});

/** Each letter is a machine and its boot id. The command runs on a, and b leads. */
function viewOf(changes: Record<string, Partial<Part>> = {}, members = 'abc', nodes = 'abcd'): PowerView {
  const partOf = (role: Role) => (name: string) => ({
    ...{
      id: `${role} ${name}`,
      role,
      name,
      address: name,
      version: '0.4.0',
      isLocal: name === 'a',
      state: stateOf(name),
    },
    ...(role === 'member' && { isVoter: true, isLeader: name === 'b', revision: 9 }),
    ...changes[`${role} ${name}`],
  });
  const conditions = [{ type: 'Ready', status: 'True' }];
  return {
    parts: [...[...members].map(partOf('member')), ...[...nodes].map(partOf('node'))],
    nodes: [...nodes].map(
      (name) => ({ metadata: { name }, status: { conditions, nodeInfo: { bootID: name } } }) as unknown as Node,
    ),
    pods: [],
    isFinalized: true,
  };
}

const down = { problem: 'does not answer', state: undefined };
const byHand = viewOf({ 'member c': { state: stateOf('c', 'runs by hand') } });
const job = { id: '', type: 'switch', version: '', state: 'running' } as const;

it.each([
  [/^d, c, b, a$/, viewOf(), {}],
  [/^c, a$/, viewOf(), { names: ['a', 'c'] }],
  [/no machine "e"/, viewOf(), { names: ['e'] }],
  [/member c does not answer$/, viewOf({ 'member c': down }), { names: ['d'] }],
  [/^d, b, a$/, viewOf({ 'node c': down }), { skipNode: ['c'] }],
  [/runs 0.3.0.*--skip-node d/, viewOf({ 'node d': { version: '0.3.0', state: { changes: [], installed: [] } } }), {}],
  [/is being upgraded/, viewOf({ 'node d': { state: { ...stateOf('d'), job } } }), {}],
  [/member c runs by hand/, byHand, {}],
  [/one boot id/, viewOf({ 'member c': { state: stateOf('b') } }), {}],
  [/API stops.*pods of a.*--allow-downtime/, viewOf({}, 'a', 'a'), {}],
  [/^a$/, viewOf({}, 'a', 'a'), { allowDowntime: true }],
])('plans a reboot: %s', (wanted, view, wish) => {
  const { obstacle, machines } = planReboot(view, wish);
  expect(obstacle ?? namesOf(machines)).toMatch(wanted);
});

it('reboots no machine whose need is unknown', () => {
  const needs = new Map(Object.entries({ a: true, b: false, c: 'dnf has failed' }));
  expect(namesOf(planReboot(viewOf(), {}, needs).machines)).toBe('a');
});

it('leaves a machine on whose member would not return', () => {
  expect(planShutdown(byHand, {}).obstacle).toContain('--force');
  expect(namesOf(planShutdown(byHand, { force: true }).machines)).toBe('d, b, a');
});

const goal: PowerGoal = {
  id: 'run',
  type: 'reboot',
  wish: '',
  machines: planReboot(viewOf(), {}).machines,
  drains: true,
  timeoutMs: 1,
};
const unready = { metadata: { name: 'db', namespace: 'shop', uid: 'db' }, spec: {} } as Pod;

it.each([
  ['order', 'member c has not caught up', viewOf({ 'member c': { revision: 8 } })],
  ['order', 'member c does not answer', viewOf({ 'member c': down })],
  ['order', 'replicated volumes', { ...viewOf(), volumes: 'no answer' }],
  ['boot', 'node d has not reported since its boot', viewOf({ 'node d': { state: stateOf('next') } })],
  ['check', 'replicated volumes', { ...viewOf(), volumes: 'no answer' }],
  ['check', 'pod shop/db is not ready', { ...viewOf(), pods: [unready] }],
  ['check', 'pods cannot be read', { ...viewOf(), pods: undefined }],
] as const)('does not pass the stage %s: %s', (stage, text, view) => {
  const run = { at: 0, stage, sinceMs: 0, revision: 9, ready: { db: 1 } };
  expect(decideReboot(goal, run, view, 0)).toEqual({ run, action: { type: 'wait' } });
  expect(decideReboot(goal, run, view, 1).run.failure).toContain(text);
});

it('shuts the servers down without silent nodes, and names these', () => {
  expect(stopNodes(goal, { stage: 'nodes', orders: 1, sinceMs: 0 }, viewOf(), 1).action).toEqual({
    type: 'release',
    outcome: { isSuccess: false, text: expect.stringContaining('may still run: d, c') },
  });
});
