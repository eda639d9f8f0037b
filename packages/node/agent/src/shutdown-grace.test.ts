import { expect, it } from 'vitest';
import type { AgentOptions } from './agent-options.ts';
import { podsAtEnd, shutdownGrace } from './shutdown-grace.ts';

const grace = (shutdownGracePeriod?: number, shutdownGracePeriodCriticalPods?: number) =>
  shutdownGrace({ shutdownGracePeriod, shutdownGracePeriodCriticalPods } as AgentOptions);

it('ends no pod by default, and keeps a part of the time for critical pods', () => {
  expect([grace(), grace(0), grace(30, 10)]).toEqual([undefined, undefined, { totalMs: 30, criticalMs: 10 }]);
  expect(() => grace(10, 30)).toThrow('cannot be longer');
});

const end = { type: 'end', grace: { totalMs: 60_000, criticalMs: 0 } };
const leave = { type: 'leave' };

it.each([
  ['without systemd', undefined, undefined, '', leave],
  ['without systemd, with a period', 60_000, undefined, '', end],
  ['at a restart of the service', undefined, 'running', '', leave],
  ['at a restart of the service, with a period', 60_000, 'degraded', '', leave],
  ['at a shutdown', undefined, 'stopping', '1min 30s', { type: 'suspend', limitMs: 85_000 }],
  ['at a shutdown, if the unit is unknown', undefined, 'stopping', '', { type: 'suspend', limitMs: 25_000 }],
  ['at a shutdown without a limit', undefined, 'stopping', 'infinity', { type: 'suspend', limitMs: 1_495_000 }],
  ['at a shutdown, with a period', 60_000, 'stopping', '', end],
  ['at a shutdown, with the period 0', 0, 'stopping', '', leave],
])('decides about the pods %s', async (_, shutdownGracePeriod, state, timeout, wanted) => {
  const systemctl = async (verb?: string) => (verb === 'show' ? `TimeoutStopUSec=${timeout}` : (state ?? ''));
  expect(await podsAtEnd({ shutdownGracePeriod } as AgentOptions, state !== undefined && systemctl)).toEqual(wanted);
});

it.each([
  ['running', undefined, leave],
  ['stopping', 60_000, end],
  [undefined, undefined, { type: 'suspend', limitMs: 25_000 }],
  [undefined, 60_000, { type: 'suspend', limitMs: 25_000 }],
])('asks a silent systemd again, which answers %s, with the period %s', async (second, shutdownGracePeriod, wanted) => {
  const answers = [undefined, second];
  expect(await podsAtEnd({ shutdownGracePeriod } as AgentOptions, async () => answers.shift())).toEqual(wanted);
});
