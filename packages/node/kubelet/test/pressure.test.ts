import { utf8 } from '@trireme/base';
import { nodes, pods } from '@trireme/schema/resources';
import type { Node } from '@trireme/schema/types/core/v1';
import { exitAfter, logLines } from '@trireme/simulated-runtime';
import { expect, it } from 'vitest';
import { defaultEvictionPolicy } from '../src/node/eviction-policy.ts';
import { container, createTestNode, type TestNode } from './test-node.ts';

const isIn = (phase: string) => (pod: { status?: { phase?: string | undefined } | undefined }) =>
  pod.status?.phase === phase;

const conditionOf = (node: TestNode, type: string) =>
  (node.api.store.get(nodes, 'node1') as Node).status?.conditions?.find((condition) => condition.type === type);

const setFreeMemory = (node: TestNode, mebibytes: number): Promise<void> =>
  node.files.writeFile('/proc/meminfo', utf8(`MemAvailable: ${mebibytes * 1024} kB\n`));

it('evicts pods one by one while the node is short of memory, and refuses new ones', async () => {
  const node = await createTestNode(undefined, { eviction: defaultEvictionPolicy });
  const requests = { cpu: '10m', memory: '1Gi' };
  await node.run('modest', { containers: [container('app', { resources: { requests } })] });
  await node.run('greedy', {});
  await node.run('critical', { priority: 2_000_001_000 });
  for (const name of ['modest', 'greedy', 'critical']) await node.until(name, isIn('Running'), 10_000, `${name} runs`);

  await setFreeMemory(node, 50);
  const evicted = await node.until('greedy', isIn('Failed'), 15_000, 'greedy is evicted');
  expect(evicted.status).toMatchObject({
    reason: 'Evicted',
    message: expect.stringMatching(
      /^The node was low on resource: memory\. Threshold quantity: 100Mi, available: 50Mi\. Container app was using \d+\w*, request is 0, has larger consumption of memory\. $/,
    ),
  });
  expect(node.pod('modest')?.status?.phase).toBe('Running');
  await setFreeMemory(node, 5000);
  await node.time.advanceUntil(() => conditionOf(node, 'MemoryPressure')?.status === 'True', 15_000, 'the condition');
  expect(node.events()).toContain('NodeHasInsufficientMemory: Node node1 status is now: NodeHasInsufficientMemory');
  expect(node.events()).toContain('EvictionThresholdMet: Attempting to reclaim memory');

  await node.run('late', {});
  const refused = await node.until('late', isIn('Failed'), 5000, 'late is refused');
  expect(refused.status).toMatchObject({
    reason: 'Evicted',
    message: 'Pod was rejected: The node had condition: [MemoryPressure]. ',
  });
  await node.time.advance(320_000);
  expect(conditionOf(node, 'MemoryPressure')).toMatchObject({ status: 'False', reason: 'KubeletHasSufficientMemory' });
  expect(['modest', 'critical'].map((name) => node.pod(name)?.status?.phase)).toEqual(['Running', 'Running']);
});

it('removes unused images and the containers of ended pods before it evicts a pod for disk space', async () => {
  const keptImages = ['docker.io/example/pause:1'];
  const node = await createTestNode(undefined, { eviction: defaultEvictionPolicy, keptImages });
  node.runtime.registerImage('example/job:1', { program: exitAfter(100, 0) });
  await node.run('job', { restartPolicy: 'Never', containers: [container('app', { image: 'example/job:1' })] });
  await node.run('web', { volumes: [{ name: 'data', emptyDir: {} }] });
  const done = await node.until('job', isIn('Succeeded'), 10_000, 'the job ends');
  await node.until('web', isIn('Running'), 10_000, 'web runs');
  const pulling = Promise.all(['unused', 'pause'].map((name) => node.runtime.pullImage(`example/${name}:1`)));
  // Young images stay.
  await node.time.advance(430_000);
  await pulling;
  const tags = async () => (await node.runtime.listImages()).flatMap(({ repoTags }) => repoTags).sort();
  expect(await tags()).toHaveLength(4);

  // The disk is nearly full until the unused images are gone.
  let freeShare = 0.5;
  const spaceOf = async () => {
    const free = (await tags()).length > 2 ? 0.05 : freeShare;
    return { totalBytes: 2 ** 30, availableBytes: free * 2 ** 30, inodes: 0, inodesFree: 0 };
  };
  Object.assign(node.files, { spaceOf });
  await node.time.advance(25_000);
  expect(await tags()).toEqual(['docker.io/example/app:1', 'docker.io/example/pause:1']);
  expect(node.pod('web')?.status?.phase).toBe('Running');
  expect(node.pod('job')?.status?.containerStatuses).toEqual(done.status?.containerStatuses);

  freeShare = 0.05;
  const evicted = await node.until('web', isIn('Failed'), 15_000, 'web is evicted');
  expect(evicted.status?.message).toMatch(/^The node was low on resource: ephemeral-storage\. Threshold quantity: /);
});

it('waits for the end of an evicted pod before it evicts another one', async () => {
  const node = await createTestNode(undefined, { eviction: defaultEvictionPolicy });
  const remove = node.files.remove.bind(node.files);
  let isBusy = true;
  node.files.remove = async (path) => {
    if (isBusy && path.endsWith('/volumes')) throw new Error('busy');
    await remove(path);
  };
  for (const name of ['first', 'second']) await node.run(name, { volumes: [{ name: 'data', emptyDir: {} }] });
  for (const name of ['first', 'second']) await node.until(name, isIn('Running'), 10_000, `${name} runs`);
  await setFreeMemory(node, 50);
  const evictions = () => node.events().filter((event) => event.startsWith('Evicted: ')).length;
  await node.time.advanceUntil(() => evictions() === 1, 15_000, 'an eviction');
  await node.time.advance(15_000);
  expect(evictions()).toBe(1);
  isBusy = false;
  await node.time.advanceUntil(() => evictions() === 2, 30_000, 'the next eviction');
});

it('gives up the logs of deleted pods before images, and keeps none under disk pressure', async () => {
  const node = await createTestNode(undefined, { eviction: defaultEvictionPolicy });
  node.runtime.registerImage('example/app:1', { program: logLines('hello') });
  const kept = () => node.files.paths().filter((path) => path.includes('/records/logs/'));
  const runAndDelete = async (name: string): Promise<void> => {
    await node.run(name, { priority: 2_000_001_000 });
    await node.until(name, isIn('Running'), 10_000, `${name} runs`);
    await node.api.resource(pods).delete({ name, namespace: 'default' });
    await node.time.advance(5000);
  };
  await runAndDelete('first');
  await node.time.advance(430_000);
  expect(kept()).toHaveLength(2);
  const spaceOf = async () => ({
    totalBytes: 2 ** 30,
    availableBytes: kept().length > 0 ? 0 : 2 ** 29,
    inodes: 0,
    inodesFree: 0,
  });
  Object.assign(node.files, { spaceOf });
  await node.time.advance(15_000);
  expect(kept()).toEqual([]);
  expect(await node.runtime.listImages()).toHaveLength(1);
  await runAndDelete('second');
  expect(kept()).toEqual([]);
});

it('keeps the log and the labels of a pod that was deleted while no kubelet ran', async () => {
  const node = await createTestNode();
  node.runtime.registerImage('example/app:1', { program: logLines('hello') });
  await node.run('web', {});
  await node.until('web', isIn('Running'), 10_000, 'web runs');
  await node.kubelet.stop();
  await node.api.resource(pods).delete({ name: 'web', namespace: 'default' }, { gracePeriodSeconds: 0 });
  const starting = node.restarted().start();
  await node.time.advance(15_000);
  await starting;
  const kept = node.files.paths().filter((path) => path.includes('/records/logs/'));
  expect(kept.map(node.files.text)).toEqual(
    expect.arrayContaining([expect.stringContaining('hello'), expect.stringContaining('"app":"web"')]),
  );
});
