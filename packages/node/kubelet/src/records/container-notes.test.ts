import { expect, it } from 'vitest';
import { oddVariables, pageText } from './container-notes.ts';

it.each([
  ['secret\n', 'newline'],
  ['a: 1\nb: 2\n', undefined],
  ['db ', 'space'],
  ['"db"', 'quotes'],
  ['c2VjcmV0', 'base64'],
  ['postgres', undefined],
  ['amqp://app:a#b@queue/', 'url-password'],
  ['amqp://app:a%23b@queue/', undefined],
  ['http://web:80/ann@a.test', undefined],
  ['http://$HOST/', 'unexpanded'],
  ['$(HOST):80', 'unexpanded'],
  ['pa$WORD', undefined],
])('finds in %j the flaw %s', (value, flaw) => {
  expect(oddVariables(new Map([['A', value]]))).toEqual(flaw ? [{ name: 'A', flaw }] : []);
});

it('keeps the words of a page', () => {
  expect(pageText('<head><title>400</title></head>\n<h1>Bad</h1> host')).toBe('Bad host');
});
