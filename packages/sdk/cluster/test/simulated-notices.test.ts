import { expect, it } from 'vitest';
import { createCluster } from '../src/node/index.ts';
import { logs } from './pod-logs.ts';

it('a simulated node says so in logs and metrics, but not for an image that the test describes', async () => {
  await using cluster = await createCluster({ time: 'virtual', images: { described: {} } });
  for (const [name, rest] of Object.entries({
    postgres: 'image: postgres',
    described: 'image: described',
    echo: 'image: busybox, command: [sh, -c, "echo hello; sleep 99"]',
  }))
    await cluster.apply(
      `{ apiVersion: v1, kind: Pod, metadata: { name: ${name} }, spec: { containers: [{ name: a, ${rest} }] } }`,
    );
  await cluster.sleep(5000);
  expect(await logs(cluster, 'postgres')).toMatch(/^trireme: this node is simulated\..*\n$/);
  expect(await logs(cluster, 'described')).toBe('');
  expect(await logs(cluster, 'echo')).toBe('hello\n');
  const path = '/apis/metrics.k8s.io/v1beta1/pods';
  const { headers } = await cluster.run(cluster.transport.request({ method: 'GET', path, headers: {} }));
  expect(String(headers.warning)).toContain('the usage of simulated nodes and their pods is made up');
});
