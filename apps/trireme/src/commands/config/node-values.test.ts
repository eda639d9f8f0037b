import { expect, it } from 'vitest';
import { reservedResources } from './node-values.ts';

it('reads amounts of cpu, memory and processes', () => {
  expect(reservedResources('cpu=200m,memory=500Mi,pid=1k')).toEqual({
    cpuMillis: 200,
    memoryBytes: 500 * 2 ** 20,
    pids: 1000,
  });
  expect(reservedResources('cpu=1')).toEqual({ cpuMillis: 1000, memoryBytes: 0, pids: 0 });
});

it.each(['', 'cpu', 'cpu=x', 'memory=-1Mi', 'disk=1Gi'])('rejects "%s"', (text) => {
  expect(() => reservedResources(text)).toThrow('is not an amount of cpu, memory or pid');
});
