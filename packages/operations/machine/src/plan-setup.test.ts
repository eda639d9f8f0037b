import { expect, it } from 'vitest';
import { type MachineState, placeByRole, placeDataDirectory, runsServer, sharedAddress } from './plan-setup.ts';
import { ownEntries } from './uninstall/own-files.ts';

const empty: MachineState = { isServer: false, isNode: false, joins: false, tokenRole: undefined };
const flag = (key: string, value: string, section: 'shared' | 'server' | 'agent' = 'shared') => ({
  section,
  key,
  value,
});

it.each<[Partial<MachineState>, boolean | string]>([
  [{}, true],
  [{ joins: true, tokenRole: 'server' }, true],
  [{ joins: true, tokenRole: 'agent' }, false],
  [{ isNode: true }, false],
  [{ isNode: true, joins: true }, false],
  [{ isNode: true, joins: true, tokenRole: 'server' }, true],
  [{ isServer: true, joins: true, tokenRole: 'agent' }, true],
  [{ joins: true }, '--join needs --token-file'],
  [{ tokenRole: 'server' }, 'a token but no --join'],
  [{ isNode: true, tokenRole: 'server' }, 'a token but no --join'],
])('a machine with %j runs a server: %s', (state, result) => {
  if (typeof result === 'string') expect(() => runsServer({ ...empty, ...state })).toThrow(result);
  else expect(runsServer({ ...empty, ...state })).toBe(result);
});

it('gives each part a directory below a new --data-dir, and keeps one that has data', () => {
  const given = [flag('data-dir', '/d')];
  expect(placeDataDirectory(given, () => undefined)).toEqual([
    flag('data-dir', '/d/server', 'server'),
    flag('data-dir', '/d/agent', 'agent'),
  ]);
  expect(placeDataDirectory(given, () => 'server')).toEqual([flag('data-dir', '/d', 'server')]);
});

it.each([
  ['pod-cidr', '10.1.0.0/24', true, 'shared'],
  ['pod-cidr', '10.1.0.0/24', false, 'agent'],
  ['cloud-provider', 'external', true, 'shared'],
  ['cloud-provider', '/cloud.js', true, 'server'],
])('--%s %s, with a server: %s, goes to the section %s', (key, value, withServer, section) => {
  expect(placeByRole([flag(key, value)], withServer)).toEqual([{ key, value, section }]);
});

it.each([
  [flag('node-ip', '10.0.0.1,fd00::1'), [flag('advertise-address', '10.0.0.1')]],
  [flag('advertise-address', '10.0.0.1'), [flag('node-ip', '10.0.0.1')]],
  [flag('advertise-address', 'm1.example'), []],
])('%j implies %j', (given, implied) => {
  expect(sharedAddress([given])).toEqual(implied);
});

it.each([
  ['/var/lib/trireme/server', ['log', 'other'], ['log', 'other']],
  [
    '/data',
    ['member.json', 'log', 'photos', 'upgrade', 'before-join-2026-01-01'],
    ['member.json', 'log', 'upgrade', 'before-join-2026-01-01'],
  ],
  ['/var', ['log', 'backups', 'run'], []],
])('uninstall deletes from %s with %j only %j', (directory, names, own) => {
  expect(ownEntries('server', directory, names)).toEqual(own.map((name) => `${directory}/${name}`));
});
