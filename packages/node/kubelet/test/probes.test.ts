import type { ExecSession } from '@trireme/simulated-runtime';
import { expect, it } from 'vitest';
import { container, createTestNode } from './test-node.ts';

it('probes readiness as soon as a container has started', async () => {
  const node = await createTestNode();
  const startupProbe = { exec: { command: ['started'] }, periodSeconds: 1 };
  const readinessProbe = { exec: { command: ['ready'] }, periodSeconds: 20 };
  let asked = 0;
  // The first two startup probes fail, so the readiness probe's first run comes too early.
  const exec = async ({ command }: ExecSession): Promise<number> => (command[0] === 'started' && ++asked <= 2 ? 1 : 0);
  node.runtime.registerImage('example/app:1', { exec });
  await node.run('web', { containers: [container('app', { startupProbe, readinessProbe })] });
  await node.until('web', ({ status }) => status?.containerStatuses?.[0]?.started ?? false, 10_000, 'web has started');
  await node.time.advance(500);
  const [status] = node.pod('web')?.status?.containerStatuses ?? [];
  expect([asked, status?.ready]).toEqual([3, true]);
});

it('warns of a redirect that a probe does not follow, and keeps the container', async () => {
  const node = await createTestNode();
  node.runtime.registerImage('example/app:1', { serve: () => ({ status: 302, body: 'moved' }) });
  const livenessProbe = { httpGet: { port: 80 }, failureThreshold: 1 };
  await node.run('web', { containers: [container('app', { livenessProbe })] });
  await node.time.advance(5000);
  expect(node.events()).toContain(
    'ProbeWarning: Liveness probe warning: Probe terminated redirects, Response body: moved',
  );
  expect(node.pod('web')?.status?.containerStatuses).toMatchObject([{ restartCount: 0, ready: true }]);
});

it('replaces variables in the command of a probe', async () => {
  const node = await createTestNode();
  let words: readonly string[] = [];
  const exec = async ({ command }: ExecSession): Promise<number> => {
    words = command;
    return 0;
  };
  node.runtime.registerImage('example/app:1', { exec });
  const readinessProbe = { exec: { command: ['check', '$(PORT)', '$(date)', '$$(PORT)'] } };
  await node.run('web', { containers: [container('app', { env: [{ name: 'PORT', value: '80' }], readinessProbe })] });
  await node.time.advanceUntil(() => words.length > 0, 20_000, 'the probe has run');
  expect(words).toEqual(['check', '80', '$(date)', '$(PORT)']);
});

it('does not count a probe that fails while the node pauses its pod', async () => {
  let isPaused = true;
  const node = await createTestNode(undefined, { wasPaused: () => isPaused });
  node.runtime.registerImage('example/app:1', { exec: async () => 1 });
  const livenessProbe = { exec: { command: ['alive'] }, periodSeconds: 1, failureThreshold: 1 };
  await node.run('web', { containers: [container('app', { livenessProbe })] });
  await node.time.advance(5000);
  expect(node.events().join()).not.toMatch(/Unhealthy|Killing/);
  isPaused = false;
  await node.time.advance(5000);
  expect(node.events().join()).toMatch(/Killing/);
});
