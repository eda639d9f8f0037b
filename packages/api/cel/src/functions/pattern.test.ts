import { withinSteps } from '@trireme/base';
import { expect, it } from 'vitest';
import { createCelEnvironment } from '../environment.ts';

it('counts the steps of a pattern before it is compiled, and only once', () => {
  const compile = () => createCelEnvironment({ variables: {} }).compile('"a".matches("(xyz){1000}")');
  expect(withinSteps(10_000, compile)).toBeUndefined();
  compile();
  expect(withinSteps(10_000, compile)).toBeDefined();
});
