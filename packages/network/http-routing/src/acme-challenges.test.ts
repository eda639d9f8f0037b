import { expect, it } from 'vitest';
import { challengeAnswer, withAcmeChallenges } from './acme-challenges.ts';
import type { RoutingView } from './routing-source.ts';

it.each([
  [80, 'ordered.test', 'a-_1', 'a-_1.print'],
  [80, 'ordered.test', '<b>', undefined],
  [80, 'issued.test', 'a', undefined],
  [8080, 'ordered.test', 'a', undefined],
])('port %i of %s answers the token %s with %s', (port, host, token, expected) => {
  const certificates = [
    { users: [], issuedMs: [], hosts: ['ordered.test'], queuedMs: 1 },
    { users: [], issuedMs: [], hosts: ['issued.test'] },
  ];
  const map = { data: { state: JSON.stringify({ thumbprint: 'print', certificates }) } };
  const view = { get: () => map } as unknown as RoutingView;
  const { listeners } = withAcmeChallenges({ listeners: [80, 8080].map((port) => ({ port, hosts: [] })) }, view);
  const challenges = listeners.find((each) => each.port === port)?.challenges;
  expect(challenges && challengeAnswer(challenges, host, `/.well-known/acme-challenge/${token}`)).toBe(expected);
});
