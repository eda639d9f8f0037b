import { expect, it } from 'vitest';
import { addressesIn } from './addresses-in.ts';

it.each([
  ['dial tcp: lookup db.shop on 10.96.0.10:53: no such host', 'db.shop'],
  ['12:30:01 main.go:42: dial tcp 10.96.3.4:5432: connect: connection refused', '10.96.3.4:5432'],
  ['read tcp 10.244.0.5:40112->10.96.3.4:80: i/o timeout', '10.96.3.4:80'],
  ["wget: bad address 'api:8080'", 'api:8080'],
  ["wget: can't connect to remote host (10.96.3.4): Connection refused", '10.96.3.4'],
  ['could not translate host name "postgres" to address', 'postgres'],
  ["HTTPConnectionPool(host='api', port=81): Max retries exceeded", 'api:81'],
  ['curl: (7) Failed to connect to api port 80 after 2 ms', 'api:80'],
  ['postgres://shop:secret@db/shop', 'db:5432'],
  ['until nc -z -w 3 cache 6379; do sleep 1; done', 'cache:6379'],
  ['wget -q -O- http://api/', 'api:80'],
  ['pg_isready -h db -p 5433', 'db:5433'],
  ['failed to resolve the dependencies', ''],
  ['lookup failed', ''],
  ['df -h data', ''],
])('finds in %s', (text, expected) => {
  expect(
    addressesIn(text)
      .map(({ host, port }) => (port ? `${host}:${port}` : host))
      .join(),
  ).toBe(expected);
});

it('does not hang on a command with many options', () => {
  expect(addressesIn(`nc${' -w1'.repeat(60)}; wget -T 2 -O - web`)).toEqual([{ host: 'web' }]);
});
