import { expect, it } from 'vitest';
import { compileRule } from './compile-rule.ts';
import type { HttpMatch, PathChange, PathMatch } from './routing.ts';

const rule = (match: HttpMatch) => compileRule({ source: 'test', match, destinations: [] });
const request = (target: string, headers: Readonly<Record<string, string>> = {}, method = 'GET') => {
  const [path = '', query = ''] = target.split('?');
  return { method, path, query, header: (name: string) => headers[name] };
};
const exact = (path: string): PathMatch => ({ type: 'exact', path });
const prefix = (path: string): PathMatch => ({ type: 'prefix', path });
const regex = (pattern: string): PathMatch => ({ type: 'regex', pattern });

it.each<[PathMatch, string, boolean]>([
  [exact('/foo'), '/foo', true],
  [exact('/foo'), '/foo/', false],
  [exact('/foo/'), '/foo', false],
  [exact('/foo'), '/Foo', false],
  [prefix('/'), '/any/path', true],
  [prefix('/foo'), '/foo', true],
  [prefix('/foo'), '/foo/', true],
  [prefix('/foo/'), '/foo', true],
  [prefix('/aaa/bb'), '/aaa/bbb', false],
  [prefix('/aaa/bbb'), '/aaa/bbb/ccc', true],
  [regex('/v[12]/.*'), '/v1/x', true],
  [regex('/v[12]/.*'), '/v3/x', false],
  [regex('/v1'), '/v1/x', false],
  [regex('/(unclosed'), '/(unclosed', false],
])('%o and %s: %s', (path, target, matches) => {
  expect(rule({ path }).matches(request(target))).toBe(matches);
});

it.each<[string, HttpMatch, ReturnType<typeof request>, boolean]>([
  ['the method', { method: 'POST' }, request('/', {}, 'POST'), true],
  ['another method', { method: 'POST' }, request('/'), false],
  ['a header', { headers: [{ type: 'exact', name: 'x', value: 'a' }] }, request('/', { x: 'a' }), true],
  ['a missing header', { headers: [{ type: 'regex', name: 'x', pattern: '.*' }] }, request('/'), false],
  ['an encoded parameter', { query: [{ type: 'exact', name: 'a b', value: 'c/d' }] }, request('/?a+b=c%2Fd'), true],
  [
    'the first of repeated parameters',
    { query: [{ type: 'exact', name: 'a', value: '2' }] },
    request('/?a=1&a=2'),
    false,
  ],
])('looks at %s', (_, match, asked, matches) => {
  expect(rule(match).matches(asked)).toBe(matches);
});

it.each<[PathMatch, PathChange, string, string]>([
  [prefix('/foo'), { type: 'full', path: '/bar' }, '/foo/x', '/bar'],
  [prefix('/foo'), { type: 'prefix', path: '/bar' }, '/foo/x', '/bar/x'],
  [prefix('/foo/'), { type: 'prefix', path: '/' }, '/foo/x', '/x'],
  [prefix('/foo'), { type: 'prefix', path: '/' }, '/foo', '/'],
  [prefix('/'), { type: 'full', path: '@other.test' }, '/', '/@other.test'],
  [prefix('/foo'), { type: 'prefix', path: 'bar' }, '/foo/x', '/bar/x'],
  [prefix('/'), { type: 'full', path: '/a b%20\r\n\u010a' }, '/', '/a%20b%20%0D%0A%C4%8A'],
])('%o with %o turns %s into %s', (path, change, from, to) => {
  expect(rule({ path }).changePath(from, change)).toBe(to);
});
