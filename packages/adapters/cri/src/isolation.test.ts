import { containerConfig, sandboxConfig } from '@trireme/testkit';
import { afterEach, expect, test } from 'vitest';
import { type Answer, createFakeCriServer } from '../test/fake-cri-server.ts';
import { type CriRuntime, createCriRuntime } from './cri-runtime.ts';

const cleanups: (() => unknown)[] = [];
afterEach(async () => {
  for (const cleanup of cleanups.splice(0)) await cleanup();
});

async function runtimeWith(answers: Readonly<Record<string, Answer>>): Promise<CriRuntime> {
  const server = await createFakeCriServer(answers);
  await server.start();
  const runtime = createCriRuntime({ socketPath: server.socketPath });
  cleanups.push(() => runtime.close(), server.close);
  return runtime;
}

const ids = [{ hostId: 65_536, containerId: 0, length: 65_536 }];
const users = { uids: ids, gids: ids };
const protection = {
  appArmor: { type: 'localhost', name: 'k8s-web' },
  seLinux: { type: 'spc_t', level: 's0:c1' },
  supplementalGroupsPolicy: 'strict',
} as const;
const protectionMessage = {
  apparmor: { profileType: 'Localhost', localhostRef: 'k8s-web' },
  selinuxOptions: { user: '', role: '', type: 'spc_t', level: 's0:c1' },
  supplementalGroupsPolicy: 'Strict',
  namespaceOptions: { usernsOptions: { mode: 'POD', uids: ids, gids: ids } },
};

test('sends the isolation of a sandbox', async () => {
  const asked: Record<string, unknown>[] = [];
  const runtime = await runtimeWith({
    RunPodSandbox: (request) => {
      asked.push(request);
      return { podSandboxId: 'sb' };
    },
  });
  const plain = sandboxConfig('web');
  const securityContext = {
    ...plain.securityContext,
    ...protection,
    namespaces: { network: 'pod', pid: 'container', ipc: 'pod', users },
  } as const;
  const sizes = { resources: { cpuShares: 512 }, overhead: { memoryLimitBytes: 120 } };
  await runtime.runPodSandbox({ ...plain, ...sizes, runtimeHandler: 'kata', securityContext });
  await runtime.runPodSandbox(plain);
  const resources = { cpuShares: 512, memoryLimitInBytes: 0 };
  const overhead = { cpuShares: 0, memoryLimitInBytes: 120 };
  expect(asked[0]).toMatchObject({
    runtimeHandler: 'kata',
    config: { linux: { securityContext: protectionMessage, resources, overhead } },
  });
  expect(asked[1]).toMatchObject({
    runtimeHandler: '',
    config: {
      linux: {
        securityContext: {
          apparmor: null,
          selinuxOptions: null,
          supplementalGroupsPolicy: 'Merge',
          namespaceOptions: { usernsOptions: null },
        },
      },
    },
  });
});

test('sends isolation, limits and stop signal of a container', async () => {
  let asked: Record<string, unknown> = {};
  const runtime = await runtimeWith({
    CreateContainer: (request) => {
      asked = request;
      return { containerId: 'c' };
    },
  });
  const plain = containerConfig('sha256:1');
  const config = {
    ...plain,
    stopSignal: 'SIGRTMIN+3',
    mounts: [
      { containerPath: '/c', hostPath: '/h', readonly: true, propagation: 'private', users },
      {
        containerPath: '/i',
        hostPath: '',
        readonly: true,
        propagation: 'private',
        image: { name: 'm:1', subPath: 'x' },
      },
    ],
    resources: { unified: { 'memory.oom.group': '1' } },
    securityContext: {
      ...plain.securityContext,
      ...protection,
      namespaces: { network: 'pod', pid: 'container', ipc: 'pod', users },
    },
  } as const;
  await runtime.createContainer('sb', config, sandboxConfig('web'));
  expect(asked).toMatchObject({
    config: {
      stopSignal: 'SIGNAL_SIGRTMINPLUS3',
      mounts: [
        { containerPath: '/c', hostPath: '/h', readonly: true, uidMappings: ids, gidMappings: ids },
        { containerPath: '/i', image: { image: 'm:1' }, imageSubPath: 'x' },
      ],
      linux: { resources: { unified: { 'memory.oom.group': '1' } }, securityContext: protectionMessage },
    },
  });
});

test('returns the features of the runtime, and none for older runtimes', async () => {
  const modern = await runtimeWith({
    Status: () => ({
      runtimeHandlers: [{ name: '', features: { userNamespaces: true } }, { name: 'kata' }],
      features: { supplementalGroupsPolicy: true },
    }),
    Version: () => ({ runtimeName: 'containerd', runtimeVersion: '2.1.4~ds1' }),
  });
  expect(await modern.features?.()).toEqual({
    handlers: [
      { name: '', userNamespaces: true, recursiveReadOnlyMounts: false },
      { name: 'kata', userNamespaces: false, recursiveReadOnlyMounts: false },
    ],
    supplementalGroupsPolicy: true,
    imageVolumes: true,
    cdiDevices: true,
  });
  const old = await runtimeWith({
    Status: () => ({ status: { conditions: [] } }),
    Version: () => ({ runtimeName: 'containerd', runtimeVersion: 'v2.0.5' }),
  });
  expect(await old.features?.()).toMatchObject({ handlers: [], supplementalGroupsPolicy: false, imageVolumes: false });
});

test.each([
  ['containerd', '1.6.20~ds1', '{}', false],
  ['containerd', '1.7.1', '{"enableCDI":true}', false],
  ['containerd', 'v1.7.24', '{"enableCDI":true}', true],
  ['containerd', 'v1.7.24', '{"enableCDI":false}', false],
  ['containerd', '2.0.0', '{"enableCDI":false}', false],
  ['cri-o', '1.34.1', '', true],
  ['docker', '28.0.0', '', false],
])('%s %s with the configuration %s has CDI: %s', async (runtimeName, runtimeVersion, config, cdiDevices) => {
  const runtime = await runtimeWith({
    Status: ({ verbose }) => ({ info: verbose ? { config } : {} }),
    Version: () => ({ runtimeName, runtimeVersion }),
  });
  expect(await runtime.features?.()).toMatchObject({ cdiDevices });
});
