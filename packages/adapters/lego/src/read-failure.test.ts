import { expect, it } from 'vitest';
import { readFailure } from './read-failure.ts';

const problem = (type: string, detail: string) =>
  `acme: error: 400 :: POST :: https://ca.test/x :: urn:ietf:params:acme:error:${type} :: ${detail}`;
const logs = {
  4: (text: string) =>
    `2026/01/01 10:00:00 [INFO] begin\n2026/01/01 10:00:01 Could not obtain certificates:\n\t${text}\n`,
  5: (error: string) => `{"time":"t","msg":"begin"}\n${JSON.stringify({ time: 't', msg: 'Error', error })}\n`,
};

it.each([
  [problem('dns', 'NXDOMAIN'), /dns: NXDOMAIN$/, { failure: 'other' }],
  [problem('accountDoesNotExist', 'unknown'), /unknown$/, { failure: 'no-account' }],
  [problem('rateLimited', 'busy'), /busy$/, { failure: 'rate-limited' }],
  [
    problem('rateLimited', 'retry after 2026-01-02 03:00:00 UTC'),
    /UTC$/,
    { failure: 'rate-limited', retryMs: Date.UTC(2026, 0, 2, 3) },
  ],
  ['get https://dns.test/?token=top-secret: refused', /token=\*\*\*: refused$/, { failure: 'other' }],
])('reads %s', (text, message, expected) => {
  for (const logOf of Object.values(logs))
    expect(readFailure(logOf(text), ['top-secret'])).toEqual({ ...expected, message: expect.stringMatching(message) });
});
