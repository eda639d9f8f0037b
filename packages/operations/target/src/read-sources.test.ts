import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { afterAll, expect, it, vi } from 'vitest';
import { chooseTarget } from './choose-target.ts';
import { certificatesOf, contextTarget, otherTargets, readSources } from './read-sources.ts';

const directory = mkdtempSync(join(tmpdir(), 'read-sources-'));
afterAll(() => rmSync(directory, { recursive: true }));

function write(file: string, current: string, name: string): string {
  const clusters = [{ name, cluster: { server: `https://${file}` } }];
  const config = { 'current-context': current, contexts: [{ name, context: { cluster: name } }], clusters };
  writeFileSync(join(directory, file), JSON.stringify(config));
  return join(directory, file);
}

const missing = join(directory, 'missing');
const files = [missing, write('first', 'shop', 'lab'), write('second', 'lab', 'shop')];

it('merges several kubeconfigs as kubectl does', () => {
  expect(contextTarget(files)).toMatchObject({ name: 'shop', urls: ['https://second'] });
  expect(contextTarget(files, 'lab')).toMatchObject({ name: 'lab', urls: ['https://first'] });
});

it('names what is missing', () => {
  expect(() => contextTarget([missing])).toThrow('the file does not exist');
  expect(() => contextTarget(files, 'typo')).toThrow('its context "typo" does not exist');
  expect(() => contextTarget([write('third', '', 'a')])).toThrow('it has no current context');
});

it('compares certificates without their line breaks', () => {
  const pem = (text: string): string => `-----BEGIN CERTIFICATE-----\n${text}\n-----END CERTIFICATE-----\n`;
  expect(certificatesOf(pem('AB\r\nCD') + pem('EF'))).toEqual(['ABCD', 'EF']);
});

it('fails for a home that it cannot read only the commands that would take its cluster', () => {
  vi.stubEnv('KUBECONFIG', files.join(delimiter));
  const denied = (): never => {
    throw new Error('permission denied');
  };
  const choose = (as: 'user' | 'administrator') => {
    const request = { as, effect: 'reads' } as const;
    return chooseTarget(request, readSources(request, { names: denied, read: denied })).target.name;
  };
  expect(choose('user')).toBe('shop');
  expect(() => choose('administrator')).toThrow('permission denied');
});

it.each([
  [{}, ['lab']],
  [{ kubeconfig: files[2] }, []],
  [{ context: 'shop' }, ['lab']],
])('offers other clusters with the flags %j', (flags, names) => {
  vi.stubEnv('KUBECONFIG', [...files, files[1]].join(delimiter));
  const none = { names: () => [], read: () => expect.unreachable() };
  const others = otherTargets({ as: 'user', effect: 'reads', ...flags }, none, contextTarget(files));
  // This machine may have a server of its own.
  expect(others.filter(({ kubeconfig }) => files.includes(kubeconfig)).map(({ name }) => name)).toEqual(names);
});
