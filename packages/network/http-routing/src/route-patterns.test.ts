import { expect, it } from 'vitest';
import { areAffordable } from './route-patterns.ts';

const many = (count: number, source: string): readonly string[] =>
  Array.from({ length: count }, (_, i) => `/${i}${source}`);

it.each([
  ['500 usual expressions', many(500, '/api/v[0-9]+(/|$)(.*)'), true],
  ['a huge one among others', ['(a{1000}){1000}', '/a.*'], true],
  ['many that are just within their own limit', many(20, 'a{1000}b{1000}'), false],
])('the budget of an object for %s', (_, sources, fits) => {
  expect(areAffordable(sources)).toBe(fits);
});
