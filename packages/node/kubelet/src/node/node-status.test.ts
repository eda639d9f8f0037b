import type { RuntimeCondition } from '@trireme/ports';
import { describe, expect, it } from 'vitest';
import { runtimeProblems } from './node-status.ts';

const condition = (type: string, status: boolean, reason = '', message = ''): RuntimeCondition => ({
  type,
  status,
  reason,
  message,
});
const ready = [condition('RuntimeReady', true), condition('NetworkReady', true)];

describe('runtimeProblems', () => {
  const rows: readonly [string, boolean, readonly RuntimeCondition[], readonly string[]][] = [
    ['both required conditions hold', true, ready, []],
    [
      'a condition of the runtime itself is false',
      true,
      [...ready, condition('ContainerdHasNoDeprecationWarnings', false, 'ContainerdHasDeprecationWarnings', '{}')],
      [],
    ],
    [
      'the network is not ready',
      true,
      [condition('RuntimeReady', true), condition('NetworkReady', false, 'NetworkPluginNotReady', 'no config')],
      ['container runtime network not ready: NetworkReady=false reason:NetworkPluginNotReady message:no config'],
    ],
    [
      'a required condition is missing',
      true,
      [condition('NetworkReady', true)],
      ['container runtime not ready: the runtime does not report RuntimeReady'],
    ],
    ['the runtime does not answer', false, [], ['container runtime is down']],
  ];
  for (const [name, isUp, conditions, problems] of rows)
    it(name, () => expect(runtimeProblems(isUp, conditions)).toEqual(problems));
});
