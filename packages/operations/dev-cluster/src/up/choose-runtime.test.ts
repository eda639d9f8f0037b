import { messageOf } from '@trireme/base';
import { expect, it } from 'vitest';
import type { ClusterSpec } from '../cluster-spec.ts';
import type { findEngine } from '../containers/find-engine.ts';
import { chooseRuntime } from './choose-runtime.ts';
import { refuseChanges } from './run-up.ts';

it.each([
  [{}, 'root docker', 'containerd'],
  [{}, 'docker', 'docker'],
  [{}, '', 'simulated'],
  [{ nodes: 0 }, 'docker', 'simulated'],
  [{ driver: 'direct' }, 'docker', 'simulated'],
  [{ runtime: 'simulated' }, 'root docker', 'simulated'],
  [{ driver: 'podman' }, 'root docker podman', 'podman'],
  [{ driver: 'podman' }, 'root docker', '--driver podman: no podman'],
  [{ runtime: 'containerd' }, '', 'real containers cannot run here: no root; no docker. Use --runtime simulated'],
] as const)('%j on a machine with "%s": %s', async (options, has, expected) => {
  const find: typeof findEngine = async (program = 'docker') => {
    if (!has.includes(program)) throw new Error(`no ${program}`);
    return { engine: { program, variables: {} }, arch: 'x64', obstacle: undefined };
  };
  const host = { capable: has.includes('root'), reasons: ['no root'] };
  const choice = chooseRuntime(options, host, { line: () => undefined }, find);
  expect(await choice.then(({ driver, runtime }) => driver ?? runtime, messageOf)).toBe(expected);
});

it('starts an existing cluster with its own nodes, whatever the default driver is', () => {
  const spec = { name: 'old', runtime: 'simulated', members: [], nodes: [] } as unknown as ClusterSpec;
  expect(() => refuseChanges(spec, { driver: 'docker', isDefaultDriver: true })).not.toThrow();
  expect(() => refuseChanges(spec, { driver: 'docker' })).toThrow('--driver docker (it has simulated nodes)');
});
