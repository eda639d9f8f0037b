import type { Pod } from '@trireme/schema/types/core/v1';
import { createVirtualTime } from '@trireme/testkit';
import { expect, it, vi } from 'vitest';
import { createContainerNotes } from '../../records/container-notes.ts';
import type { ObservedPod } from '../../sync/observed.ts';
import { createProbeMetrics } from './probe-metrics.ts';
import { createProbeRunner, type ProbeDeps } from './probe-runner.ts';

it.each([
  [undefined, false, 'no database'],
  ['other.test', false, undefined],
  [undefined, true, undefined],
])('with the host %s and hostNetwork %s, keeps the page: %s', async (host, hostNetwork, kept) => {
  const [time, notes, event] = [createVirtualTime(0), createContainerNotes(), vi.fn()];
  const prober = { http: async () => ({ result: 'failure', output: '503', page: 'no database' }) };
  const deps = { time, notes, prober, recorder: { event }, probeMetrics: createProbeMetrics() } as unknown as ProbeDeps;
  const runner = createProbeRunner(deps, { verdictsOf: () => undefined, onVerdict: vi.fn() });
  const containers = [{ name: 'app', readinessProbe: { httpGet: { host, port: 80 } } }];
  const pod: Pod = {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: 'web', uid: 'u' },
    spec: { hostNetwork, containers },
  };
  const observed = {
    containers: [{ id: 'a', name: 'app', state: 'running', startedAtMs: 0 }],
  } as unknown as ObservedPod;
  runner.sync(pod, observed, '10.0.0.1', false);
  await time.advance(15_000);
  runner.stop();
  expect(event.mock.lastCall?.[3]).toBe('Readiness probe failed: 503');
  expect(notes.of('u')[0]?.readinessPage).toBe(kept);
});
