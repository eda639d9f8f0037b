import { describe, expect, it } from 'vitest';
import { createApiClient, sleep } from '../src/client.ts';
import { type Operator, type OperatorPorts, type SimulateOptions, simulate } from '../src/node/index.ts';
import { configmaps, secrets } from '../src/resources.ts';

const calm: SimulateOptions = { seeds: 1, faults: [], settleMs: 5000, cluster: { nodes: 0 } };
const idle: Operator = () => undefined;

/** Writes the time into a ConfigMap, again and again. */
async function stamp({ transport, time }: OperatorPorts, pauseMs: number): Promise<void> {
  const maps = createApiClient(transport, { time }).resource(configmaps);
  for (const metadata = { name: 'stamp', namespace: 'default' }; ; await sleep(time, pauseMs)) {
    const body = { apiVersion: 'v1', kind: 'ConfigMap', metadata, data: { at: String(time.now()) } };
    await maps.patch(metadata, { type: 'apply', body }, { fieldManager: 'test' });
  }
}

describe('simulate', () => {
  it.each<[string, Operator, SimulateOptions, RegExp]>([
    [
      'an operator that never rests',
      (ports) => stamp(ports, 1000),
      {},
      /no-hot-loop.*ConfigMap default\/stamp: data.at=/,
    ],
    ['an operator that throws', () => JSON.parse('{'), {}, /no-crash": SyntaxError.*seeds: \[1\]/s],
    ['a scenario that hangs', idle, { scenario: () => new Promise(() => undefined) }, /"scenario": it has not ended/],
    [
      'an asynchronous check',
      idle,
      { scenario: ({ eventually }) => eventually('late', async () => true) },
      /synchronous/,
    ],
  ])('reports %s', async (_, operator, options, message) => {
    await expect(simulate(operator, { ...calm, ...options })).rejects.toThrow(message);
  });

  it.each([
    [{ seeds: 0 }, 'seeds must be a positive integer'],
    [{ seeds: [] }, 'seeds must be a positive integer'],
    [{ faults: ['fire'] }, "there is no fault 'fire'"],
    [{ seed: 3 }, "there is no option 'seed'"],
    [{ cluster: { node: 3 } }, "there is no option 'node'"],
    [{ checks: ['all'] }, "there is no optional check 'all'"],
    [{ checks: ['permissions-used'] }, 'needs the option serviceAccount'],
    [{ quietMs: -1 }, 'quietMs must be a number'],
  ])('refuses %j', async (options, message) => {
    await expect(simulate(idle, options as SimulateOptions)).rejects.toThrow(message);
  });

  it('says when the code under test is not deterministic', async () => {
    let runs = 0;
    const operator: Operator = ({ time }) => sleep(time, ++runs).then(() => JSON.parse('{'));
    await expect(simulate(operator, calm)).rejects.toThrow('A second run of this seed went differently');
  });

  it('starts a crashed operator again, and tells the dead process nothing', async () => {
    let starts = 0;
    const seen = new Set<string>();
    const operator: Operator = async ({ transport, time }) => {
      const own = ++starts;
      for await (const _ of createApiClient(transport, { time }).resource(secrets).watch({}))
        seen.add(own === starts ? 'live' : 'dead');
    };
    const [report] = await simulate(operator, {
      ...calm,
      faults: ['operator-crash'],
      async scenario({ apply, sleep, eventually }) {
        await sleep(10_000);
        await apply('{ apiVersion: v1, kind: Secret, metadata: { name: key }, data: { a: Yg== } }');
        eventually('checks can read Secrets', (state) => state.get(secrets, 'key')?.data?.a === 'Yg==');
      },
    });
    expect(report?.counts['operator-crash']).toBe(starts - 1);
    expect([...seen]).toEqual(['live']);
  });
});
