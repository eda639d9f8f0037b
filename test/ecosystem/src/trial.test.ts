import { existsSync } from 'node:fs';
import { expect, it } from 'vitest';
import { needPrograms, type Outcome, runTrial, type Trial } from './trial.ts';

const holds = (trial: Trial): Promise<void> => trial.check('it serves', async () => undefined);
const refuse = (): Promise<never> => Promise.reject(new Error('refused'));

it.each<[string, (trial: Trial) => Promise<unknown>, Outcome]>([
  ['a check that holds', holds, { result: 'passed', checks: ['it serves'] }],
  ['no check', async () => undefined, { result: 'failed', checks: [], reason: 'the program checked nothing' }],
  [
    'a check that fails',
    (trial) => trial.check('it serves', refuse),
    { result: 'failed', checks: [], reason: 'not true: it serves\nrefused' },
  ],
  [
    'a missing chart',
    async (trial) => trial.given('shop'),
    { result: 'not run', checks: [], reason: `needs ${import.meta.dirname}/shop` },
  ],
  [
    'a tool that is missing after a check',
    (trial) => holds(trial).then(() => needPrograms('sh', 'no-such-tool')),
    { result: 'not run', checks: ['it serves'], reason: 'needs no-such-tool on PATH' },
  ],
  [
    'a clean-up that fails',
    (trial) => holds(trial).then(() => trial.defer(refuse)),
    { result: 'failed', checks: ['it serves'], reason: 'clean up\nrefused' },
  ],
])('reports %s, and cleans up', async (_, body, outcome) => {
  let directory = '';
  const run = async (trial: Trial): Promise<void> => {
    directory = trial.directory;
    await body(trial);
  };
  const options = { charts: import.meta.dirname, log: () => undefined };
  expect(await runTrial({ name: 'shop', version: '1', run }, options)).toEqual(outcome);
  expect(existsSync(directory)).toBe(false);
});
