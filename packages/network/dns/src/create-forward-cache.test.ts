import { invariant } from '@trireme/base';
import { expect, it } from 'vitest';
import { decodeAnswers, decodeQuery, encodeAnswer, encodeQuestion } from './codec.ts';
import { createForwardCache } from './create-forward-cache.ts';
import { type Answer, type DnsRecord, refusal } from './records.ts';

const name = 'example.com';
const query = encodeQuestion(1, name, 'A');
const address = (ttl: number): DnsRecord => ({ name, ttl, type: 'A', data: '192.0.2.1' });
const soaData = { mname: 'a', rname: 'b', serial: 1, refresh: 1, retry: 1, expire: 1, minimum: 7 };
const authorities: readonly DnsRecord[] = [{ name: 'com', ttl: 900, type: 'SOA', data: soaData }];

function reply(answer: Partial<Answer>, to = query): Uint8Array {
  const decoded = decodeQuery(to);
  invariant(decoded.kind === 'query', 'the query is valid');
  return encodeAnswer(decoded.query, { ...refusal('NOERROR'), ...answer }, 512);
}
const found = reply({ answers: [address(20)] });

function withEdns(message: Uint8Array, flags = 0, options: readonly number[] = []): Uint8Array {
  return Uint8Array.of(...message.with(11, 1), 0, 0, 41, 4, 0, 0, 0, flags, 0, 0, options.length, ...options);
}

it.each<[string, number, Uint8Array]>([
  ['records', 10, reply({ answers: [address(20), address(10)] })],
  ['a long TTL', 30, reply({ answers: [address(3600)] })],
  ['a TTL of zero', 0, reply({ answers: [address(0)] })],
  ['a missing name', 7, reply({ code: 'NXDOMAIN', authorities })],
  ['a missing type', 7, reply({ authorities })],
  ['a missing name without SOA', 0, reply({ code: 'NXDOMAIN' })],
  ['an error', 0, reply({ code: 'SERVFAIL', authorities })],
  ['a truncated answer', 0, reply({ answers: Array(50).fill(address(20)) })],
  ['an answer that counts no question', 0, found.with(5, 0)],
  ['a cookie', 0, withEdns(found, 0, [0, 10, 0, 0])],
  ['the answer to another question', 0, reply({ answers: [address(20)] }, encodeQuestion(1, 'example.org', 'A'))],
])('keeps %s for %i seconds', (_, seconds, answer) => {
  const cache = createForwardCache();
  cache.set(query, answer, 0);
  expect(Array.from({ length: 40 }, (_, at) => cache.get(query, 512, at * 1000)).indexOf(undefined)).toBe(seconds);
});

it('answers with the id and letters of the query, and the remaining time', () => {
  const cache = createForwardCache();
  cache.set(query, found, 0);
  const answer = cache.get(encodeQuestion(9, 'eXample.COM', 'A'), 512, 5000) ?? query;
  expect([answer[1], decodeAnswers(answer)]).toEqual([9, [{ ...address(15), name: 'eXample.COM' }]]);
});

it('tells apart types, EDNS, DNSSEC and sizes', () => {
  const cache = createForwardCache();
  cache.set(withEdns(query), withEdns(found), 0);
  expect(cache.get(withEdns(query), 512, 0)).toEqual(withEdns(found));
  expect(cache.get(withEdns(query), 20, 0)).toBeUndefined();
  for (const other of [query, withEdns(query, 0x80), withEdns(encodeQuestion(1, name, 'AAAA'))])
    expect(cache.get(other, 512, 0)).toBeUndefined();
});

it('ignores an answer that ends early, and forgets the oldest when it is full', () => {
  const cache = createForwardCache(1);
  for (let length = 0; length < found.length; length++) cache.set(query, found.subarray(0, length), 0);
  expect(cache.get(query, 512, 0)).toBeUndefined();
  cache.set(query, found, 0);
  cache.set(withEdns(query), withEdns(found), 0);
  expect(cache.get(query, 512, 0)).toBeUndefined();
});
