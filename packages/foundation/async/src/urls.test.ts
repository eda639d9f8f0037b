import { expect, it } from 'vitest';
import { resolveReference, urlAt } from './urls.ts';

it.each([
  ['/a?b=c', 'http://pod:80/a?b=c'],
  ['a', 'http://pod/a'],
  ['//other/a', 'http://pod//other/a'],
  ['/\\other/a', 'http://pod//other/a'],
  ['@other/a', 'http://pod/@other/a'],
  ['http://other/a', 'http://pod/http://other/a'],
])('the path %s stays on its server', (path, expected) => {
  expect(urlAt('http://pod:80', path).href).toBe(new URL(expected).href);
});

it('a reference may name another server', () => {
  expect(resolveReference('//other/a', 'https://pod/b')?.href).toBe('https://other/a');
  expect(resolveReference('http://[', 'https://pod/b')).toBeUndefined();
});
