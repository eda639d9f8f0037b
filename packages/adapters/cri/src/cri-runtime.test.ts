import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { status } from '@grpc/grpc-js';
import type { HttpRequest } from '@trireme/ports';
import { containerConfig, sandboxConfig } from '@trireme/testkit';
import { afterEach, expect, test } from 'vitest';
import { type Answer, createFakeCriServer, type FakeCriServer } from '../test/fake-cri-server.ts';
import { type CriRuntime, createCriRuntime } from './cri-runtime.ts';
import { isUnimplemented } from './errors.ts';

const cleanups: (() => unknown)[] = [];
afterEach(async () => {
  for (const cleanup of cleanups.splice(0)) await cleanup();
});

async function setup(
  answers: Readonly<Record<string, Answer>>,
): Promise<{ runtime: CriRuntime; server: FakeCriServer }> {
  const server = await createFakeCriServer(answers);
  await server.start();
  const runtime = createCriRuntime({ socketPath: server.socketPath });
  cleanups.push(() => runtime.close(), server.close);
  return { runtime, server };
}

const fail = (code: number, details: string) => () => Promise.reject({ code, details });
const second = 1_000_000_000;

test.each([
  [{ RuntimeConfig: () => ({ linux: {} }) }, 'systemd'],
  [{ RuntimeConfig: () => ({ linux: { cgroupDriver: 'CGROUPFS' } }) }, 'cgroupfs'],
  [{ RuntimeConfig: () => ({}) }, undefined],
  [{}, undefined],
])('reads the cgroup driver %#', async (answers, driver) => {
  expect(await (await setup(answers)).runtime.cgroupDriver()).toBe(driver);
});

test('sends a complete sandbox and reads it back', async () => {
  let asked: Record<string, unknown> = {};
  const { runtime } = await setup({
    RunPodSandbox: (request) => {
      asked = request;
      return { podSandboxId: 'sb' };
    },
    PodSandboxStatus: () => ({
      status: {
        id: 'sb',
        state: 'SANDBOX_READY',
        createdAt: 1700000000 * second,
        network: { ip: '10.1.0.2', additionalIps: [{ ip: 'fd00::2' }] },
        linux: { namespaces: { options: { network: 'POD' } } },
      },
    }),
  });
  const config = sandboxConfig('web', {
    labels: { app: 'web' },
    portMappings: [{ protocol: 'UDP', containerPort: 53, hostPort: 5353, hostIp: '127.0.0.1' }],
    cgroupParent: '/parent',
    dns: { servers: ['10.96.0.10'], searches: ['svc'], options: ['ndots:5'] },
    securityContext: {
      namespaces: { network: 'node', pid: 'container', ipc: 'pod' },
      privileged: true,
      runAsUser: 0,
      supplementalGroups: [7],
      seccomp: { type: 'localhost', path: 'p.json' },
    },
  });
  expect(await runtime.runPodSandbox(config)).toBe('sb');
  expect(asked).toMatchObject({
    config: {
      metadata: { name: 'web', uid: 'uid-web', namespace: 'default', attempt: 0 },
      labels: { app: 'web' },
      dnsConfig: { servers: ['10.96.0.10'], searches: ['svc'], options: ['ndots:5'] },
      portMappings: [{ protocol: 'UDP', containerPort: 53, hostPort: 5353, hostIp: '127.0.0.1' }],
      linux: {
        cgroupParent: '/parent',
        securityContext: {
          namespaceOptions: { network: 'NODE', pid: 'CONTAINER', ipc: 'POD' },
          privileged: true,
          runAsUser: { value: 0 },
          runAsGroup: null,
          supplementalGroups: [7],
          seccomp: { profileType: 'Localhost', localhostRef: 'p.json' },
        },
      },
    },
  });
  expect(await runtime.podSandboxStatus('sb')).toEqual({
    id: 'sb',
    ready: true,
    createdAtMs: 1_700_000_000_000,
    ips: ['10.1.0.2', 'fd00::2'],
    networkMode: 'pod',
  });
});

test('sends a complete container, and its status has the sandbox', async () => {
  let asked: Record<string, unknown> = {};
  let lists = 0;
  const { runtime } = await setup({
    CreateContainer: (request) => {
      asked = request;
      return { containerId: 'c1' };
    },
    ListContainers: () => {
      lists++;
      return { containers: [{ id: 'c2', podSandboxId: 'other', state: 'CONTAINER_CREATED' }] };
    },
    ContainerStatus: ({ containerId }) => ({
      status: {
        id: containerId,
        metadata: { name: 'main', attempt: 2 },
        state: 'CONTAINER_EXITED',
        exitCode: 137,
        finishedAt: 5 * second,
        reason: 'OOMKilled',
        image: { image: 'busybox' },
      },
    }),
  });
  const config = containerConfig('sha256:1', {
    command: ['sleep'],
    args: ['1'],
    envs: [{ key: 'A', value: 'ü' }],
    mounts: [{ containerPath: '/c', hostPath: '/h', readonly: true, propagation: 'host-to-container' }],
    resources: { memoryLimitBytes: 5_000_000_000, cpuShares: 2, oomScoreAdj: -997 },
  });
  expect(await runtime.createContainer('sb', config, sandboxConfig('web'))).toBe('c1');
  expect(asked).toMatchObject({
    podSandboxId: 'sb',
    config: {
      command: ['sleep'],
      args: ['1'],
      envs: [{ key: 'A', value: Buffer.from('ü') }],
      mounts: [{ containerPath: '/c', hostPath: '/h', readonly: true, propagation: 'PROPAGATION_HOST_TO_CONTAINER' }],
      linux: { resources: { memoryLimitInBytes: 5_000_000_000, cpuShares: 2, oomScoreAdj: -997, cpuQuota: 0 } },
    },
    sandboxConfig: { metadata: { name: 'web' } },
  });
  expect(await runtime.containerStatus('c1')).toMatchObject({
    sandboxId: 'sb',
    name: 'main',
    attempt: 2,
    state: 'exited',
    exitCode: 137,
    reason: 'OOMKilled',
    finishedAtMs: 5000,
  });
  expect(lists).toBe(0);
  expect(await runtime.containerStatus('c2')).toMatchObject({ sandboxId: 'other' });
});

const pullText = (rest: string) => `failed to pull and unpack image "docker.io/library/x:1": ${rest}`;
test.each([
  [
    'not-found',
    status.NOT_FOUND,
    pullText('failed to resolve reference: docker.io/library/x:1: not found'),
    'image-not-found',
  ],
  [
    'denied',
    status.UNKNOWN,
    pullText('pull access denied, repository does not exist or may require authorization'),
    'image-not-found',
  ],
  [
    'no way',
    status.UNKNOWN,
    pullText('failed to do request: Head "https://r/v2": dial tcp: lookup r: no such host'),
    'registry-unavailable',
  ],
  [
    'proxy refuses',
    status.UNKNOWN,
    pullText('failed to do request: Head "https://r/v2": Forbidden'),
    'registry-unavailable',
  ],
  ['bad name', status.UNKNOWN, 'failed to parse image reference: invalid reference format', 'image-invalid-name'],
  ['other', status.UNKNOWN, pullText('no space left on device'), 'failed'],
])('classifies a failed pull: %s', async (_name, code, details, expected) => {
  const { runtime } = await setup({ PullImage: fail(code, details) });
  await expect(runtime.pullImage('x:1')).rejects.toMatchObject({ code: expected, message: details });
});

test('keeps error messages of the runtime, and stops and removes missing containers without an error', async () => {
  const gone = fail(status.NOT_FOUND, 'an error occurred when try to find container "x": not found');
  const { runtime } = await setup({
    ContainerStatus: gone,
    StopContainer: gone,
    RemoveContainer: gone,
    StopPodSandbox: gone,
    RemovePodSandbox: fail(status.UNKNOWN, 'device busy'),
    ListContainers: () => ({}),
    ExecSync: fail(status.DEADLINE_EXCEEDED, 'failed to exec in container: timeout 1s exceeded'),
  });
  await expect(runtime.containerStatus('x')).rejects.toMatchObject({ code: 'not-found', message: /try to find/ });
  await runtime.stopContainer('x', 1);
  await runtime.removeContainer('x');
  await runtime.stopPodSandbox('x');
  await expect(runtime.removePodSandbox('x')).rejects.toMatchObject({ code: 'failed', message: 'device busy' });
  await expect(runtime.execSync('x', ['a'], 1)).rejects.toMatchObject({ code: 'timeout' });
  await expect(runtime.version()).rejects.toMatchObject({ code: 'failed' });
});

test('fails at once while the runtime is down, and reconnects', async () => {
  const { runtime, server } = await setup({ ListContainers: () => ({ containers: [] }) });
  expect(await runtime.listContainers()).toEqual([]);
  await server.stop();
  await expect(runtime.listContainers()).rejects.toMatchObject({ code: 'unavailable' });
  await server.start();
  await expect.poll(() => runtime.listContainers().catch(() => 'down')).toEqual([]);
});

test('cancels a call with its signal, and makes no calls after close', async () => {
  const { runtime } = await setup({ PullImage: () => new Promise<object>(() => undefined) });
  const giveUp = new AbortController();
  const pulling = runtime.pullImage('x', undefined, { signal: giveUp.signal });
  setImmediate(() => giveUp.abort());
  await expect(pulling).rejects.toMatchObject({ code: 'timeout' });
  runtime.close();
  await expect(runtime.version()).rejects.toMatchObject({ code: 'unavailable' });
});

test('ends the events of a runtime without events', async () => {
  const { runtime } = await setup({ Version: () => ({}) });
  const seen = [];
  for await (const event of runtime.events?.(new AbortController().signal) ?? []) seen.push(event);
  expect(seen).toEqual([]);
});

test('returns undefined for a missing image, and the user of an image', async () => {
  const { runtime } = await setup({
    ImageStatus: ({ image }) =>
      (image as { image: string }).image === 'there'
        ? { image: { id: 'sha256:1', repoTags: ['there:latest'], size: 5e9, uid: { value: 0 }, username: '' } }
        : {},
  });
  expect(await runtime.imageStatus('gone')).toBeUndefined();
  expect(await runtime.imageStatus('there')).toEqual({
    id: 'sha256:1',
    repoTags: ['there:latest'],
    repoDigests: [],
    sizeBytes: 5e9,
    uid: 0,
    username: undefined,
  });
});

test('sends the bytes of a variable, and replaces them for a runtime that takes only UTF-8', async () => {
  const sent: string[] = [];
  const { runtime } = await setup({
    CreateContainer: (request) => {
      const { envs } = request.config as { readonly envs: readonly { readonly value: Uint8Array }[] };
      const isFirst = sent.push(Buffer.from(envs[0]?.value ?? []).toString('hex')) === 1;
      return isFirst ? fail(status.INTERNAL, 'string field contains invalid UTF-8')() : { containerId: 'c' };
    },
  });
  const config = { ...containerConfig('app'), envs: [{ key: 'KEY', value: '\ufeffa\udce9' }] };
  expect(await runtime.createContainer('sb', config, sandboxConfig('web'))).toBe('c');
  expect(sent).toEqual(['efbbbf61e9', 'efbbbf61efbfbd']);
});

test('understands the times, errors and URLs of cri-dockerd', async () => {
  await using streaming = createServer((request, response) => response.writeHead(404).end(request.url));
  await once(streaming.listen(0, '127.0.0.1'), 'listening');
  const { runtime } = await setup({
    ListContainers: () => ({}),
    ContainerStatus: () => ({ status: { id: 'c', finishedAt: -6_795_364_578 * second } }),
    PodSandboxStatus: fail(status.UNKNOWN, 'Error response from daemon: No such container: sb'),
    PortForward: () => ({ url: `//127.0.0.1:${(streaming.address() as AddressInfo).port}/cri/portforward/x` }),
  });
  expect(await runtime.containerStatus('c')).toMatchObject({ finishedAtMs: 0 });
  await expect(runtime.podSandboxStatus('sb')).rejects.toMatchObject({ code: 'not-found' });
  const upgrade = { method: 'POST', path: '/', headers: {} } as HttpRequest;
  const answer = await runtime.stream?.({ kind: 'port-forward', sandboxId: 'sb', ports: [80] }, upgrade);
  expect(answer).toMatchObject({ status: 404 });
  expect(await runtime.version().catch(isUnimplemented)).toBe(true);
});
