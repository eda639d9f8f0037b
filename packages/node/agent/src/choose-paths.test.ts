import { expect, test } from 'vitest';
import { choosePaths, type PathFacts } from './choose-paths.ts';

const choose = (facts: Partial<PathFacts>) => choosePaths({ node: 'n', hasContainers: false, ...facts });

test.each<[string, Partial<PathFacts>, string, RegExp?]>([
  ['a new node', {}, 'standard'],
  ['a new node beside another kubelet', { obstacle: 'it is taken' }, 'own', /it is taken/],
  ['a node of an earlier release', { recorded: 'own' }, 'own'],
  ['a node that is asked to change', { recorded: 'own', asked: 'standard' }, 'standard'],
  ['the same with containers', { recorded: 'own', asked: 'standard', hasContainers: true }, 'own', /reboot/],
  ['a node that gets a network plugin', { recorded: 'own', neededBy: '--x' }, 'standard'],
  ['a node that gives way', { recorded: 'standard', asked: 'own', obstacle: 'it is taken' }, 'own'],
])('%s', (_, facts, choice, warning) => {
  expect(choose(facts)).toEqual({ choice, warning: warning && expect.stringMatching(warning) });
});

test.each<Partial<PathFacts>>([{ asked: 'standard' }, { recorded: 'standard' }])('%o needs free paths', (facts) => {
  expect(() => choose({ ...facts, obstacle: 'it is taken' })).toThrow(/it is taken.*--node-paths own/);
});

test.each<Partial<PathFacts>>([{ asked: 'own' }, { recorded: 'own', hasContainers: true }])(
  '%o refuses a flag that needs the standard paths',
  (facts) => {
    expect(() => choose({ ...facts, neededBy: '--x' })).toThrow('--x needs the standard paths');
  },
);
