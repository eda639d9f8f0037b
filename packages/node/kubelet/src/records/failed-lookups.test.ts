import { expect, it } from 'vitest';
import { failedLookups } from './failed-lookups.ts';

const tried = (name: string) => ['.shop.svc.local', '.svc.local', '.local', ''].map((domain) => name + domain);
const answered = (code: string, lastMs: number) => (name: string) => ({ name, code, count: 1, firstMs: 0, lastMs });

it.each<[string, string[], string[], number, string[]]>([
  ['a name that no domain has', tried('db'), [], 0, ['db']],
  ['a full name', tried('db.shop.svc.local'), [], 0, ['db.shop.svc.local']],
  ['a name of another namespace', ['db.bank.shop.svc.local'], ['db.bank.svc.local'], 0, []],
  ['an outside name', tried('a.test').slice(0, 3), ['a.test'], 0, []],
  ['a lookup whose first query is forgotten', ['a.test.local'], ['a.test'], 0, []],
  ['a name that worked earlier', ['db.bank.shop.svc.local'], ['db.bank.svc.local'], -60_000, ['db.bank']],
])('judges %s', (_, failed, found, foundMs, names) => {
  const queries = [...failed.map(answered('NXDOMAIN', 0)), ...found.map(answered('NOERROR', foundMs))];
  expect(failedLookups(queries, 'shop.svc.local').map(({ name }) => name)).toEqual(names);
});
