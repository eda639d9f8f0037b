import { expect, it } from 'vitest';
import { parseWrk } from './wrk.ts';

const output = `  Thread Stats   Avg      Stdev     Max   +/- Stdev
    Latency     1.20ms    2.00ms   1.50s    90.99%
  Latency Distribution
     50%  500.00us
     99%   12.50ms
  4000 requests in 2.00s, 1.00MB read
  Socket errors: connect 1, read 2, write 0, timeout 4
  Non-2xx or 3xx responses: 8
Requests/sec:   2000.00`;

it('reads times in all units, and counts failures of all kinds', () => {
  const times = { seconds: 2, p50Ms: 0.5, p99Ms: 12.5, maxMs: 1500 };
  expect(parseWrk(output)).toEqual({ operations: 4000, opsPerSecond: 2000, errors: 15, ...times });
  expect(() => parseWrk(output.replace('4000', '0'))).toThrow('no answer');
});
