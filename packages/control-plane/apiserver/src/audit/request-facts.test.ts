import { expect, it } from 'vitest';
import { uriWithoutSecrets } from './request-facts.ts';

it.each([
  ['/secrets?limit=1&a=token', '/secrets?limit=1&a=token'],
  ['/a?Token=b=c&d=e&my_api-key=f', '/a?Token=REDACTED&d=e&my_api-key=REDACTED'],
  ['/a?next=/b?password=c&d', '/a?next=/b?password=REDACTED&d'],
])('logs %s as %s', (uri, logged) => {
  expect(uriWithoutSecrets(uri)).toBe(logged);
});

it('does not hang on a long query', () => {
  const uri = `/${'?token'.repeat(10_000)}`;
  expect(uriWithoutSecrets(uri)).toBe(uri);
});
